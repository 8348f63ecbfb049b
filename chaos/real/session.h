// One real run, from the first start to the verdict, in the phases of a simulated run
// (sim/cluster/runner.h). The faults are healed however the run ends.
//
// Created, driven and destroyed on one fiber.
#ifndef KONSUL_CHAOS_REAL_SESSION_H_
#define KONSUL_CHAOS_REAL_SESSION_H_

#include <memory>
#include <optional>
#include <vector>

#include "chaos/director.h"
#include "chaos/real/leases.h"
#include "chaos/real/monitor.h"
#include "chaos/real/run.h"
#include "sim/checkers/availability.h"
#include "sim/workloads/steady_state.h"
#include "sim/workloads/workload.h"

namespace konsul::chaos::real {

class Session {
 public:
  // All must outlive the session.
  Session(const env::Env& env, Target& cluster, const Options& options);
  ~Session();

  // Suspends until the cluster is healed and the clients are gone.
  void Drive();
  // From another fiber: ends Drive early, with the verdict aborted.
  void Abort(const std::string& why);
  // After Drive. Judges the histories, which needs a large stack, and does not suspend.
  RunResult Judge();

 private:
  void DescribeSites();
  void Boot();
  void FaultPhase();
  void Apply(Injection injection);
  void StartClient(const Member& client);
  void Heal();
  void AwaitRecovery();
  // Runs beside all phases.
  void Supervise();
  // What the cluster lacks to count as working; empty if nothing.
  std::string Missing(const checkers::LivenessRequirements& required) const;
  bool AwaitWorking(const std::string& when);
  checkers::Damage DamageNow() const;
  void Phase(const char* name);
  bool failed() const { return context_.failed(); }

  Target& cluster_;
  const Experiment& experiment_;
  const Options& options_;
  checkers::Findings findings_;
  std::vector<checkers::ServerOracle*> no_oracles_;
  report::Recorder recorder_;
  RealStage stage_;
  workloads::Context context_;
  std::vector<std::unique_ptr<workloads::Workload>> workloads_;
  std::optional<workloads::SteadyState> steady_state_;
  Director director_;
  std::vector<Effect> effects_;  // by fault
  Leases leases_;
  Monitor monitor_;
  Duration faults_began_{};
  const WallTime began_;
  bool booted_ = false;
  bool finished_ = false;  // only cleaning up remains
  absl::Status cleaned_up_;
};

}  // namespace konsul::chaos::real

#endif  // KONSUL_CHAOS_REAL_SESSION_H_
