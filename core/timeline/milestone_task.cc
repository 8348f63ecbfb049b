#include <string>
#include <utility>

#include "core/api/execute.h"
#include "core/state/meta.h"
#include "core/timeline/feature.h"

namespace konsul::timeline {

void NoteMilestones(const api::TaskContext& context) {
  using state::Table;
  api::Node& node = context.node;
  const auto last_restore = [&] {
    return std::string(node.store.Read()->Get(Table::kMeta, state::kMetaRestored).value_or(""));
  };
  std::string restore = last_restore();
  for (uint64_t leaderships = 0; node.env.Sleep(1s).ok();) {
    const server::ServerStats stats = node.cluster.Stats();
    const bool elected = std::exchange(leaderships, stats.leaderships) != stats.leaderships;
    const std::string earlier = std::exchange(restore, last_restore());
    // The servers' own service is always there.
    const bool has_services = node.store.CountRows(Table::kServiceChanges) > 1 ||
                              node.store.CountRows(Table::kNodeScopes) > 0;
    if (stats.role != raft::Role::kLeader || stats.level < Milestone::kLevel || !has_services)
      continue;
    // The first election is no change. A new leader may be replaying an old restore.
    if (elected ? stats.term == Term(1) : earlier == restore) continue;
    const Milestone milestone{elected ? stats.name : "", Duration(node.env.clock.WallNow().ns)};
    // Not retried: a second entry would report a change that did not happen.
    api::ExecuteAsServer(node, milestone).IgnoreError();
  }
}

}  // namespace konsul::timeline
