#include "core/peering/exports.h"

#include <boost/json/serialize.hpp>

#include "absl/strings/ascii.h"
#include "core/api/namespaces.h"
#include "core/base/hash.h"
#include "core/base/status.h"
#include "core/catalog/instances.h"
#include "core/mesh/ca/records.h"
#include "core/mesh/config/chain.h"
#include "core/mesh/config/gateways.h"
#include "core/mesh/config/store.h"
#include "core/mesh/defaults/name.h"
#include "core/record/json_view.h"
#include "core/state/keys.h"
#include "core/state/rows.h"
#include "core/state/scope.h"
#include "core/tenancy/tenant/namespace.h"

namespace konsul::peering {
namespace {

using record::JsonView;
using state::Table;
using Scopes = std::map<std::string, uint64_t>;  // by namespace

constexpr size_t kPageBytes = 64 << 10;

std::string ExportsKey() { return mesh::EntryKey(mesh::kExportedServices, "default"); }

auto InScope(const state::ReadTxn& txn, uint64_t scope, const auto& read) {
  return scope == 0 ? read(txn) : read(state::ScopedTables(txn, scope));
}

// Exports::index. Fills `scopes`.
absl::StatusOr<Index> LayoutIndex(const state::ReadTxn& txn, Scopes& scopes) {
  KONSUL_ASSIGN_OR_RETURN(const auto spaces, state::ListRows<tenant::Namespace>(txn));
  KONSUL_ASSIGN_OR_RETURN(Index index, state::LastChange(txn, Table::kConfigEntries));
  scopes = {{"default", 0}};
  for (const tenant::Namespace& each : spaces.rows) scopes[each.name] = each.id;
  for (const auto& [name, scope] : scopes) {
    KONSUL_ASSIGN_OR_RETURN(const Index services, InScope(txn, scope, [](const auto& tables) {
                              return state::LastChange(tables, Table::kServices);
                            }));
    index = std::max({index, services, spaces.index});
  }
  return index;
}

// What "*" stands for: services and the destinations of sidecars, but no proxy or gateway. Reads
// one instance of each name.
absl::StatusOr<std::vector<std::string>> AllNames(const state::ReadTxn& tables) {
  std::vector<std::string> names;
  for (std::string from;;) {
    std::string key;
    tables.Scan(Table::kServiceNames, from, [&](absl::string_view each, auto) {
      key = std::string(each);
      return false;
    });
    const size_t end = key.find('\0');
    if (end == key.npos) return names;
    from = key.substr(0, end) + '\1';
    KONSUL_ASSIGN_OR_RETURN(const auto first,
                            state::FindRow<catalog::Service>(tables, key.substr(end + 1)));
    if (first) names.push_back(first->kind.empty() ? first->name : catalog::ConnectedName(*first));
  }
}

// "*" also stands for the names that only a router, splitter or resolver defines.
absl::Status AddRoutedNames(const state::ReadTxn& txn, const std::string& space,
                            std::vector<std::string>& names) {
  for (const absl::string_view kind : mesh::kRoutingKinds) {
    const std::string prefix = mesh::EntryKey(kind, "", space);
    KONSUL_RETURN_IF_ERROR(state::ScanRows<mesh::Entry>(txn, prefix, [&](const mesh::Entry& entry) {
      const mesh::Name name = mesh::Name::FromKey(entry.name);
      if (name.space == space) names.push_back(name.name);
      return true;
    }));
  }
  return absl::OkStatus();
}

// Runs the writer of a list on each of its rows.
absl::Status Visit(const api::FrozenTables& tables, const api::Rows& rows) {
  record::JsonWriter unused(false);
  absl::Status status;
  const auto visit = [&](absl::string_view key, absl::string_view value) {
    status.Update(rows.write(tables, key, value, unused));
    return status.ok();
  };
  if (!rows.keys) tables.ScanPrefix(rows.table, rows.prefix, visit);
  for (const std::string& key : rows.keys.value_or(std::vector<std::string>())) {
    if (const auto value = tables.Get(rows.table, key)) visit(key, *value);
  }
  return tables.status().ok() ? status : tables.status();
}

// Null if the namespace does not exist.
std::shared_ptr<api::Node> NodeOf(api::Node& root, const std::string& space) {
  if (space.empty() || space == api::kDefaultNamespace) return {std::shared_ptr<void>(), &root};
  return root.namespaces->Find(space);
}

// As clients see it, and as the tables of this moment have it.
absl::StatusOr<Index> AppliedIndex(api::Node& node) {
  const auto txn = node.store.Read();
  KONSUL_ASSIGN_OR_RETURN(const uint64_t applied, state::ReadMetaU64(*txn, state::kMetaApplied));
  KONSUL_ASSIGN_OR_RETURN(const uint64_t offset, state::ReadMetaU64(*txn, state::kMetaIndexOffset));
  return Index(applied + offset);
}

}  // namespace

absl::StatusOr<Exports> Exports::Read(const state::ReadTxn& txn) {
  Exports out;
  Scopes scopes;
  KONSUL_ASSIGN_OR_RETURN(out.index, LayoutIndex(txn, scopes));
  KONSUL_ASSIGN_OR_RETURN(const auto entry, state::FindRow<mesh::Entry>(txn, ExportsKey()));
  const boost::json::object body = entry ? entry->Json() : boost::json::object();
  for (const JsonView listed : JsonView(body, "Services").List()) {
    const mesh::Name pattern = mesh::Name::Of(listed);
    for (const auto& [space, scope] : scopes) {
      if (pattern.space != "*" && pattern.space != space) continue;
      std::vector<std::string> names = {pattern.name};
      if (pattern.name == "*") {
        KONSUL_ASSIGN_OR_RETURN(names, InScope(txn, scope, &AllNames));
        KONSUL_RETURN_IF_ERROR(AddRoutedNames(txn, space, names));
      }
      for (const std::string& name : names) {
        const Id id(space, absl::AsciiStrToLower(name));
        if (name.empty() || name == "*" || id.second == "consul") continue;
        for (const JsonView consumer : listed["Consumers"].List()) {
          if (consumer["Peer"].IsEmpty()) continue;
          out.services.try_emplace(id, Service{name, {}})
              .first->second.peers.insert(consumer["Peer"].Text());
        }
      }
    }
  }
  return out;
}

absl::Status Exporter::ReadExports() {
  const api::FrozenTables tables(node_.long_reads, node_.store);
  Scopes scopes;
  KONSUL_ASSIGN_OR_RETURN(const Index index, LayoutIndex(tables, scopes));
  if (index == exports_.index) return tables.status();
  entry_ = std::string(tables.Get(Table::kConfigEntries, ExportsKey()).value_or(""));
  KONSUL_ASSIGN_OR_RETURN(exports_, Exports::Read(tables));
  std::erase_if(exports_.services,
                [&](const auto& each) { return !each.second.peers.contains(peering_.name); });
  if (!routes_) return tables.status();
  KONSUL_ASSIGN_OR_RETURN(const auto reach, node_.Get<mesh::ExportedRouting>().Current());
  const auto own = reach->peers.find(peering_.name);
  reached_ = own == reach->peers.end() ? mesh::Reach::Services() : own->second;
  return tables.status();
}

absl::Status Exporter::FollowUnexports() {
  const bool changed =
      node_.store.Read()->Get(Table::kConfigEntries, ExportsKey()).value_or("") != entry_;
  return changed ? ReadExports() : absl::OkStatus();
}

const mesh::Reach::Service* Exporter::Reached(const Exports::Id& id) const {
  const auto found = reached_.find(mesh::Name(id.second, id.first).Key());
  return found == reached_.end() ? nullptr : &found->second;
}

absl::StatusOr<bool> Exporter::IsCurrent(const Group& group) {
  KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(0));
  if (group.index < exports_.index) return false;
  state::WatchSet unused(false);
  for (const auto& [space, name] : group.sources) {
    const std::shared_ptr<api::Node> node = NodeOf(node_, space);
    if (node == nullptr) return false;
    KONSUL_ASSIGN_OR_RETURN(const Index changed,
                            catalog::WatchHealth(*node->store.Read(), unused, name));
    if (changed > group.index) return false;
  }
  return true;
}

