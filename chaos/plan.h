// The dry run of an experiment: which faults a seed injects, when and where. Pure.
//
// No cluster runs, so the plan assumes that the first running server of each datacenter leads, that
// a restarted node serves at once, and that no event fires an `after` trigger.
#ifndef KONSUL_CHAOS_PLAN_H_
#define KONSUL_CHAOS_PLAN_H_

#include <cstdint>
#include <string>
#include <vector>

#include "chaos/experiment.h"
#include "chaos/injection.h"

namespace konsul::chaos {

inline constexpr size_t kPlanEntriesMax = 10'000;

// The servers of one datacenter.
struct Budget {
  std::string datacenter;
  uint32_t servers = 0;
  uint32_t allowed = 0;  // may be affected at once
  uint32_t peak = 0;     // are affected at once in this plan
};

struct Plan {
  uint64_t seed = 0;
  // Begins, ends and skips by time, as Director::record() has them.
  std::vector<Injection> timeline;
  bool truncated = false;  // at kPlanEntriesMax
  // One line for each fault that is not in the timeline: it waits for an event, or never fires.
  std::vector<std::string> conditional;
  std::vector<Budget> budgets;
};

Plan MakePlan(const Experiment& experiment, uint64_t seed);
// For `konsulctl chaos plan`: several lines, each with its newline.
std::string FormatPlan(const Experiment& experiment, const Plan& plan);

// How the simulator runs one part of an experiment; the counterpart of real::Mapping.
struct SimMapping {
  std::string what;  // `fault "cut-leader"`
  bool supported = true;
  std::string how;  // the model, or why there is none and what to do
};

// Of each fault, probe and program, and of the settings that the simulator does not use.
std::vector<SimMapping> MapToSimulator(const Experiment& experiment);
SimMapping MapToSimulator(const Fault& fault);
SimMapping MapToSimulator(const Probe& probe);
SimMapping MapToSimulator(const Program& program);

// As Describe, but many links are only counted.
std::string Summarize(Injection injection);

}  // namespace konsul::chaos

#endif  // KONSUL_CHAOS_PLAN_H_
