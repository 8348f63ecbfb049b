#include "net/reactor/slice_timer.h"

#include <algorithm>
#include <chrono>
#include <ctime>

namespace konsul::reactor {
namespace {

// Timers and sockets wait for the end of a turn, and a heartbeat needs several turns.
constexpr Duration kTurnMax = 4ms;
// Most slices are shorter, and cost only one reading of the clock.
constexpr Duration kRecordedMin = 100us;
// Reading the CPU time is a system call. A slice's CPU time can be too high by this much.
constexpr Duration kSampleInterval = 1ms;

Duration ThreadCpuTime() {
  timespec time{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return std::chrono::seconds(time.tv_sec) + Duration(time.tv_nsec);
}

}  // namespace

SliceTimer::SliceTimer(const env::Clock& clock, fiber::Scheduler& scheduler)
    : clock_(clock), scheduler_(scheduler), sampled_cpu_time_(ThreadCpuTime()) {
  scheduler.SetObserver(this);
}

void SliceTimer::BeginTurn() {
  turn_began_ = clock_.Now();
  slice_began_ = turn_began_;
}

bool SliceTimer::EndSlice(const fiber::Fiber& fiber) {
  const Instant now = clock_.Now();
  const Duration time = now - slice_began_;
  slice_began_ = now;
  Duration cpu_time = time;
  if (now >= sampled_at_ + kSampleInterval) {
    const Duration total = ThreadCpuTime();
    cpu_time = std::min(time, total - sampled_cpu_time_);
    sampled_cpu_time_ = total;
    sampled_at_ = now;
  }
  if (time >= kRecordedMin)
    scheduler_.slices().Add({fiber.Task(), time, cpu_time, scheduler_.switches(), fiber.owner()});
  return now - turn_began_ < kTurnMax;
}

}  // namespace konsul::reactor
