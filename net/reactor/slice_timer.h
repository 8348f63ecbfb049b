// Measures the time slices of the event loop for Scheduler::slices, and ends a turn that has become
// long. Owned by the reactor, for its thread only. Nothing suspends or fails.
#ifndef KONSUL_NET_REACTOR_SLICE_TIMER_H_
#define KONSUL_NET_REACTOR_SLICE_TIMER_H_

#include "core/base/time.h"
#include "core/env/clock.h"
#include "core/fiber/scheduler.h"
#include "core/fiber/slices.h"

namespace konsul::reactor {

class SliceTimer final : public fiber::SliceObserver {
 public:
  // Both outlive it.
  SliceTimer(const env::Clock& clock, fiber::Scheduler& scheduler);
  ~SliceTimer() { scheduler_.SetObserver(nullptr); }
  SliceTimer(const SliceTimer&) = delete;
  SliceTimer& operator=(const SliceTimer&) = delete;

  void BeginTurn();
  bool EndSlice(const fiber::Fiber& fiber) override;

 private:
  const env::Clock& clock_;
  fiber::Scheduler& scheduler_;
  Instant turn_began_, slice_began_;
  Instant sampled_at_ = Instant::Past();
  Duration sampled_cpu_time_;
};

}  // namespace konsul::reactor

#endif  // KONSUL_NET_REACTOR_SLICE_TIMER_H_
