// Finds a service's last failure and ranks the changes before it
// (docs/reference/api/timeline.md#ranking). Suspends in `tables.Work`, and returns its errors.
#ifndef KONSUL_CORE_TIMELINE_CAUSES_H_
#define KONSUL_CORE_TIMELINE_CAUSES_H_

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/timeline/timeline.h"

namespace konsul::timeline {

// The service of a timeline, or one that it depends on.
struct Member {
  // Whether its callers cannot rely on it now. A database needs only its primary.
  bool IsDown() const {
    if (has_primary || has_failed_primary) return !has_primary;
    return instances == 0 ? !nodes.empty() : 2 * healthy <= instances;
  }

  size_t distance = 0;
  std::set<std::string> nodes = {};  // state::NodePrefix of its present and past instances
  uint64_t instances = 0, healthy = 0;
  bool has_primary = false, has_failed_primary = false;
};
using Members = std::map<std::string, Member, std::less<>>;  // by name in lower case

// Sets the failure and the causes of `out`, which has its service and counts. `changes` are in log
// order, and `at` is Question::at.
absl::Status RankCauses(const api::FrozenTables& tables, const std::vector<const Change*>& changes,
                        const Members& members, uint64_t at, Duration now, Timeline& out);

}  // namespace konsul::timeline

#endif  // KONSUL_CORE_TIMELINE_CAUSES_H_
