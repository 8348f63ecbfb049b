#include "core/catalog/instances.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "core/api/filtering.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/catalog/access.h"
#include "core/catalog/near.h"
#include "core/catalog/reader.h"
#include "core/catalog/scans.h"
#include "core/state/keys.h"
#include "core/state/meta.h"
#include "core/state/rows.h"

namespace konsul::catalog {

using state::Table;

namespace {

// Whether there may be a service of this name.
bool CanBe(absl::string_view key) {
  return !key.empty() && key.size() <= state::TableStore::kMaxKeySize;
}

// `table` has the index.
void WatchIndex(state::WatchSet& watches, Table table, absl::string_view name) {
  const std::string key = state::ServiceNameKey(name);
  if (CanBe(key)) watches.Key(table, key);
}

// Nothing when there was no such change.
absl::StatusOr<std::optional<Index>> ReadIndex(const state::ReadTxn& txn, Table table,
                                               absl::string_view name) {
  const std::string key = state::ServiceNameKey(name);
  if (!CanBe(key)) return std::nullopt;
  const auto bytes = txn.Get(table, key);
  if (!bytes) return std::nullopt;
  const auto index = state::DecodeU64(*bytes);
  if (!index) return absl::DataLossError("damaged index of a service");
  return Index(*index);
}

absl::StatusOr<Index> LastChangeOf(const state::ReadTxn& txn, absl::string_view name) {
  KONSUL_ASSIGN_OR_RETURN(const auto index, ReadIndex(txn, Table::kServiceChanges, name));
  if (index) return *index;
  if (mutation::On(Mutation::kGoneServiceForgotten)) return Index();
  return state::LastRemoval(txn, Table::kServiceChanges);
}

absl::Status WithNode(const api::FrozenTables& tables, Service service, const WriteInstance& write,
                      record::JsonWriter& json) {
  KONSUL_ASSIGN_OR_RETURN(auto node, FindNode(tables, service.node));
  if (!node) return absl::DataLossError("the node of a service is missing");
  return write(tables, *std::move(node), std::move(service), json);
}

}  // namespace

absl::StatusOr<Wanted> Wanted::Read(const http::Request& request) {
  Wanted wanted;
  for (const absl::string_view tag : request.QueryAll("tag")) wanted.tags.emplace_back(tag);
  wanted.node_meta = api::ParseNodeMeta(request);
  if (const auto text = request.Query("passing")) {
    const std::string value = absl::AsciiStrToLower(*text);
    wanted.passing = value.empty() || value == "1" || value == "t" || value == "true";
    if (!wanted.passing && value != "0" && value != "f" && value != "false") {
      return absl::InvalidArgumentError("Invalid value for ?passing");
    }
  }
  return wanted;
}

bool Wanted::Has(const Node& node, const Service& service) const {
  return HasMeta(node, node_meta) && std::all_of(tags.begin(), tags.end(), [&](const auto& tag) {
           return std::any_of(service.tags.begin(), service.tags.end(),
                              [&](const auto& each) { return absl::EqualsIgnoreCase(each, tag); });
         });
}

absl::StatusOr<std::optional<Instance>> Wanted::Pick(const state::ReadTxn& txn, Node node,
                                                     Service service) const {
  if (!Has(node, service)) return std::nullopt;
  KONSUL_ASSIGN_OR_RETURN(Instance instance, WithChecks(txn, std::move(node), std::move(service)));
  const auto& checks = instance.checks;
  if (passing && !std::all_of(checks.begin(), checks.end(), Passes)) return std::nullopt;
  return instance;
}

bool HasMeta(const Node& node, const record::Texts& wanted) {
  return std::all_of(wanted.begin(), wanted.end(), [&](const auto& pair) {
    const auto found = node.meta.find(pair.first);
    return found != node.meta.end() && found->second == pair.second;
  });
}

bool Passes(const Check& check) {
  if (mutation::On(Mutation::kWarningsPass) && check.status == kWarning) return true;
  return check.status == kPassing;
}

bool HasRoles(absl::string_view check_type) {
  return check_type == "postgresql" || check_type == "mysql" || check_type == "mariadb" ||
         check_type == "redis" || check_type == "mongodb";
}

bool IsMaintenance(absl::string_view check) {
  return check == kNodeMaintenance || absl::StartsWith(check, kServiceMaintenance);
}

std::string StatusOf(const std::vector<Check>& checks) {
  absl::string_view worst = kPassing;
  for (const Check& check : checks) {
    if (IsMaintenance(check.id)) return "maintenance";
    if (check.status == kCritical) worst = kCritical;
    if (check.status == kWarning && worst == kPassing) worst = kWarning;
  }
  return std::string(worst);
}

absl::StatusOr<Instance> WithChecks(const state::ReadTxn& txn, Node node, Service service) {
  Instance instance{std::move(node), std::move(service), {}};
  KONSUL_ASSIGN_OR_RETURN(instance.checks, ListChecks(txn, instance.node.name, ""));
  KONSUL_ASSIGN_OR_RETURN(auto own, ListChecks(txn, instance.node.name, instance.service.id));
  std::move(own.begin(), own.end(), std::back_inserter(instance.checks));
  return instance;
}

absl::StatusOr<Index> WatchTables(const state::ReadTxn& txn, state::WatchSet& watches,
                                  const std::vector<Table>& tables, absl::string_view prefix) {
  for (const Table table : tables) watches.Prefix(table, prefix);
  Index last;
  for (const Table table : tables) {
    KONSUL_ASSIGN_OR_RETURN(const Index index, state::LastChange(txn, table));
    last = std::max(last, index);
  }
  return last;
}

absl::StatusOr<Index> WatchService(const state::ReadTxn& txn, state::WatchSet& watches,
                                   absl::string_view name) {
  WatchIndex(watches, Table::kServiceChanges, name);
  return LastChangeOf(txn, name);
}

absl::StatusOr<Index> WatchHealth(const state::ReadTxn& txn, state::WatchSet& watches,
                                  absl::string_view name) {
  // Both before anything is read: others may run then.
  WatchIndex(watches, Table::kServiceChanges, name);
  WatchIndex(watches, Table::kServiceHealth, name);
  KONSUL_ASSIGN_OR_RETURN(const Index changed, LastChangeOf(txn, name));
  KONSUL_ASSIGN_OR_RETURN(const auto index, ReadIndex(txn, Table::kServiceHealth, name));
  return std::max(changed, index.value_or(Index()));
}

api::Rows InstancesOf(absl::string_view name, WriteInstance write) {
  const std::string prefix = state::ServiceNamePrefix(name);
  return {.table = Table::kServiceNames,
          .prefix = prefix,
          .write = [prefix, write = std::move(write)](const api::FrozenTables& tables,
                                                      absl::string_view key, absl::string_view,
                                                      record::JsonWriter& json) -> absl::Status {
            KONSUL_ASSIGN_OR_RETURN(auto service,
                                    state::FindRow<Service>(tables, key.substr(prefix.size())));
            if (!service) return absl::DataLossError("an instance is missing");
            return WithNode(tables, *std::move(service), write, json);
          },
          .visible = &IsNameRowVisible};
}

api::Rows InstancesByName(WriteInstance write) {
  return {.table = Table::kServiceNames,
          .write = [write = std::move(write)](const api::FrozenTables& tables,
                                              absl::string_view key, absl::string_view,
                                              record::JsonWriter& json) -> absl::Status {
            const absl::string_view row = key.substr(key.find('\0') + 1);
            KONSUL_ASSIGN_OR_RETURN(auto service, state::FindRow<Service>(tables, row));
            if (!service) return absl::DataLossError("an instance is missing");
            return WithNode(tables, *std::move(service), write, json);
          },
          .visible = &IsNameRowVisible};
}

api::Rows AllInstances(WriteInstance write) {
  return {.table = Table::kServices,
          .write = [write = std::move(write)](const api::FrozenTables& tables, absl::string_view,
                                              absl::string_view value,
                                              record::JsonWriter& json) -> absl::Status {
            KONSUL_ASSIGN_OR_RETURN(Service service, record::Decode<Service>(value));
            return WithNode(tables, std::move(service), write, json);
          },
          .visible = &IsServiceRowVisible};
}

std::string ConnectedName(const Service& service) {
  if (service.kind == kConnectProxy) return service.proxy.TextOf("DestinationServiceName");
  return service.connect.Has("Native") ? service.name : "";
}

api::Rows ConnectedTo(absl::string_view name, std::optional<std::vector<std::string>> keys,
                      WriteInstance write) {
  return {.table = Table::kServices,
          .write = [name = std::string(name), write = std::move(write)](
                       const api::FrozenTables& tables, absl::string_view, absl::string_view value,
                       record::JsonWriter& json) -> absl::Status {
            KONSUL_ASSIGN_OR_RETURN(Service service, record::Decode<Service>(value));
            if (!absl::EqualsIgnoreCase(ConnectedName(service), name)) return absl::OkStatus();
            return WithNode(tables, std::move(service), write, json);
          },
          .visible = &IsServiceRowVisible,
          .keys = std::move(keys)};
}

api::Answer ReplyWithInstances(api::Call& call, api::Query query, const WriteInstance& write) {
  api::Rows rows = InstancesOf(call.rest, write);
  rows.lasting = true;
  KONSUL_ASSIGN_OR_RETURN(auto tables, IsSelective(call) ? FreezeAndSelect(call, query, rows)
                                                         : api::Freeze(call, query));
  return api::ListReply(call, std::move(tables), NearestFirst(call, std::move(rows)));
}

}  // namespace konsul::catalog
