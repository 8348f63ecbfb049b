// The leader of the primary datacenter deletes namespaces whose time has passed.
#include <optional>
#include <vector>

#include "core/api/federation.h"
#include "core/api/long_reads.h"
#include "core/base/status.h"
#include "core/state/rows.h"
#include "core/tenancy/namespaces/commands.h"
#include "core/tenancy/namespaces/feature.h"

namespace konsul::namespaces {

absl::Status RemoveExpired(api::Node& node) {
  if (node.replication != nullptr && !node.replication->OwnsAcls()) return absl::OkStatus();
  std::vector<Remove> expired;
  KONSUL_RETURN_IF_ERROR(state::ScanRows<tenant::Namespace>(
      api::FrozenTables(node.long_reads, node.store), "", [&](tenant::Namespace space) {
        const std::optional<WallTime> end = tenant::ParseExpiry(space.meta[tenant::kExpiresMeta]);
        if (space.id != 0 && end && *end <= node.env.clock.WallNow())
          expired.push_back({space.name, space.modify_index});
        return true;
      }));
  for (const Remove& remove : expired) {
    KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome, RemoveInSteps(node, remove));
    if (outcome.success)
      node.env.logger.Info("namespaces", "deleted an expired namespace", {{"name", remove.name}});
  }
  return absl::OkStatus();
}

}  // namespace konsul::namespaces
