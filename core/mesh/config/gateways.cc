#include "core/mesh/config/gateways.h"

#include <algorithm>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/string_view.h"
#include "core/acl/policy/authorizer.h"
#include "core/acl/policy/resource.h"
#include "core/api/endpoint.h"
#include "core/api/list.h"
#include "core/api/long_reads.h"
#include "core/base/status.h"
#include "core/catalog/access.h"
#include "core/catalog/instances.h"
#include "core/catalog/secondary_index.h"
#include "core/catalog/service.h"
#include "core/mesh/config/chain_parts.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/config/store.h"
#include "core/mesh/defaults/name.h"
#include "core/record/codec.h"
#include "core/record/json_view.h"
#include "core/record/json_writer.h"
#include "core/state/keys.h"
#include "core/state/rows.h"
#include "core/state/table.h"
#include "core/state/table_store.h"
#include "core/state/watch_index.h"

namespace konsul::mesh {
namespace {

namespace json = boost::json;
using api::FrozenTables;
using catalog::Service;
using record::JsonView;
using state::Table;
using Keys = std::vector<std::string>;  // in kServices
using Predicate = std::function<bool(const Service&)>;

absl::StatusOr<std::unique_ptr<FrozenTables>> Find(api::Call& call, catalog::By by,
                                                   absl::string_view text,
                                                   std::optional<Keys>& keys, InstanceQuery query) {
  return catalog::FreezeAndFind(call, by, text, keys,
                                [&](const state::ReadTxn& txn, state::WatchSet& watches) {
                                  return query(txn, watches, keys);
                                });
}

bool IsConnected(const Service& instance, absl::string_view service) {
  return absl::EqualsIgnoreCase(catalog::ConnectedName(instance), service);
}

// Whether Services of a terminating gateway or an ingress listener has this name.
bool Lists(const json::object& owner, absl::string_view name) {
  return absl::c_any_of(JsonView(owner, "Services").Array(), [&](const json::value& each) {
    return absl::EqualsIgnoreCase(JsonView(each)["Name"].Text(), name);
  });
}

void AddKeysOf(const FrozenTables& tables, absl::string_view service, Keys& keys) {
  const std::string prefix = state::ServiceNamePrefix(service);
  tables.ScanPrefix(Table::kServiceNames, prefix, [&](absl::string_view key, absl::string_view) {
    keys.emplace_back(key.substr(prefix.size()));
    return true;
  });
}

// Among the instances with these keys, or among all.
absl::StatusOr<bool> HasAny(const FrozenTables& tables, const std::optional<Keys>& keys,
                            const Predicate& wanted) {
  bool found = false;
  if (!keys) {
    KONSUL_RETURN_IF_ERROR(state::ScanRows<Service>(tables, "", [&](const Service& instance) {
      found = wanted(instance);
      return !found;
    }));
    return found;
  }
  for (const std::string& key : *keys) {
    KONSUL_ASSIGN_OR_RETURN(const auto instance, state::FindRow<Service>(tables, key));
    if (instance && wanted(*instance)) return true;
  }
  return false;
}

api::Rows RowsOf(Predicate wanted, std::optional<Keys> keys, catalog::WriteInstance write) {
  api::Rows rows = catalog::AllInstances([wanted = std::move(wanted), write = std::move(write)](
                                             const FrozenTables& tables, catalog::Node node,
                                             Service instance, record::JsonWriter& json) {
    return wanted(instance) ? write(tables, std::move(node), std::move(instance), json)
                            : absl::OkStatus();
  });
  rows.keys = std::move(keys);
  return rows;
}

// Lists the instances of these gateways, besides those that `others` accepts. `keys` must include
// the latter, unless it is nothing.
absl::StatusOr<api::Rows> WithGateways(const FrozenTables& tables, const std::string& service,
                                       absl::string_view kind, std::set<std::string> gateways,
                                       Predicate others, std::optional<Keys> keys,
                                       catalog::WriteInstance write) {
  if (keys) {
    for (const std::string& gateway : gateways) AddKeysOf(tables, gateway, *keys);
    absl::c_sort(*keys);
    keys->erase(std::unique(keys->begin(), keys->end()), keys->end());
  }
  // An interrupted read makes rows seem missing.
  KONSUL_RETURN_IF_ERROR(tables.status());
  api::Rows rows = RowsOf(
      [kind, gateways = std::move(gateways), others = std::move(others)](const Service& instance) {
        return instance.kind == kind ? gateways.contains(state::ServiceNameKey(instance.name))
                                     : others != nullptr && others(instance);
      },
      std::move(keys), std::move(write));
  // A gateway reveals that it serves the service.
  rows.visible = [kind, service](const policy::Authorizer& rights, absl::string_view key,
                                 absl::string_view value) -> absl::StatusOr<bool> {
    if (!rights.Reads(policy::Resource::kService, service)) {
      KONSUL_ASSIGN_OR_RETURN(const Service instance, record::Decode<Service>(value));
      if (instance.kind == kind) return false;
    }
    return catalog::IsServiceRowVisible(rights, key, value);
  };
  return rows;
}

}  // namespace

bool IsPlain(const Service& instance) {
  return instance.kind.empty() && !instance.connect.Has("Native") && instance.name != "consul";
}

absl::StatusOr<std::string> WildcardProtocolOf(Entries& entries, absl::string_view service) {
  const absl::StatusOr<ChainOutline> chain = OutlineOf(entries, service);
  if (absl::IsFailedPrecondition(chain.status())) return "";
  KONSUL_RETURN_IF_ERROR(chain.status());
  return chain->protocol;
}

absl::StatusOr<InstanceList> ListConnected(api::Call& call, const std::string& service,
                                           InstanceQuery query, catalog::WriteInstance write) {
  InstanceList list;
  std::optional<Keys> keys;
  KONSUL_ASSIGN_OR_RETURN(list.tables,
                          Find(call, catalog::By::kConnectedName, service, keys, query));
  const FrozenTables& tables = *list.tables;
  const Predicate connected = [service](const Service& each) { return IsConnected(each, service); };
  std::set<std::string> gateways, wildcards;
  const Name own(service, call.node.name_space), any("*", own.space);
  if (service != "*") {
    KONSUL_RETURN_IF_ERROR(
        StoredEntries(tables).ForEach(kTerminatingGateway, [&](const json::object& gateway) {
          const Name name = Name::FromKey(JsonView(gateway, "Name").Text());
          if (name.space != own.space) return absl::OkStatus();
          if (Lists(gateway, own.Key())) gateways.insert(state::ServiceNameKey(name.name));
          if (Lists(gateway, any.Key())) wildcards.insert(state::ServiceNameKey(name.name));
          return absl::OkStatus();
        }));
  }
  if (!wildcards.empty()) {
    KONSUL_ASSIGN_OR_RETURN(const bool in_mesh, HasAny(tables, keys, connected));
    Keys own;
    if (!in_mesh) AddKeysOf(tables, service, own);
    KONSUL_ASSIGN_OR_RETURN(const bool covered, HasAny(tables, own, &IsPlain));
    if (covered) gateways.merge(wildcards);
  }
  KONSUL_RETURN_IF_ERROR(tables.status());
  if (gateways.empty()) {
    list.rows = catalog::ConnectedTo(service, std::move(keys), std::move(write));
    return list;
  }
  KONSUL_ASSIGN_OR_RETURN(
      list.rows, WithGateways(tables, service, kTerminatingGateway, std::move(gateways), connected,
                              std::move(keys), std::move(write)));
  return list;
}

absl::StatusOr<InstanceList> ListIngress(api::Call& call, const std::string& service,
                                         InstanceQuery query, catalog::WriteInstance write) {
  InstanceList list;
  std::optional<Keys> keys;
  KONSUL_ASSIGN_OR_RETURN(list.tables,
                          Find(call, catalog::By::kConnectedName, service, keys, query));
  KONSUL_ASSIGN_OR_RETURN(const bool in_mesh, HasAny(*list.tables, keys, [&](const Service& each) {
                            return IsConnected(each, service);
                          }));
  StoredEntries entries(*list.tables);
  const Name own(service, call.node.name_space), any("*", own.space);
  KONSUL_ASSIGN_OR_RETURN(const std::string protocol, WildcardProtocolOf(entries, own.Key()));
  std::set<std::string> gateways;
  KONSUL_RETURN_IF_ERROR(entries.ForEach(kIngressGateway, [&](const json::object& gateway) {
    const Name name = Name::FromKey(JsonView(gateway, "Name").Text());
    if (name.space != own.space) return absl::OkStatus();
    for (const JsonView each : JsonView(gateway, "Listeners").List()) {
      const json::object& listener = each.Object();
      if ((service != "*" && Lists(listener, own.Key())) ||
          (in_mesh && JsonView(listener, "Protocol").Text() == protocol &&
           Lists(listener, any.Key()))) {
        gateways.insert(state::ServiceNameKey(name.name));
      }
    }
    return absl::OkStatus();
  }));
  KONSUL_ASSIGN_OR_RETURN(
      list.rows, WithGateways(*list.tables, service, kIngressGateway, std::move(gateways), nullptr,
                              Keys(), std::move(write)));
  return list;
}

absl::StatusOr<InstanceList> ListKind(api::Call& call, const std::string& kind, InstanceQuery query,
                                      catalog::WriteInstance write) {
  InstanceList list;
  std::optional<Keys> keys;
  KONSUL_ASSIGN_OR_RETURN(list.tables, Find(call, catalog::By::kKind, kind, keys, query));
  list.rows = RowsOf([kind](const Service& each) { return each.kind == kind; }, std::move(keys),
                     std::move(write));
  return list;
}

}  // namespace konsul::mesh
