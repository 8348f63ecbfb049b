// Decides what a run would do. `node` is that of the namespace. Functions suspend, and return the
// errors of api::FrozenTables.
#ifndef KONSUL_CORE_ANOMALY_REMEDY_PLAN_H_
#define KONSUL_CORE_ANOMALY_REMEDY_PLAN_H_

#include <string>
#include <vector>

#include "core/anomaly/store/runs.h"
#include "core/api/node.h"

namespace konsul::remedy {

// A run of `policy` for `service`, which has its steps but no instances and no change yet.
Run NewRun(const api::Node& node, const Policy& policy, const std::string& service);
// Completes it. `alert` is null for a manual run, which may name its instances. FailedPrecondition
// or a denial says why it should not run.
absl::Status Plan(const api::Node& node, const api::Caller& caller, const Policy& policy,
                  const alert::Alert* alert, Run& run);

// A reason for people if most services of the datacenter are failing, or nothing. Leaves out the
// worst of the namespaces other than `own`.
absl::StatusOr<std::string> WhyMassFailure(api::Node& own);

}  // namespace konsul::remedy

#endif  // KONSUL_CORE_ANOMALY_REMEDY_PLAN_H_
