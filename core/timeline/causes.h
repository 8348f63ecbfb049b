// Finds a service's last failure and ranks the changes before it
// (docs/reference/api/timeline.md#ranking). Suspends in `tables.Work`, and returns its errors.
#ifndef KONSUL_CORE_TIMELINE_CAUSES_H_
#define KONSUL_CORE_TIMELINE_CAUSES_H_

#include <vector>

#include "core/timeline/members.h"
#include "core/timeline/timeline.h"

namespace konsul::timeline {

// Sets the failure and the causes of `out`, which has its service and counts. `changes` are in log
// order, and `at` is Question::at.
absl::Status RankCauses(const api::FrozenTables& tables, const std::vector<const Change*>& changes,
                        const Members& members, uint64_t at, Duration now, Timeline& out);

}  // namespace konsul::timeline

#endif  // KONSUL_CORE_TIMELINE_CAUSES_H_
