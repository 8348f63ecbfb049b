// GET /v1/browse/instances and /v1/browse/nodes (docs/reference/api/browse.md). The model orders
// the rows; their contents come from the tables.
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "core/api/filtering.h"
#include "core/base/status.h"
#include "core/browse/feature.h"
#include "core/browse/paging.h"
#include "core/browse/view.h"
#include "core/catalog/instances.h"
#include "core/catalog/reader.h"
#include "core/record/json_impl.h"
#include "core/state/keys.h"
#include "core/state/rows.h"

namespace konsul::browse {
namespace {

using record::Field;
using record::kNotStored;
using state::Table;

struct Sidecar {
  std::string id, service;
  std::vector<catalog::Check> checks;

  bool empty() const { return id.empty(); }
  static constexpr auto Fields() {
    return record::List(Field("ID", &Sidecar::id, kNotStored),
                        Field("Service", &Sidecar::service, kNotStored),
                        Field("Checks", &Sidecar::checks, kNotStored));
  }
};

struct InstanceItem : catalog::Instance {
  std::string status;
  bool maintenance = false;
  Sidecar sidecar = {};

  static constexpr auto Fields() {
    return catalog::Instance::Fields()([](auto... inherited) {
      return record::List(inherited..., Field("Status", &InstanceItem::status, kNotStored),
                          Field("Maintenance", &InstanceItem::maintenance, kNotStored),
                          Field("Sidecar", &InstanceItem::sidecar, kNotStored)
                              .WhenEmpty(record::Empty::kLeftOut)
                              .About("With fold-sidecars: its least healthy sidecar proxy."));
    });
  }
};

struct NodeItem : catalog::Node {
  std::string status;
  bool maintenance = false, agent = false;
  uint64_t services = 0;
  std::vector<catalog::Check> checks;

