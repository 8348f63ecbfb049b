// The outcome of one run of an experiment, in either world. Plain data.
#ifndef KONSUL_CHAOS_RESULTS_RUN_RESULT_H_
#define KONSUL_CHAOS_RESULTS_RUN_RESULT_H_

#include <cstdint>
#include <string>
#include <vector>

#include "chaos/injection.h"
#include "sim/checkers/findings.h"
#include "sim/checkers/history.h"
#include "sim/checkers/measurements.h"

namespace konsul::chaos {

enum class World { kSim, kReal };

// The values are the exit codes of `konsulctl chaos run`.
enum class Verdict { kPass = 0, kFail = 1, kError = 2, kAborted = 3, kInconclusive = 4 };

struct RunResult {
  World world = World::kSim;
  uint64_t seed = 0;
  Verdict verdict = Verdict::kPass;
  std::string reason;  // one sentence; empty for kPass
  std::vector<checkers::Finding> findings;
  std::vector<std::string> checked;    // invariants that were evaluated
  std::vector<std::string> unchecked;  // enabled, but not observable or not reached
  std::string backend;                 // real: "userspace", "netem" or "agents"
  std::vector<Injection> schedule;
  std::vector<Effect> effects;  // in the order of Experiment::faults
  checkers::Measurements measurements;
  Duration elapsed{};  // simulated or real
  // Keys that must be linearizable, and the name of each client number.
  checkers::History history;
  std::vector<std::string> clients;
  std::string page;  // the HTML report; empty unless requested
};

// "pass", "fail", "error", "aborted" or "inconclusive".
const char* VerdictWord(Verdict verdict);

// False for a finding that only ends the run.
bool IsViolation(const checkers::Finding& finding);

// Sets `verdict` and `reason` from findings and effects, unless the verdict is no longer kPass.
// Afterwards `findings` has only violations, and `checked` only what was evaluated. With
// `require_effects`, a fault without an effect makes a passing run inconclusive.
void Conclude(RunResult& result, bool require_effects);

}  // namespace konsul::chaos

#endif  // KONSUL_CHAOS_RESULTS_RUN_RESULT_H_
