// An env::Clock with the active clock faults applied.
//
// Overlapping offsets and drifts add up, and a clock is frozen while any fault freezes it. The wall
// clock is a function of the active faults alone, so it is correct again when the last one ends.
// The monotonic clock never goes back: it keeps the time that it gained or lost.
#ifndef KONSUL_NET_FAULTS_FAULTY_CLOCK_H_
#define KONSUL_NET_FAULTS_FAULTY_CLOCK_H_

#include <cstdint>
#include <vector>

#include "core/env/clock.h"
#include "net/faults/leases.h"

namespace konsul::faults {

// For the scheduler's thread only; never suspends. Both references outlive it.
class FaultyClock final : public env::Clock {
 public:
  FaultyClock(const env::Clock& plain, Leases& leases) : plain_(plain), leases_(leases) {}

  // Each read counts for all active clock faults.
  Instant Now() const override;
  WallTime WallNow() const override;

  // Now, without counting the read.
  Instant Peek() const { return At(plain_.Now()); }
  // Plain time until Now reaches `deadline` at the current rate. Duration::max() if it never does.
  Duration Until(Instant deadline) const;
  // How far the monotonic clock is ahead of the plain one.
  Duration skew() const { return Peek() - plain_.Now(); }

  // A clock fault became active or inactive. `first` applies the step of the monotonic clock.
  void Begin(const FaultPtr& fault, bool first);
  void End(const Fault& fault);

 private:
  Instant At(Instant plain) const;
  void Rebase();
  void CountRead() const;

  const env::Clock& plain_;
  Leases& leases_;
  std::vector<FaultPtr> faults_;  // oldest first
  // The monotonic clock read `reading_` at `since_`, and has advanced by `rate_ppm_` since then.
  Instant since_;
  Instant reading_;
  int64_t rate_ppm_ = kMillion;
};

}  // namespace konsul::faults

#endif  // KONSUL_NET_FAULTS_FAULTY_CLOCK_H_
