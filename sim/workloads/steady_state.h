// The probes and abort conditions of an experiment, in either world. They run on a machine that no
// fault targets. Without probes, nothing is added to the world.
//
// Owned by the runner, and called by it, not by fibers.
#ifndef KONSUL_SIM_WORKLOADS_STEADY_STATE_H_
#define KONSUL_SIM_WORKLOADS_STEADY_STATE_H_

#include <string>
#include <vector>

#include "sim/workloads/context.h"

namespace konsul::workloads {

class SteadyState {
 public:
  explicit SteadyState(Context& context);

  // Waits up to `liveness.within` for all probes to pass. If one does not, that is the finding
  // checkers::kInconclusive before the faults and "steady-state" after them.
  void CheckBefore() { Await(checkers::kInconclusive, "before the faults"); }
  void CheckAfter() { Await("steady-state", "after healing"); }
  // Between these calls, a probe that fails for as long as `abortWhen` allows is the finding
  // checkers::kAborted.
  void BeginWatching();
  void EndWatching();

 private:
  void Await(const char* oracle, const char* when);
  void Watch(const env::Env& env, const chaos::AbortCondition& condition);
  absl::Status Try(const env::Env& env, const chaos::Probe& probe) const;

  Context& context_;
  const chaos::Execution& execution_;
  sim::ClientHost* host_ = nullptr;
};

}  // namespace konsul::workloads

#endif  // KONSUL_SIM_WORKLOADS_STEADY_STATE_H_
