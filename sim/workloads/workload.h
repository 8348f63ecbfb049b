// What uses the cluster in a run, and proves that the cluster kept its promises to it.
//
// A workload is a file of this folder with its clients; its oracle is there, too, or in
// sim/checkers. It stands in the list of registry.cc; nobody else knows it by name.
// docs/development/simulator.md, "Add a workload", tells how to add one.
#ifndef KONSUL_SIM_WORKLOADS_WORKLOAD_H_
#define KONSUL_SIM_WORKLOADS_WORKLOAD_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "chaos/injection.h"
#include "chaos/vocabulary.h"
#include "sim/checkers/findings.h"
#include "sim/checkers/liveness.h"
#include "sim/checkers/measurements.h"
#include "sim/workloads/context.h"
#include "sim/workloads/summary.h"

namespace konsul::node {
struct Options;
}

namespace konsul::workloads {

// The runner calls these methods in this order, each for all workloads before the next, and never
// from a fiber. After a finding only Summarize follows. Most workloads need just Begin, Settle and
// Summarize.
class Workload {
 public:
  // All processes have been killed by then.
  virtual ~Workload() = default;

  // Changes options of a server in the first datacenter that this workload needs to be different.
  virtual void Configure(node::Options& /*options*/) {}
  // The same of an agent without data.
  virtual void ConfigureAgent(node::Options& /*options*/) {}
  // The same of every server and agent in every datacenter.
  virtual void ConfigureEverywhere(node::Options& /*options*/, bool /*server*/) {}
  // The servers have been started. Clients work from now on, whatever happens.
  virtual void Begin() {}
  // The cluster has had its first leader. Faults happen from now on.
  virtual void BeginFaults() {}

  // A spare is about to start with these options, on an empty disk.
  virtual void ConfigureNewServer(node::Options& /*options*/) {}
  // These faults are active from now on.
  virtual void FaultsChanged(const std::vector<const chaos::Injection*>& /*faults*/) {}
  // Stops changing the membership until Healed(true). False when a change may still be under way.
  virtual bool Hold() { return true; }
  // The faults are over. `all` is false when only a majority of the servers is healed at first, and
  // the others stay down.
  virtual void Healed(bool /*all*/) {}
  // Adds what this workload waits for before the cluster counts as working again.
  virtual void AddTo(checkers::LivenessView& /*view*/) const {}

  // The cluster works again, and the clients have stopped. Proves what must hold now, with changes
  // that the workload makes itself.
  virtual void Settle() {}
  // No workload changes anything any more. Reads what the cluster holds in the end.
  virtual void Inspect() {}
  // The servers are gone. Judges what was recorded.
  virtual void Judge() {}
  virtual void Summarize(Summary& /*out*/) const {}
};

// What a workload can need, or disturb for the others.
enum Condition : uint32_t {
  // Provided for all workloads if one needs them: default-deny ACLs, with the management token as
  // every node's default token.
  kAcls = 1 << 0,
  // A workload is skipped if the experiment lacks one of these that it needs.
  kAgents = 1 << 1,
  kDatacenters = 1 << 2,
  kTls = 1 << 3,  // the servers have certificates
  // A workload that disturbs this is skipped if another one needs it. sim.draw also leaves out
  // clock faults then.
  kTrueClocks = 1 << 4,  // wall clocks are close to the world's time
  // An experiment is refused if one workload needs one of these and another disturbs it.
  kOpenGossip = 1 << 5,  // members need no credentials
  kPrimary = 1 << 6,     // the first datacenter accepts writes of replicated data
  // No workload may need this: oracles ask Context::restores.
  kNoRestores = 1 << 7,
};

// What there is to know of a workload before a run.
struct WorkloadType {
  // For reports, and its `type` in experiment files. Empty for those that are part of every run.
  std::string name;
  // The value of the first setting in an item of that type. 0: there is no such type.
  uint64_t usual = 0;
  uint32_t needs = 0, disturbs = 0;  // Conditions
  uint64_t level = 0;                // the lowest feature level at which it can begin
  // Its words in the items of an experiment's `workload`.
  std::vector<chaos::Setting> settings;
  // What its oracles report.
  std::vector<checkers::Invariant> invariants;
  // Null: one of its settings is not zero.
  bool (*is_asked)(const chaos::Experiment& experiment) = nullptr;
  // Returns null when the experiment does not ask for it. Null if it only modifies another one.
  std::unique_ptr<Workload> (*make)(Context& context) = nullptr;
};

// Every one there is.
const std::vector<WorkloadType>& WorkloadTypes();

// What all oracles report, those that look at the servers first.
const std::vector<checkers::Invariant>& Invariants();
// The words that this adds to experiment files.
const chaos::Vocabulary& Vocabulary();

// Those that the experiment asks for. Findings that it does not ask for are ignored from now on.
std::vector<std::unique_ptr<Workload>> MakeWorkloads(Context& context);

// The names under which this run may report a violation, sorted.
std::vector<std::string> CheckedInvariants(const Context& context);

// The invariants and workloads of this run that are switched off, each with the reason.
std::map<std::string, std::string> Unchecked(const Context& context);

// Measures the fault phase, which began at `faults_began`, and checks the `slo` invariants.
checkers::Measurements JudgeObjectives(Context& context,
                                       const std::vector<chaos::Injection>& schedule,
                                       Duration faults_began);

}  // namespace konsul::workloads

#endif  // KONSUL_SIM_WORKLOADS_WORKLOAD_H_