// Appends the list of instances that `model` names.
absl::Status Exporter::Collect(Item model, Group& group, std::vector<Item>& items) {
  const std::shared_ptr<api::Node> node = NodeOf(node_, model.space);
  if (node == nullptr) return absl::OkStatus();
  const auto add = [&](const api::FrozenTables& tables, catalog::Node host,
                       catalog::Service service, record::JsonWriter&) -> absl::Status {
    group.sources.emplace(model.space, service.name);
    KONSUL_ASSIGN_OR_RETURN(auto each,
                            catalog::WithChecks(tables, std::move(host), std::move(service)));
    Item& item = items.emplace_back(model);
    item.node = std::move(each.node);
    item.service = std::move(each.service);
    item.status = catalog::StatusOf(each.checks);
    return absl::OkStatus();
  };
  if (model.type == kInstances) {
    return Visit(api::FrozenTables(node_.long_reads, node->store),
                 catalog::InstancesOf(model.name, add));
  }
  const http::Request request;
  api::Call call{.node = *node, .request = request, .read = {server::Consistency::kStale}};
  call.caller.name_space = node->name_space;
  const auto query = [](auto&&...) -> absl::StatusOr<Index> { return Index(); };
  KONSUL_ASSIGN_OR_RETURN(const mesh::InstanceList list,
                          model.type == kProxies
                              ? mesh::ListConnected(call, model.name, query, add)
                              : mesh::ListKind(call, "mesh-gateway", query, add));
  return Visit(*list.tables, list.rows);
}

