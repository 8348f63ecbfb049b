#include "core/catalog/tables.h"

#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/catalog/history.h"
#include "core/catalog/node_ids.h"
#include "core/catalog/reader.h"
#include "core/state/keys.h"
#include "core/state/meta.h"
#include "core/state/rows.h"

namespace konsul::catalog {
namespace {

using state::Effects;
using state::Table;

// `table`: which index of the service moves.
absl::Status Touch(Effects& effects, Table table, absl::string_view name) {
  return effects.Put(table, state::ServiceNameKey(name), state::EncodeU64(effects.index().value));
}

void MentionInstance(Effects& effects, const Service& service) {
  const DerivedRow row = RowOf(service);
  effects.Mention(row.table, row.key);
}

absl::Status TouchServicesOf(Effects& effects, Table table, absl::string_view node) {
  const bool silent = table == Table::kServiceHealth && mutation::On(Mutation::kNodeChecksUntold);
  std::set<std::string> names;  // a scan does not survive a write
  KONSUL_RETURN_IF_ERROR(
      state::ScanRows<Service>(effects.read(), state::NodePrefix(node), [&](Service service) {
        names.insert(state::ServiceNameKey(service.name));
        if (!silent) MentionInstance(effects, service);
        return true;
      }));
  for (const std::string& name : names) KONSUL_RETURN_IF_ERROR(Touch(effects, table, name));
  return absl::OkStatus();
}

// The instance is no longer one of this service. Its indexes go with the last one:
// TableInfo::removed says when that was, for those who wait for it.
absl::Status Leave(Effects& effects, const Service& service,
                   std::optional<HealthChange> departure = std::nullopt) {
  if (!departure) {
    KONSUL_ASSIGN_OR_RETURN(departure, DepartureOf(effects.read(), service));
  }
  const DerivedRow row = RowOf(service);
  KONSUL_RETURN_IF_ERROR(effects.Delete(row.table, row.key));
  KONSUL_RETURN_IF_ERROR(Remember(effects, *std::move(departure)));
  bool others = false;
  effects.read().ScanPrefix(Table::kServiceNames, state::ServiceNamePrefix(service.name),
                            [&](absl::string_view, absl::string_view) {
                              others = true;
                              return false;
                            });
  if (others && mutation::On(Mutation::kLeavingMovesNoIndex)) return absl::OkStatus();
  if (others) return Touch(effects, Table::kServiceChanges, service.name);
  const std::string key = state::ServiceNameKey(service.name);
  KONSUL_RETURN_IF_ERROR(effects.Delete(Table::kServiceHealth, key));
  return effects.Delete(Table::kServiceChanges, key);
}

absl::Status TouchWhatItConcerns(Effects& effects, const Check& check) {
  if (mutation::On(Mutation::kCheckMovesNoIndex)) return absl::OkStatus();
  if (check.service_id.empty()) {
    return TouchServicesOf(effects, Table::kServiceHealth, check.node);
  }
  MentionInstance(effects,
                  {.node = check.node, .id = check.service_id, .name = check.service_name});
  return Touch(effects, Table::kServiceHealth, check.service_name);
}

absl::Status DeleteCheck(Effects& effects, const Check& check) {
  const DerivedRow row = RowOf(check);
  KONSUL_RETURN_IF_ERROR(effects.Delete(row.table, row.key));
  KONSUL_RETURN_IF_ERROR(effects.Delete(Table::kChecks, check.Key()));
  return TouchWhatItConcerns(effects, check);
}

// Gives the instance's checks its name and tags. They borrow one copy of the tags in turn.
absl::Status RelabelChecks(Effects& effects, const Service& service) {
  std::vector<Check> outdated;  // a scan does not survive a write
  KONSUL_RETURN_IF_ERROR(ScanChecks(effects.read(), service.node, service.id, [&](Check check) {
    const std::vector<std::string> stored_tags = std::exchange(check.service_tags, {});
    const bool is_current = check.service_name == service.name && stored_tags == service.tags;
    if (!is_current) outdated.push_back(std::move(check));
    return absl::OkStatus();
  }));
  std::vector<std::string> tags = service.tags;
  for (Check& check : outdated) {
    check.service_name = service.name;
    check.modify_index = effects.index().value;
    check.service_tags.swap(tags);
    KONSUL_RETURN_IF_ERROR(effects.Put(Check::kTable, check.Key(), record::Encode(check)));
    check.service_tags.swap(tags);
  }
  return absl::OkStatus();
}

}  // namespace

DerivedRow RowOf(const Service& service) {
  return {Table::kServiceNames,
          absl::StrCat(state::ServiceNamePrefix(service.name), service.Key())};
}

DerivedRow RowOf(const Check& check) {
  return {Table::kServiceChecks,
          absl::StrCat(state::ServiceChecksPrefix(check.node, check.service_id), check.id)};
}

absl::Status TouchServicesOf(Effects& effects, absl::string_view node) {
  return TouchServicesOf(effects, Table::kServiceChanges, node);
}

absl::Status StoreService(Effects& effects, const Service& service,
                          const std::optional<Service>& before) {
  if (before && state::SameRow(service, *before)) return absl::OkStatus();
  const DerivedRow row = RowOf(service);
  const bool moves = before && RowOf(*before).key != row.key;
  if (moves) KONSUL_RETURN_IF_ERROR(Leave(effects, *before));
  KONSUL_RETURN_IF_ERROR(state::StoreRow(effects, service, before));
  if (!before || moves) {
    KONSUL_RETURN_IF_ERROR(effects.Put(row.table, row.key, ""));
    KONSUL_RETURN_IF_ERROR(Remember(effects, service, kRegistered));
  } else {
    effects.Mention(row.table, row.key);
  }
  KONSUL_RETURN_IF_ERROR(Touch(effects, Table::kServiceChanges, service.name));
  if (!before || (before->name == service.name && before->tags == service.tags)) {
    return absl::OkStatus();
  }
  return RelabelChecks(effects, service);
}

absl::Status StoreCheck(Effects& effects, const Check& check, const std::optional<Check>& before) {
  const DerivedRow row = RowOf(check);
  // Checks that an earlier version has stored have none.
  const bool derived = effects.read().Get(row.table, row.key).has_value();
  if (derived && before && state::SameRow(check, *before)) return absl::OkStatus();
  if (before && RowOf(*before).key != row.key) {
    KONSUL_RETURN_IF_ERROR(effects.Delete(row.table, RowOf(*before).key));
    KONSUL_RETURN_IF_ERROR(TouchWhatItConcerns(effects, *before));
  }
  KONSUL_RETURN_IF_ERROR(state::StoreRow(effects, check, before));
  if (!derived) KONSUL_RETURN_IF_ERROR(effects.Put(row.table, row.key, ""));
  if (!derived || !before || before->status != check.status) {
    KONSUL_RETURN_IF_ERROR(Remember(effects, check, check.status));
  }
  return TouchWhatItConcerns(effects, check);
}

absl::Status RemoveCheck(Effects& effects, const Check& check) {
  KONSUL_RETURN_IF_ERROR(Remember(effects, check, kDeregistered));
  return DeleteCheck(effects, check);
}

absl::Status RemoveService(Effects& effects, const Service& service) {
  KONSUL_ASSIGN_OR_RETURN(HealthChange departure, DepartureOf(effects.read(), service));
  KONSUL_ASSIGN_OR_RETURN(const std::vector<Check> checks,
                          ListChecksWithoutTags(effects.read(), service.node, service.id));
  for (const Check& check : checks) KONSUL_RETURN_IF_ERROR(DeleteCheck(effects, check));
  KONSUL_RETURN_IF_ERROR(effects.Delete(Table::kServices, service.Key()));
  return Leave(effects, service, std::move(departure));
}

absl::Status RemoveNode(Effects& effects, const Node& node) {
  std::vector<Service> services;  // a scan does not survive a write
  KONSUL_RETURN_IF_ERROR(
      state::ScanRows<Service>(effects.read(), state::NodePrefix(node.name), [&](Service service) {
        services.push_back(std::move(service));
        return true;
      }));
  for (const Service& service : services) KONSUL_RETURN_IF_ERROR(Leave(effects, service));
  KONSUL_RETURN_IF_ERROR(state::DeleteOwned(effects, Table::kNodes, node.Key()));
  KONSUL_RETURN_IF_ERROR(IndexNodeId(effects, node.Key(), node.id, ""));
  return effects.Delete(Table::kNodes, node.Key());
}

}  // namespace konsul::catalog
