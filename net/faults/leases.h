// The table of injected faults and their leases, shared by the decorators.
//
// Leases and injected delays run on the plain (unfaulted) clock. Fiber deadlines run on the faulted
// one, which may be frozen, so an event loop that allows such faults calls Tick and wakes up by
// NextAlarm. Without such a driver both clocks agree, and a lease expires when the table is next
// used or a waiting fiber reaches its expiry.
#ifndef KONSUL_NET_FAULTS_LEASES_H_
#define KONSUL_NET_FAULTS_LEASES_H_

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "core/env/env.h"
#include "core/env/fault_control.h"
#include "net/faults/spec.h"

namespace konsul::faults {

inline constexpr size_t kActiveMax = 64;
inline constexpr size_t kExpiredMax = 64;
inline constexpr size_t kIdBytesMax = 128;

struct Fault {
  std::string id;
  Spec spec;
  uint64_t count = 0;
  bool active = false;
  // On the plain clocks. A renewal after expiry begins the fault again.
  Instant began;
  WallTime began_wall;
  Instant expires;
  // By direction: when the bytes admitted so far will have passed at Spec::rate.
  std::array<Instant, 2> link_free_at = {};
};
// Shared, so that a suspended call can outlive the fault that delays it.
using FaultPtr = std::shared_ptr<Fault>;

// For the scheduler's thread only. Only Wait and Hold suspend; no fiber may be in them when the
// table is destroyed.
class Leases {
 public:
  // `on_end` is called for each fault that has just become inactive.
  Leases(const env::Env& plain, std::function<void(Fault&)> on_end);

  // In order of activation. Invalid after a suspension or the next call of this class, except for
  // Count and Draw.
  const std::vector<FaultPtr>& Active();
  // Active or recently expired; null if unknown.
  FaultPtr Find(absl::string_view id);
  std::vector<env::FaultEntry> List();
  env::FaultEntry EntryOf(const Fault& fault) const;

  // Activates the fault if necessary, and starts its lease.
  void Grant(const FaultPtr& fault);
  // Ends the fault if it is active, and drops its entry.
  void Remove(const FaultPtr& fault);
  // Lists an inactive fault as expired.
  void Remember(const FaultPtr& fault);

  // Adds evidence, and logs the first.
  void Count(Fault& fault, uint64_t amount = 1) const;
  bool Draw(int64_t ppm) { return random_.Chance(static_cast<uint64_t>(ppm), kMillion); }
  env::Random& random() { return random_; }
  Instant PlainNow() const { return plain_.clock.Now(); }

  // Suspends until `until` on the plain clock, a change of the table, or Notify: OK, and the caller
  // checks its condition again. DeadlineExceeded at the fiber deadline, or Cancelled.
  absl::Status Wait(Instant until, Instant deadline = Instant::Never());
  void Notify() { changed_.WakeAll(); }
  // Suspends until `until` on the plain clock or the end of the fault. Errors as for Wait.
  absl::Status Hold(const FaultPtr& fault, Instant until, Instant deadline = Instant::Never());

  // For the driver. After the first Tick, waits depend on further ones.
  void Tick();
  bool driven() const { return driven_; }
  // When the next Tick is due, on the plain clock.
  Instant NextAlarm() const { return std::min(alarm_, next_expiry_); }

 private:
  void End(const FaultPtr& fault, absl::string_view reason);
  void Changed();

  const env::Env plain_;
  const std::function<void(Fault&)> on_end_;
  env::Random random_;
  fiber::WaitList changed_;
  std::vector<FaultPtr> active_;
  std::deque<FaultPtr> expired_;  // oldest first
  Instant next_expiry_ = Instant::Never();
  Instant alarm_ = Instant::Never();
  bool driven_ = false;
};

}  // namespace konsul::faults

#endif  // KONSUL_NET_FAULTS_LEASES_H_
