// The services of a timeline, and their present health. Suspends as the tables do, and returns
// their errors.
#ifndef KONSUL_CORE_TIMELINE_MEMBERS_H_
#define KONSUL_CORE_TIMELINE_MEMBERS_H_

#include <functional>
#include <map>
#include <set>
#include <string>

#include "absl/status/status.h"
#include "core/catalog/instances.h"

namespace konsul::timeline {

// The service of a timeline, or one that it depends on.
struct Member {
  // Whether its callers cannot rely on it now. A database needs only its primary.
  bool IsDown() const {
    if (has_primary || has_failed_primary) return !has_primary;
    return instances == 0 ? !nodes.empty() : 2 * healthy <= instances;
  }
  absl::Status Count(const state::ReadTxn& tables, const catalog::Service& instance);

  size_t distance = 0;
  std::set<std::string> nodes = {};  // state::NodePrefix of its present and past instances
  uint64_t instances = 0, healthy = 0;
  bool has_roles = false;  // it has a database check
  bool has_primary = false;
  bool has_failed_primary = false;  // or one that was deregistered
  // One of its nodes with stale results, and the index of that node's last change.
  std::string stale_node = {}, stale_since = {};
  uint64_t stale_index = 0;
};
using Members = std::map<std::string, Member, std::less<>>;  // by name in lower case

}  // namespace konsul::timeline

#endif  // KONSUL_CORE_TIMELINE_MEMBERS_H_