absl::Status Exporter::UpdateService(const Exports::Id& id, const std::string& name) {
  Group& group = services_[id];
  KONSUL_ASSIGN_OR_RETURN(const bool current, IsCurrent(group));
  if (current) return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(group.index, AppliedIndex(node_));
  group.sources.clear();
  std::vector<Item> items;
  KONSUL_RETURN_IF_ERROR(Collect({kProxies, id.first, name}, group, items));
  Item service{kService, id.first, name};
  group.in_mesh = !items.empty();
  const size_t proxies = items.size();
  KONSUL_RETURN_IF_ERROR(Collect({kInstances, id.first, name}, group, items));
  {
    const auto txn = node_.store.Read();
    mesh::StoredEntries entries(*txn);
    KONSUL_ASSIGN_OR_RETURN(service.protocol,
                            mesh::ProtocolOf(entries, mesh::Name(name, id.first).Key()));
  }
  // Reading suspends, so the instances may be newer than an unexport.
  KONSUL_RETURN_IF_ERROR(FollowUnexports());
  const mesh::Reach::Service* const reached = Reached(id);
  if (exports_.services.contains(id)) {
    service.in_mesh = group.in_mesh || (reached != nullptr && !reached->is_target);
    items.push_back(std::move(service));
  } else {
    items.resize(reached != nullptr && reached->is_target ? proxies : 0);
  }
  return Publish(std::move(items), group);
}

