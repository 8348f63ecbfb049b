// Recognizes the changes that Konsul itself made in response to a failure, which are never its
// cause. Suspends in `tables.Work`, and returns the errors of `tables`.
#ifndef KONSUL_CORE_TIMELINE_REACTIONS_H_
#define KONSUL_CORE_TIMELINE_REACTIONS_H_

#include <vector>

#include "core/timeline/timeline.h"

namespace konsul::timeline {

// Takes the weight from tags that followed a check, and from the writes of remediation runs, whose
// Change::run it sets. `changes` are in log order.
absl::Status MarkReactions(const api::FrozenTables& tables, const std::vector<Change*>& changes);

}  // namespace konsul::timeline

#endif  // KONSUL_CORE_TIMELINE_REACTIONS_H_
