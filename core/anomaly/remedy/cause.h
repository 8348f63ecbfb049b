// Finds the change or the instance that an alert is due to. `tables` are those of `node`; `alert`
// is null for a manual run. Functions suspend as the tables do, and return their errors.
#ifndef KONSUL_CORE_ANOMALY_REMEDY_CAUSE_H_
#define KONSUL_CORE_ANOMALY_REMEDY_CAUSE_H_

#include <optional>
#include <string>

#include "core/anomaly/store/runs.h"
#include "core/api/node.h"

namespace konsul::remedy {

// Sets what the run rolls back. FailedPrecondition says why that would not be safe.
absl::Status ChooseChange(const api::Node& node, const api::FrozenTables& tables,
                          const Policy& policy, const alert::Alert* alert, Run& run);
// Why a rollback or restart cannot help now, or nothing.
absl::StatusOr<std::string> WhyUseless(const api::Node& node, const api::FrozenTables& tables,
                                       const std::string& service);
// For a run whose service has recovered: what else may have caused that, and how to undo the run's
// rollback. Empty if there is nothing to say.
absl::StatusOr<std::string> DescribeRecovery(const api::Node& node, const api::FrozenTables& tables,
                                             const Run& run);
// The state::ServiceKey of the slowest instance, or of the one that flaps; otherwise empty.
absl::StatusOr<std::string> FindSuspect(const api::Node& node, const api::FrozenTables& tables,
                                        const alert::Alert* alert);
// The last one that the alert is about.
absl::StatusOr<std::optional<anomaly::Anomaly>> AnomalyOf(const state::ReadTxn& tables,
                                                          const alert::Alert* alert);

}  // namespace konsul::remedy

#endif  // KONSUL_CORE_ANOMALY_REMEDY_CAUSE_H_
