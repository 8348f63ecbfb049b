// An env::Env whose clock, disk and network suffer injected faults, each under a lease that heals
// it (docs/reference/api/chaos.md). Deterministic: it uses only the plain Env.
//
//   faults::FaultyEnv faulty(plain);
//   faulty.Put("cut", R"({"Kind":"network","Lease":"5s","Peers":["10.0.0.2:8300"],
//                         "Send":true,"Cut":true})");
//   RunNode(faulty.env());
#ifndef KONSUL_NET_FAULTS_FAULTY_ENV_H_
#define KONSUL_NET_FAULTS_FAULTY_ENV_H_

#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/env/env.h"
#include "core/env/fault_control.h"
#include "net/faults/faulty_clock.h"
#include "net/faults/faulty_disk.h"
#include "net/faults/faulty_network.h"
#include "net/faults/leases.h"

namespace konsul::faults {

using Entry = env::FaultEntry;

// Injects the kinds that act on a whole process: slow, stress, pause and kill. Neither call may
// suspend.
class ProcessHook {
 public:
  virtual ~ProcessHook() = default;
  // The fault is about to become active; an error refuses it. `first` is false when an expired
  // lease is renewed.
  virtual absl::Status Begin(const FaultPtr& fault, bool first) = 0;
  virtual void End(Fault& fault) = 0;
};

// For the scheduler's thread only. What `plain` refers to outlives it, and it outlives everything
// opened through env(). Delayed traffic runs on fibers of its own: destroy it on a fiber, or call
// Stop first.
class FaultyEnv final : public env::FaultControl {
 public:
  // Without a hook, which must outlive it, process-wide kinds are refused.
  explicit FaultyEnv(const env::Env& plain, ProcessHook* hook = nullptr);

  const env::Env& env() const { return env_; }

  // A renewal must repeat the fault; only its Lease may differ. It keeps the count, and does not
  // repeat a reset, a step of the monotonic clock, a pause or a kill.
  absl::StatusOr<Entry> Put(absl::string_view id, absl::string_view json_body) override;
  absl::StatusOr<Entry> Remove(absl::string_view id) override;
  std::vector<Entry> List() override { return leases_.List(); }

  void HealAll();
  // Heals everything and drops the traffic in flight. May suspend.
  void Stop();

  // Fiber deadlines follow the faulted monotonic clock only if the event loop takes its time from
  // these two calls. Faults of that clock are refused until the first Tick.
  //
  // Before each turn: expires leases, and returns the time to give to the scheduler.
  Instant Tick();
  // How long the loop may sleep, in plain time, given the scheduler's next deadline.
  Duration SleepLimit(Instant next_deadline) const;

  // For the hook.
  Leases& leases() { return leases_; }

 private:
  absl::Status Begin(const FaultPtr& fault, bool first);
  void End(Fault& fault);

  ProcessHook* const hook_;
  Leases leases_;
  FaultyClock clock_;
  FaultyDisk disk_;
  FaultyNetwork network_;
  const env::Env env_;
};

}  // namespace konsul::faults

#endif  // KONSUL_NET_FAULTS_FAULTY_ENV_H_
