// What the types of rules look at. Fibers of the node's scheduler only. Functions suspend, and
// return the errors of api::FrozenTables and server::Consensus.
#ifndef KONSUL_CORE_ALERT_CONDITIONS_H_
#define KONSUL_CORE_ALERT_CONDITIONS_H_

#include <map>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/alert/departures.h"
#include "core/alert/store/records.h"
#include "core/api/node.h"

namespace konsul::alert {

// How often the costlier measurements are repeated.
inline constexpr Duration kMeasureInterval = 10s;

struct Measurement {
  Type type;
  std::string subject;
  double value;      // in the unit of the type's threshold
  std::string name;  // of the subject, for summaries
  // Of anomalies and remediation, whose `name` is the whole summary.
  std::string service = {}, output = {}, cause = {};
};

// Flapping, anomalies, remediation, proxies, quotas, replication lag and certificates in one
// namespace.
absl::StatusOr<std::vector<Measurement>> Measure(api::Node& space);

// The summary of a violation that is due only to maintenance, and raises no alert.
inline constexpr char kInMaintenance[] = "is in maintenance";

// Calls `found`, which must not suspend, for each subject that violates one of the namespace's
// rules. Unless `may_begin`, the violation only keeps an alert firing. `departures` has the
// services that may have no instances left, and are not retired.
using Found =
    absl::FunctionRef<void(const Rule&, const Measurement&, std::string summary, bool may_begin)>;
absl::Status Evaluate(api::Node& space, const std::vector<Rule>& rules,
                      const std::vector<Measurement>& measurements, Departures departures,
                      Found found);

// Whether the rule names one service, and is violated whenever that has no instances.
bool RequiresInstances(const Rule& rule);

}  // namespace konsul::alert

#endif  // KONSUL_CORE_ALERT_CONDITIONS_H_
