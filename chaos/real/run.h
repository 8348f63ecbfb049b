// Runs an experiment against real processes: a cluster that the runner starts in namespaces of its
// own, or the running cluster of `real.agents`.
//
// Each function forks, so the caller must have one thread. They block, and are not for fibers.
#ifndef KONSUL_CHAOS_REAL_RUN_H_
#define KONSUL_CHAOS_REAL_RUN_H_

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "chaos/experiment.h"
#include "chaos/results/run_result.h"

namespace konsul::chaos::real {

struct Options {
  uint64_t seed = 1;
  std::string konsul;     // path of the agent program
  std::string directory;  // exists; receives logs/NODE.log and undo.json
  std::string repeat;     // the command, for the report
  // One line per phase and injection. Called in the child process.
  std::function<void(const std::string&)> progress;
};

// How a fault, workload or probe of the experiment would be run.
struct Mapping {
  std::string what;  // `fault "cut-leader"`
  bool supported = true;
  std::string how;  // the mechanism, or why it cannot be run and what to do
};

// Of each fault, and of everything else that real clusters cannot run. Pure.
std::vector<Mapping> MapToReal(const Experiment& experiment);

// The same, with what this machine lacks marked as unsupported. Changes nothing on the machine.
std::vector<Mapping> MapToThisMachine(const Experiment& experiment);

// Runs the experiment in a child process, which calls `finish` with the result, also for the
// verdicts error and aborted, and then exits. SIGINT and SIGTERM abort the run. If the caller is
// killed, a started cluster is killed too, and a running one is healed and cleaned up. Returns what
// `finish` returned, or an error if the child could not be started or died.
absl::Status Run(const Experiment& experiment, const Options& options,
                 const std::function<absl::Status(const RunResult&)>& finish);

// Removes the faults and keys that `directory`/undo.json lists from a running cluster, then the
// file. Reports each step through `progress`. OK when there is nothing to undo.
absl::Status Recover(const std::string& directory,
                     const std::function<void(const std::string&)>& progress);

}  // namespace konsul::chaos::real

#endif  // KONSUL_CHAOS_REAL_RUN_H_