absl::Status Exporter::UpdateRouting() {
  if (routing_.index == exports_.index) return absl::OkStatus();
  routing_.index = exports_.index;
  std::vector<Item> items;
  for (const absl::string_view kind : mesh::kRoutingKinds) {
    for (const auto& [key, service] : reached_) {
      if (!service.kinds.contains(std::string(kind))) continue;
      KONSUL_ASSIGN_OR_RETURN(
          const auto entry,
          state::FindRow<mesh::Entry>(*node_.store.Read(), mesh::EntryKey(kind, key)));
      if (!entry) continue;
      KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(entry->body.size()));
      boost::json::object shown = entry->Shown();
      for (const char* member : {"Kind", "Name", "Meta", "CreateIndex", "ModifyIndex"})
        shown.stable_erase(member);
      const mesh::Name name = mesh::Name::FromKey(service.key);
      items.push_back({.type = std::string(kind),
                       .space = name.space,
                       .name = name.name,
                       .entry = serialize(shown)});
    }
  }
  return Publish(std::move(items), routing_);
}

absl::Status Exporter::UpdateCluster(bool with_gateways) {
  Item cluster{.type = kCluster, .datacenter = node_.options.datacenter};
  if (!peering_.dials()) {
    KONSUL_ASSIGN_OR_RETURN(cluster.servers, ServerAddresses(node_));
  }
  KONSUL_ASSIGN_OR_RETURN(const auto roots, state::ListRows<ca::Root>(*node_.store.Read()));
  for (const ca::Root& root : roots.rows) {
    cluster.roots.push_back(root.certificate);
    if (root.active) cluster.trust_domain = absl::AsciiStrToLower(root.cluster) + ".consul";
  }
  std::vector<Item> items = {std::move(cluster)};
  cluster_.sources.clear();
  if (with_gateways) KONSUL_RETURN_IF_ERROR(Collect({kGateways}, cluster_, items));
  return Publish(std::move(items), cluster_);
}

absl::Status Exporter::Update() {
  KONSUL_RETURN_IF_ERROR(ReadExports());
  auto exported = exports_.services;
  for (const auto& [key, service] : reached_) {
    const mesh::Name name = mesh::Name::FromKey(service.key);
    exported.try_emplace({name.space, absl::AsciiStrToLower(name.name)},
                         Exports::Service{name.name, {}});
  }
  for (auto each = services_.begin(); each != services_.end();) {
    const bool stays = exported.contains(each->first);
    if (!stays) KONSUL_RETURN_IF_ERROR(Publish({}, each->second));
    each = stays ? std::next(each) : services_.erase(each);
  }
  bool in_mesh = false;
  for (const auto& [id, service] : exported) {
    KONSUL_RETURN_IF_ERROR(UpdateService(id, service.name));
    in_mesh |= services_[id].in_mesh;
  }
  KONSUL_RETURN_IF_ERROR(UpdateRouting());
  KONSUL_RETURN_IF_ERROR(UpdateCluster(in_mesh));
  Group outdated{.sent = std::exchange(held_, {})};
  KONSUL_RETURN_IF_ERROR(Publish({}, outdated));
  return page_.empty() ? absl::OkStatus() : send_(std::exchange(page_, {}));
}

absl::Status Exporter::Publish(std::vector<Item> items, Group& group) {
  Digests before = std::exchange(group.sent, {});
  for (Item& item : items) {
    item.Redact();
    record::JsonWriter json(false);
    record::WriteJson(item, json);
    // The peer refuses and reports an item that is too large.
    const std::string text = json.Take().substr(0, kItemBytesMax + 1);
    const uint64_t digest = HashContent(text);
    group.sent.insert(digest);
    if (before.erase(digest) + held_.erase(digest) == 0) KONSUL_RETURN_IF_ERROR(Append(kPut, text));
    KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(text.size()));
  }
  // Afterwards, so that a changed item is never missing.
  for (const uint64_t digest : before)
    KONSUL_RETURN_IF_ERROR(Append(kRemove, absl::StrCat(digest)));
  return absl::OkStatus();
}

absl::Status Exporter::Append(char verb, absl::string_view text) {
  absl::StrAppend(&page_, absl::string_view(&verb, 1), text, "\n");
  return page_.size() < kPageBytes ? absl::OkStatus() : send_(std::exchange(page_, {}));
}

}  // namespace konsul::peering
