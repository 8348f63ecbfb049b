// The leader task of KV history. Without rules and versions it sets no timer.
#include <algorithm>

#include "core/api/execute.h"
#include "core/api/long_reads.h"
#include "core/base/status.h"
#include "core/fiber/scheduler.h"
#include "core/kv/history/feature.h"
#include "core/server/server.h"

namespace konsul::history {
namespace {

constexpr Duration kInterval = 250ms;
// Between the commands of a long eviction, to leave most of the time to clients.
constexpr Duration kPause = 10ms;

// Returns whether there was work.
absl::StatusOr<bool> ProposeUpkeep(api::Node& node) {
  const Duration now(std::max<int64_t>(node.env.clock.WallNow().ns, 1));
  {
    const api::FrozenTables tables(node.long_reads, node.store);
    const absl::StatusOr<bool> needed = NeedsUpkeep(tables, now);
    KONSUL_RETURN_IF_ERROR(tables.status());
    if (!needed.ok() || !*needed) return needed;
  }
  KONSUL_RETURN_IF_ERROR(api::ExecuteAsServer(node, Upkeep{now}).status());
  return true;
}

}  // namespace

void RunUpkeepTask(const api::TaskContext& context) {
  api::Node& node = context.node;
  fiber::WaitList changed(node.env.scheduler);
  const auto wake = [&changed](const auto&...) { changed.WakeAll(); };
  const auto following = context.watches.Follow(Rule::kTable, wake, wake);
  absl::Status logged;
  while (true) {
    while (node.store.CountRows(Rule::kTable) == 0 && node.store.CountRows(Version::kTable) == 0) {
      if (!changed.Wait().ok()) return;
    }
    const bool leads = context.server.Stats().role == raft::Role::kLeader;
    const absl::StatusOr<bool> worked = leads ? ProposeUpkeep(node) : false;
    if (absl::IsCancelled(worked.status())) return;
    if (!worked.ok() && worked.status() != logged) {
      node.env.logger.Warn("kv-history", "upkeep failed", {{"error", worked.status().message()}});
    }
    logged = worked.status();
    if (!node.env.Sleep(worked.value_or(false) ? kPause : kInterval).ok()) return;
  }
}

}  // namespace konsul::history
