// The loop of a leader task that has no timer while its feature is unused. Suspends until the fiber
// is cancelled, and logs errors.
#ifndef KONSUL_CORE_ANOMALY_TASK_LOOP_H_
#define KONSUL_CORE_ANOMALY_TASK_LOOP_H_

#include <vector>

#include "absl/functional/function_ref.h"
#include "core/api/feature.h"

namespace konsul::anomaly {

// Calls `round` at each full second while `is_used`, which depends only on `tables`, and once more.
// `term` is 0 unless this server leads and has applied the entries of earlier leaders.
void RunTaskLoop(const api::TaskContext& context, const char* name,
                 const std::vector<state::Table>& tables, absl::FunctionRef<bool()> is_used,
                 absl::FunctionRef<absl::Status(Term term)> round);

// Repeats `write` for up to a minute while the leader is overloaded: an error discards samples, and
// the overload may be the anomaly in them. Returns the last result.
absl::Status RetryOverload(const api::Node& node, absl::FunctionRef<absl::Status()> write);

bool HasRows(const api::Node& node, state::Table table, absl::string_view prefix = "");
inline Duration WallTimeOf(const api::Node& node) {
  return std::max(Duration(node.env.clock.WallNow().ns), Duration());
}

}  // namespace konsul::anomaly

#endif  // KONSUL_CORE_ANOMALY_TASK_LOOP_H_
