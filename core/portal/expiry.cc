// The leader of the primary datacenter deletes namespaces whose time has passed.
#include <optional>
#include <vector>

#include "core/api/execute.h"
#include "core/api/federation.h"
#include "core/api/long_reads.h"
#include "core/base/status.h"
#include "core/portal/feature.h"
#include "core/portal/model/profile.h"
#include "core/state/rows.h"
#include "core/tenancy/namespaces/commands.h"

namespace konsul::portal {
namespace {

constexpr Duration kExpiryInterval = 10s;

absl::Status RemoveExpired(api::Node& node) {
  std::vector<namespaces::Remove> expired;
  KONSUL_RETURN_IF_ERROR(state::ScanRows<tenant::Namespace>(
      api::FrozenTables(node.long_reads, node.store), "", [&](tenant::Namespace space) {
        const std::optional<WallTime> end = ParseExpiry(space.meta[kExpiresMeta]);
        if (space.id != 0 && end && *end <= node.env.clock.WallNow())
          expired.push_back({space.name, space.modify_index});
        return true;
      }));
  for (const namespaces::Remove& remove : expired) {
    KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome, api::ExecuteAsServer(node, remove));
    if (outcome.success)
      node.env.logger.Info("namespaces", "deleted an expired namespace", {{"name", remove.name}});
  }
  return absl::OkStatus();
}

}  // namespace

void ExpireNamespaces(const api::TaskContext& context) {
  api::Node& node = context.node;
  absl::Status logged;
  while (node.env.Sleep(kExpiryInterval).ok()) {
    const server::ServerStats stats = node.cluster.Stats();
    if (stats.role != raft::Role::kLeader || stats.level < state::kLevelZones ||
        (node.replication != nullptr && !node.replication->OwnsAcls()))
      continue;
    const absl::Status status = RemoveExpired(node);
    if (std::exchange(logged, status) != status && !status.ok() && !absl::IsCancelled(status))
      node.env.logger.Warn("namespaces", "expiry failed", {{"error", status.message()}});
  }
}

}  // namespace konsul::portal
