// Time slices: what a fiber does between two suspensions, while no other fiber of its node can run.
// The scheduler's driver measures them, because node logic has no clock that advances meanwhile.
// For the scheduler's thread only. Nothing suspends or fails.
#ifndef KONSUL_CORE_FIBER_SLICES_H_
#define KONSUL_CORE_FIBER_SLICES_H_

#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "core/base/time.h"

namespace konsul::fiber {

class Fiber;

// Called outside any fiber.
class SliceObserver {
 public:
  virtual void BeginSlice() {}
  // Returns false to end the turn, so that the driver can collect events and expire deadlines.
  virtual bool EndSlice(const Fiber& fiber) = 0;

 protected:
  ~SliceObserver() = default;
};

struct Slice {
  std::string task;  // Fiber::Task
  Duration time{};
  Duration cpu_time{};     // less than `time` if the thread was descheduled or waited for a page
  uint64_t number = 0;     // Scheduler::switches
  std::string owner = {};  // Fiber::owner
};

// The longest slices of each task. Tasks are named by the program, so the table stays small.
struct SliceLog {
  struct Longest {
    Duration time{}, cpu_time{};
    uint64_t stalls = 0;
  };

  void Add(const Slice& slice);

  std::map<std::string, Longest> by_task;
  Duration stall_min = Duration::max();  // a longer slice is a stall
  std::function<void(const Slice&)> on_stall;
  Slice last_stall;
};

}  // namespace konsul::fiber

#endif  // KONSUL_CORE_FIBER_SLICES_H_
