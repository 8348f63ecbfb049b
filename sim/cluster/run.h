// Internal to the runner: the state of one run.
#ifndef KONSUL_SIM_CLUSTER_RUN_H_
#define KONSUL_SIM_CLUSTER_RUN_H_

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "chaos/director.h"
#include "core/base/probe.h"
#include "sim/checkers/availability.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/copies.h"
#include "sim/cluster/evidence.h"
#include "sim/cluster/fault_matrix.h"
#include "sim/cluster/injector.h"
#include "sim/cluster/oracles.h"
#include "sim/cluster/provisioner.h"
#include "sim/cluster/runner.h"
#include "sim/cluster/simulated_stage.h"
#include "sim/cluster/tunables.h"
#include "sim/workloads/context.h"
#include "sim/workloads/steady_state.h"
#include "sim/workloads/workload.h"
#include "sim/world.h"

namespace konsul::cluster {

// The options' sinks, and the recorder beside them.
sim::Trace::Sink TraceSink(const RunOptions& options);
sim::LogRing::Sink LogSink(const RunOptions& options);

class Run {
 public:
  Run(const chaos::Experiment& experiment, const RunOptions& options);
  // Kills all processes first: they refer to members of the run.
  ~Run() {
    copies_.DestroyAll();
    cluster_.KillAll();
  }
  Report Execute();
  // The report of a run whose Execute will never return, because a check failed in it.
  Report ReportOfFailedCheck(const std::string& text);

 private:
  void Boot();
  void FaultPhase();
  void Heal();
  bool HealCore();
  void PrepareScript();
  void RunScript();
  void RebuildStates();
  // A share of the runs waits for its servers to be idle, and looks at what they still need.
  void CheckResources();
  void Judge();
  Report MakeReport();

  void ForwardLog(sim::Host& host);
  // After fibers of a host ran.
  void AfterStep(sim::HostId host);
  void ReportSituation();
  void HandleExits();
  // What is recorded for a picture (run_record.cc); nothing when nobody wants one.
  void BeginRecord();
  void RecordFindings();
  void EndRecord();
  // Schedules InjectDueFaults for the time at which the director's next fault is due.
  void ArmDirector();
  void InjectDueFaults();
  void NotifyDirector(const char* event, size_t times);
  // What is broken now, for the availability oracle.
  checkers::Damage DamageNow();
  void WatchAvailability();
  // Waits until the cluster works; a liveness finding when it does not within the bound. `when`
  // begins the text of the finding.
  bool AwaitWorking(const std::string& when);
  bool failed() const { return context_.failed(); }
  // What the cluster still lacks to count as working, for people; empty when nothing.
  std::string Missing();
  std::string Missing(size_t datacenter);
  void Fail(const std::string& oracle, const std::string& text);

  const chaos::Experiment& experiment_;
  const RunOptions& options_;
  checkers::Findings findings_;
  std::deque<Oracles> oracles_;  // by datacenter
  sim::World world_;
  SimulatedStage stage_{world_};
  Tunables tunables_;
  workloads::Context context_;
  Cluster cluster_;
  ClusterProvisioner provisioner_;
  std::vector<std::unique_ptr<workloads::Workload>> workloads_;
  std::optional<workloads::SteadyState> steady_state_;
  struct Script;
  std::shared_ptr<Script> script_;  // null if the experiment has none
  Copies copies_{world_, cluster_, oracles_, [this](sim::Host& host) { ForwardLog(host); }};
  Injector injector_;
  Evidence evidence_{world_, cluster_, experiment_};
  chaos::Director director_;
  checkers::Availability availability_;
  bool injecting_ = false;
  sim::Time faults_began_;                // of the fault phase
  Duration armed_for_ = Duration::max();  // since then; Duration::max() when not armed
  std::set<std::string> apart_;           // servers that are not meant to work with the others
  std::map<std::string, uint64_t> probes_;
  FaultMatrix matrix_;
  checkers::Measurements measurements_;
  probe::Counts rare_paths_;
  uint64_t situation_ = 0;
};

}  // namespace konsul::cluster

#endif  // KONSUL_SIM_CLUSTER_RUN_H_
