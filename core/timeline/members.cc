#include "core/timeline/members.h"

#include "core/base/status.h"
#include "core/catalog/reader.h"
#include "core/catalog/roles.h"
#include "core/catalog/stale.h"

namespace konsul::timeline {

absl::Status Member::Count(const state::ReadTxn& tables, const catalog::Service& instance) {
  bool is_healthy = true, is_database = false;
  for (const std::string& owner : {instance.id, std::string()}) {
    KONSUL_ASSIGN_OR_RETURN(const auto checks,
                            catalog::ListChecksWithoutTags(tables, instance.node, owner));
    for (const catalog::Check& check : checks) {
      is_healthy &= check.status != catalog::kCritical;
      is_database |= catalog::HasRoles(check.type);
    }
  }
  ++instances;
  healthy += is_healthy ? 1 : 0;
  has_roles |= is_database;
  KONSUL_ASSIGN_OR_RETURN(const auto node, catalog::FindNode(tables, instance.node));
  if (node && !catalog::StaleSince(*node).empty()) {
    stale_node = node->name;
    stale_since = catalog::StaleSince(*node);
    stale_index = node->modify_index;
  }
  const absl::string_view role = is_database ? catalog::RoleIn(instance.tags) : "";
  if (role.empty() || role == catalog::kReplicaTag) return absl::OkStatus();
  const bool works = is_healthy && role != catalog::kFailedPrimaryTag;
  (works ? has_primary : has_failed_primary) = true;
  return absl::OkStatus();
}

}  // namespace konsul::timeline
