// Whether a run has helped. Suspends, and returns the errors of api::FrozenTables.
#ifndef KONSUL_CORE_ANOMALY_REMEDY_VERDICT_H_
#define KONSUL_CORE_ANOMALY_REMEDY_VERDICT_H_

#include <string>

#include "core/anomaly/store/runs.h"
#include "core/api/node.h"

namespace konsul::remedy {

struct Verdict {
  std::string problem;               // empty: the service has recovered
  bool is_healthy = false;           // every instance that the incident has affected
  bool may_have_helped = false;      // so a rollback must stay
  bool restarts_healthy = true;      // the instances that were restarted so far
  bool instances_recovered = false;  // they were chosen for their checks, which all pass now
};

// `node` is that of the run's namespace.
absl::StatusOr<Verdict> Assess(const api::Node& node, const Run& run);

}  // namespace konsul::remedy

#endif  // KONSUL_CORE_ANOMALY_REMEDY_VERDICT_H_
