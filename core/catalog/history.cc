#include "core/catalog/history.h"

#include <algorithm>

#include "core/base/status.h"
#include "core/catalog/alive.h"
#include "core/catalog/instances.h"
#include "core/catalog/reader.h"
#include "core/catalog/roles.h"
#include "core/record/codec_impl.h"
#include "core/state/level.h"
#include "core/state/meta.h"
#include "core/state/rows.h"

namespace konsul::catalog {

using state::Effects;
using state::EncodeU64;
using state::kMetaHistoryCount;
using state::Table;

absl::Status Remember(Effects& effects, HealthChange change) {
  change.time = effects.asked();
  change.index = effects.index().value;
  KONSUL_ASSIGN_OR_RETURN(const uint64_t before, ReadMetaU64(effects.read(), kMetaHistoryCount));
  const uint64_t number = before + 1;
  KONSUL_RETURN_IF_ERROR(effects.Put(Table::kHistory, EncodeU64(number), record::Encode(change)));
  if (number > kHistoryMax) {
    KONSUL_RETURN_IF_ERROR(effects.Delete(Table::kHistory, EncodeU64(number - kHistoryMax)));
  }
  return effects.Put(Table::kMeta, kMetaHistoryCount, EncodeU64(number));
}

absl::StatusOr<HealthChange> DepartureOf(const state::ReadTxn& txn, const Service& service) {
  HealthChange change{.node = service.node,
                      .service_id = service.id,
                      .service = service.name,
                      .status = kDeregistered};
  if (state::LevelOf(txn) < state::kLevelConsulParity) return change;
  KONSUL_ASSIGN_OR_RETURN(const auto node, FindNode(txn, service.node));
  KONSUL_ASSIGN_OR_RETURN(const auto lease,
                          FindCheck(txn, service.node, kLeasePrefix + service.id));
  constexpr size_t kAddressMax = 255;
  change.address =
      (service.address.empty() && node ? node->address : service.address).substr(0, kAddressMax);
  change.port = service.port;
  if (lease) change.lease = lease->notes;
  const auto segment_in = [](const record::Texts& meta) {
    const auto found = meta.find(kSegmentMeta);
    return found == meta.end() ? "" : found->second.substr(0, kAddressMax);
  };
  change.segment = segment_in(service.meta);
  txn.Scan(Table::kSegments, "", [&](absl::string_view, absl::string_view) {
    change.node_segment = node ? segment_in(node->meta) : "";
    change.node_address = node ? node->address.substr(0, kAddressMax) : "";
    return false;
  });
  if (state::LevelOf(txn) < state::kLevelShares) return change;
  if (const auto owner = service.meta.find("owner"); owner != service.meta.end())
    change.owner = owner->second;
  const absl::string_view role = RoleIn(service.tags);
  if (role.empty() || role == kReplicaTag) return change;
  KONSUL_ASSIGN_OR_RETURN(const auto checks, ListChecksWithoutTags(txn, service.node, service.id));
  change.was_primary = std::ranges::any_of(checks, &HasRoles, &Check::type);
  return change;
}

absl::StatusOr<RecentChanges> FindRecent(const state::ReadTxn& txn, Duration time) {
  KONSUL_ASSIGN_OR_RETURN(uint64_t last, ReadMetaU64(txn, kMetaHistoryCount));
  // The number of the last one before is between them.
  uint64_t first = last - std::min(last, kHistoryMax);
  RecentChanges recent;
  while (first < last) {
    const uint64_t middle = last - (last - first) / 2;
    KONSUL_ASSIGN_OR_RETURN(const auto change,
                            state::FindRow<HealthChange>(txn, EncodeU64(middle)));
    // A restore forgets all that there were. Changes that servers make do not say when.
    const bool old = !change || (change->time > Duration::zero() && change->time < time);
    if (!old) {
      last = middle - 1;
    } else {
      first = middle;
      recent.before = change ? change->index : 0;
    }
  }
  recent.first = EncodeU64(first + 1);
  return recent;
}

absl::Status Remember(Effects& effects, const Service& service, absl::string_view status) {
  return Remember(effects, HealthChange{.node = service.node,
                                        .service_id = service.id,
                                        .service = service.name,
                                        .status = std::string(status)});
}

absl::Status Remember(Effects& effects, const Check& check, absl::string_view status) {
  return Remember(effects, HealthChange{.node = check.node,
                                        .service_id = check.service_id,
                                        .service = check.service_name,
                                        .check = check.id,
                                        .status = std::string(status),
                                        .output = check.output.substr(0, kHistoryOutputMax)});
}

}  // namespace konsul::catalog

namespace konsul::record {

template struct Codec<catalog::HealthChange>;

}  // namespace konsul::record