  static constexpr auto Fields() {
    return record::List(
        Field("Node", &Node::name, kNotStored), Field("ID", &Node::id, kNotStored),
        Field("Address", &Node::address, kNotStored),
        Field("Meta", &Node::meta, kNotStored).WhenEmpty(record::Empty::kShown),
        Field("Status", &NodeItem::status, kNotStored).About("That of the worst node-level check."),
        Field("Maintenance", &NodeItem::maintenance, kNotStored),
        Field("Agent", &NodeItem::agent, kNotStored).About("Whether it has a serfHealth check."),
        Field("Services", &NodeItem::services, kNotStored).About("Readable instances on the node."),
        Field("Checks", &NodeItem::checks, kNotStored).About("Node-level checks."));
  }
};

absl::StatusOr<Index> WatchNode(const state::ReadTxn& txn, state::WatchSet& watches,
                                absl::string_view node) {
  return catalog::WatchTables(txn, watches, {Table::kNodes, Table::kServices, Table::kChecks},
                              state::NodeKey(node));
}

template <typename Record>
absl::StatusOr<Record> GetRow(const state::ReadTxn& txn, absl::string_view key) {
  KONSUL_ASSIGN_OR_RETURN(auto row, state::FindRow<Record>(txn, key));
  if (!row) return absl::InternalError("the browse cache has a row that the catalog lacks");
  return *std::move(row);
}

absl::StatusOr<Sidecar> ReadSidecar(View& view, absl::string_view instance) {
  KONSUL_ASSIGN_OR_RETURN(const std::string key, view.SidecarOf(instance));
  if (key.empty()) return Sidecar();
  KONSUL_ASSIGN_OR_RETURN(const auto proxy, GetRow<catalog::Service>(view.tables(), key));
  KONSUL_ASSIGN_OR_RETURN(auto checks, catalog::ListChecks(view.tables(), NodeOf(key), proxy.id));
  return Sidecar{proxy.id, proxy.name, std::move(checks)};
}

api::Answer ListInstances(api::Call& call) {
  const http::Request& request = call.request;
  const absl::string_view name = request.Query("service").value_or("");
  const absl::string_view node_name = request.Query("node").value_or("");
  const absl::string_view id = request.Query("id").value_or("");
  if (name.empty() && node_name.empty()) {
    return absl::InvalidArgumentError("Missing service or node: give at least one of them");
  }
  KONSUL_ASSIGN_OR_RETURN(Selection selection, Selection::Parse(request));
  KONSUL_ASSIGN_OR_RETURN(const Search search, Search::Parse(request));
  KONSUL_ASSIGN_OR_RETURN(const auto filter, api::RecordFilter::Make<catalog::Instance>(request));
  catalog::Wanted wanted;
  KONSUL_ASSIGN_OR_RETURN(wanted.tags, ParseTags(request));
  if (!search.empty() || !wanted.tags.empty() || !request.Query("filter").value_or("").empty()) {
    selection.ExpectMisses();
  }
  const bool fold = request.HasQuery(kFoldSidecars);
  View view(call);
  KONSUL_RETURN_IF_ERROR(view.Open([&](const state::ReadTxn& txn, state::WatchSet& watches) {
    if (name.empty()) return WatchNode(txn, watches, node_name);
    return fold ? WatchCatalog(txn, watches) : catalog::WatchHealth(txn, watches, name);
  }));
  View::Names names;
  if (!name.empty()) names.insert(state::ServiceNameKey(name));
  if (fold) KONSUL_RETURN_IF_ERROR(view.FoldSidecars(names));
  KONSUL_RETURN_IF_ERROR(view.Instances(name, node_name, id, selection));
  const bool has_sidecars = view.has_sidecars();
  if (!has_sidecars) view.Release();
  const api::FrozenTables& tables = view.tables();
  const auto write = [&](const Selection::Row& row, PageWriter& writer) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(auto service, GetRow<catalog::Service>(tables, row.key));
    KONSUL_ASSIGN_OR_RETURN(auto node, GetRow<catalog::Node>(tables, NodeOf(row.key)));
    const bool found = search.In(service.id) || search.In(service.name) || search.In(node.name) ||
                       search.In(service.address.empty() ? node.address : service.address) ||
                       search.InAny(service.tags);
    if (!found) return absl::OkStatus();
    KONSUL_ASSIGN_OR_RETURN(auto instance,
                            wanted.Pick(tables, std::move(node), std::move(service)));
    if (!instance) return absl::OkStatus();
    KONSUL_ASSIGN_OR_RETURN(const bool kept, filter.Keeps(tables, *instance));
    if (!kept) return absl::OkStatus();
    InstanceItem item{*std::move(instance), NameOf(row.health.status), row.health.maintenance};
    if (has_sidecars) {
      KONSUL_ASSIGN_OR_RETURN(item.sidecar, ReadSidecar(view, row.key));
    }
    return writer.Add(item);
  };
  return selection.Reply(call, tables, write);
}

absl::StatusOr<uint64_t> CountInstances(const api::Caller& caller, const state::ReadTxn& txn,
                                        absl::string_view node) {
  uint64_t count = 0;
  absl::Status status;
  txn.ScanPrefix(Table::kServices, state::NodePrefix(node), [&](auto, absl::string_view row) {
    if (caller.filter() == nullptr) {
      ++count;
      return true;
    }
    const auto service = record::Decode<catalog::Service>(row);
    status = service.status();
    count += service.ok() && caller.Sees(api::Resource::kService, service->name);
    return service.ok();
  });
  KONSUL_RETURN_IF_ERROR(status);
  return count;
}

api::Answer ListNodes(api::Call& call) {
  KONSUL_ASSIGN_OR_RETURN(Selection selection, Selection::Parse(call.request));
  KONSUL_ASSIGN_OR_RETURN(const Search search, Search::Parse(call.request));
  const record::Texts meta = api::ParseNodeMeta(call.request);
  if (!search.empty() || !meta.empty()) selection.ExpectMisses();
  View::Names names;
  for (const absl::string_view name : call.request.QueryAll("name")) {
    if (!name.empty()) names.insert(state::NodeKey(name));
  }
  View view(call);
  KONSUL_RETURN_IF_ERROR(view.Open([&](const state::ReadTxn& txn, state::WatchSet& watches) {
    return names.size() == 1 ? WatchNode(txn, watches, *names.begin()) : WatchCatalog(txn, watches);
  }));
  KONSUL_RETURN_IF_ERROR(view.Nodes(names, selection));
  view.Release();
  const api::FrozenTables& tables = view.tables();
  const auto write = [&](const Selection::Row& row, PageWriter& writer) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(auto node, GetRow<catalog::Node>(tables, row.key));
    const bool found =
        search.In(node.name) || search.In(node.address) ||
        absl::c_any_of(node.meta, [&](auto& pair) { return search.In(pair.second); });
    if (!found || !catalog::HasMeta(node, meta)) return absl::OkStatus();
    NodeItem item{std::move(node), NameOf(row.health.status), row.health.maintenance};
    KONSUL_ASSIGN_OR_RETURN(item.checks, catalog::ListChecks(tables, row.key, ""));
    item.agent =
        absl::c_any_of(item.checks, [](auto& check) { return check.id == state::kAliveCheck; });
    KONSUL_ASSIGN_OR_RETURN(item.services, CountInstances(call.caller, tables, row.key));
    return writer.Add(item);
  };
  return selection.Reply(call, tables, write);
}

}  // namespace

api::Endpoints InstanceEndpoints() {
  return {{.method = "GET",
           .path = "/v1/browse/instances",
           .name = "browseInstances",
           .about = "List the instances of a service or node with their health, page by page.",
           .needs = api::kServiceRead.Rows(api::Resource::kNode),
           .handler = &ListInstances,
           .reads = api::Reads::kBlocking,
           .parameters = {"service", "node", "id", "q", "status", "tag", "filter", "sort", "limit",
                          "cursor", kFoldSidecars},
           .records = {{"BrowseInstance", &record::Describe<InstanceItem>}}},
          {.method = "GET",
           .path = "/v1/browse/nodes",
           .name = "browseNodes",
           .about = "List nodes with their health, page by page.",
           .needs = api::kNodeRead.Rows(api::Resource::kService),
           .handler = &ListNodes,
           .reads = api::Reads::kBlocking,
           .parameters = {"q", "status", "name", "node-meta", "sort", "limit", "cursor"},
           .records = {{"BrowseNode", &record::Describe<NodeItem>}}}};
}

}  // namespace konsul::browse
