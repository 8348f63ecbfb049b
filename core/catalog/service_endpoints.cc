// Services under /v1/catalog: which there are, and where
// (https://developer.hashicorp.com/consul/api-docs/catalog).
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/api/endpoint.h"
#include "core/api/filtering.h"
#include "core/api/list.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/base/uuid.h"
#include "core/catalog/access.h"
#include "core/catalog/answers.h"
#include "core/catalog/instances.h"
#include "core/catalog/near.h"
#include "core/catalog/reader.h"
#include "core/catalog/secondary_index.h"
#include "core/record/codec_impl.h"
#include "core/state/keys.h"
#include "core/state/rows.h"

namespace konsul::catalog {
namespace {

using api::Answer;
using api::Call;
using state::Table;

// Of one service in the list of all, for they are gathered to be sorted: one service whose
// instances all have tags of their own shall not take the memory, nor the list from others.
constexpr size_t kShownTagBytes = 1 << 20;

// All that the list of services needs of an instance when every one is to be in it.
struct Tagged {
  std::string name;
  std::vector<std::string> tags;

  static constexpr Table kTable = Service::kTable;
  static constexpr auto Fields() {  // where Service has them
    return record::List(record::Hidden(&Tagged::name, 2), record::Hidden(&Tagged::tags, 3));
  }
};

// "web": ["v1", "v2"], of these three texts.
void WriteTags(const std::vector<std::string>& texts, record::JsonWriter& json) {
  json.Key(texts.front());
  json.BeginArray();
  for (size_t i = 1; i < texts.size(); ++i) json.String(texts[i]);
  json.EndArray();
}

// Each service with the tags of all its instances. Only those are looked at that have changed since
// the last time, unless the request says which instances it means.
Answer ListServices(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const auto filter, api::RecordFilter::Make<ServiceNode>(call.request));
  const record::Texts meta = api::ParseNodeMeta(call.request);
  const bool needs_nodes = !meta.empty() || filter.work() > 0;
  std::vector<Table> read = {Table::kServices};
  if (needs_nodes) read.push_back(Table::kNodes);
  const auto query = [&](const state::ReadTxn& txn, state::WatchSet& watches) {
    return WatchTables(txn, watches, read);
  };
  std::optional<SecondaryIndex::Keys> keys;
  KONSUL_ASSIGN_OR_RETURN(auto tables, FreezeAndFind(call, By::kServiceAddress,
                                                     filter.Equal("ServiceAddress"), keys, query));
  // Of the instances that may have the address for which the filter asks, if it asks for one.
  std::map<std::string, SecondaryIndex::Keys, std::less<>> keys_of;  // by ServiceNameKey
  for (const std::string& key : keys.value_or(SecondaryIndex::Keys())) {
    KONSUL_ASSIGN_OR_RETURN(const auto service, state::FindRow<Tagged>(*tables, key));
    if (service) keys_of[state::ServiceNameKey(service->name)].push_back(key);
  }
  std::optional<SecondaryIndex::Keys> names;
  if (keys) names.emplace();
  for (const auto& [name, its_keys] : keys_of) names->push_back(name);
  api::RowMemory& memory = call.node.services;
  const auto identity = call.caller.identity;
  const auto write = [=, &memory](const api::FrozenTables& tables, absl::string_view name,
                                  absl::string_view index,
                                  record::JsonWriter& json) -> absl::Status {
    if (const auto* known = needs_nodes ? nullptr : memory.Find(name, index)) {
      WriteTags(*known, json);
      return absl::OkStatus();
    }
    std::set<std::string> tags;
    size_t bytes = 0;
    std::string title;
    const auto add = [&](const auto& service) {
      title = service.name;
      for (const std::string& tag : service.tags) {
        if (bytes < kShownTagBytes && tags.insert(tag).second) bytes += tag.size();
      }
    };
    const auto add_wanted = [&](const api::FrozenTables&, const Node& node, const Service& service,
                                record::JsonWriter&) -> absl::Status {
      if (!HasMeta(node, meta)) return absl::OkStatus();
      // A filter must not reveal the data of hidden nodes.
      if (identity != nullptr && !identity->authorizer.Reads(api::Resource::kNode, node.name))
        return absl::OkStatus();
      KONSUL_ASSIGN_OR_RETURN(const bool kept, filter.Keeps(tables, Join(node, service)));
      if (kept) add(service);
      return absl::OkStatus();
    };
    const api::Rows instances = InstancesOf(name, add_wanted);
    absl::Status status;
    const auto look = [&](absl::string_view key, absl::string_view value) {
      if (needs_nodes) {
        status = instances.write(tables, key, value, json);
        return status.ok();
      }
      const auto service = state::FindRow<Tagged>(tables, key.substr(instances.prefix.size()));
      status = service.status();
      if (service.ok() && *service) add(**service);
      return status.ok();
    };
    if (const auto known = keys_of.find(name); known != keys_of.end()) {
      for (const std::string& key : known->second) {
        if (!look(absl::StrCat(instances.prefix, key), "")) break;
      }
    } else {
      tables.ScanPrefix(instances.table, instances.prefix, look);
    }
    if (!status.ok() || title.empty()) return status;
    std::vector<std::string> texts = {std::move(title)};
    texts.insert(texts.end(), tags.begin(), tags.end());
    WriteTags(texts, json);
    if (!needs_nodes && tables.status().ok()) memory.Keep(name, index, std::move(texts));
    return absl::OkStatus();
  };
  return api::ListReply(call, std::move(tables),
                        {.table = Table::kServiceChanges,
                         .write = write,
                         .visible = api::VisibleByKey(api::Resource::kService),
                         .begin = [](record::JsonWriter& json) { json.BeginObject(); },
                         .end = [](record::JsonWriter& json) { json.EndObject(); },
                         .keys = std::move(names)});
}

Answer ListInstances(Call& call, bool connected) {
  if (call.rest.empty()) return absl::InvalidArgumentError("Missing service name");
  KONSUL_ASSIGN_OR_RETURN(const Wanted wanted, Wanted::Read(call.request));
  KONSUL_ASSIGN_OR_RETURN(const auto filter, api::RecordFilter::Make<ServiceNode>(call.request));
  const auto write = [=](const api::FrozenTables& tables, const Node& node, const Service& service,
                         record::JsonWriter& json) -> absl::Status {
    if (!wanted.Has(node, service)) return absl::OkStatus();
    const ServiceNode joined = Join(node, service);
    KONSUL_ASSIGN_OR_RETURN(const bool kept, filter.Keeps(tables, joined));
    if (kept) record::WriteJson(joined, json);
    return absl::OkStatus();
  };
  const auto query = [&](const state::ReadTxn& txn, state::WatchSet& watches) {
    return connected ? WatchTables(txn, watches, {Table::kServices, Table::kNodes})
                     : WatchService(txn, watches, call.rest);
  };
  std::optional<SecondaryIndex::Keys> keys;
  KONSUL_ASSIGN_OR_RETURN(auto tables, FreezeAndFind(call, By::kConnectedName,
                                                     connected ? call.rest : "", keys, query));
  api::Rows rows =
      connected ? ConnectedTo(call.rest, std::move(keys), write) : InstancesOf(call.rest, write);
  rows.lasting = !connected;
  return api::ListReply(call, std::move(tables), NearestFirst(call, std::move(rows)));
}
Answer ListService(Call& call) { return ListInstances(call, false); }
Answer ListConnected(Call& call) { return ListInstances(call, true); }

// A node, which may be called by its ID, with its services: under their ids, or in a list.
Answer ServicesOfNode(Call& call, bool by_id) {
  if (call.rest.empty()) return absl::InvalidArgumentError("Missing node name");
  KONSUL_ASSIGN_OR_RETURN(const auto filter, api::RecordFilter::Make<Service>(call.request));
  const bool is_id = CheckUuid(call.rest).ok();
  std::optional<SecondaryIndex::Keys> keys;
  std::optional<Node> node;
  const auto query = [&](const state::ReadTxn& txn,
                         state::WatchSet& watches) -> absl::StatusOr<Index> {
    const std::string prefix = is_id ? "" : state::NodePrefix(call.rest);
    if (!is_id) watches.Key(Table::kNodes, state::NodeKey(call.rest));
    KONSUL_ASSIGN_OR_RETURN(const Index index,
                            WatchTables(txn, watches, {Table::kServices, Table::kNodes}, prefix));
    KONSUL_ASSIGN_OR_RETURN(node, FindNode(txn, call.rest));
    if (node || !is_id) return index;
    if (!keys) {
      KONSUL_ASSIGN_OR_RETURN(node, FindNodeById(txn, call.rest));
      return index;
    }
    for (const std::string& key : *keys) {
      KONSUL_ASSIGN_OR_RETURN(auto found, state::FindRow<Node>(txn, key));
      if (found && absl::EqualsIgnoreCase(found->id, call.rest)) node = std::move(found);
    }
    return index;
  };
  KONSUL_ASSIGN_OR_RETURN(auto tables,
                          FreezeAndFind(call, By::kNodeId, is_id ? call.rest : "", keys, query));
  const auto write = [=](const api::FrozenTables& tables, absl::string_view,
                         absl::string_view value, record::JsonWriter& json) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(const Service service, record::Decode<Service>(value));
    KONSUL_ASSIGN_OR_RETURN(const bool kept, filter.Keeps(tables, service));
    if (!kept) return absl::OkStatus();
    if (by_id) json.Key(service.id);
    record::WriteJson(service, json);
    return absl::OkStatus();
  };
  if (!node || !call.caller.Sees(api::Resource::kNode, node->name)) {
    return api::JsonReply(call.request, [&](record::JsonWriter& json) {
      if (by_id) return json.Null();
      json.BeginObject();
      for (const char* key : {"Node", "Services"}) {
        json.Key(key);
        json.Null();
      }
      json.EndObject();
    });
  }
  const auto begin = [=](record::JsonWriter& json) {
    json.BeginObject();
    json.Key("Node");
    record::WriteJson(*node, json);
    json.Key("Services");
    by_id ? json.BeginObject() : json.BeginArray();
  };
  const auto end = [=](record::JsonWriter& json) {
    by_id ? json.EndObject() : json.EndArray();
    json.EndObject();
  };
  return api::ListReply(call, std::move(tables),
                        {.table = Table::kServices,
                         .prefix = state::NodePrefix(node->name),
                         .write = write,
                         .visible = &IsServiceRowVisible,
                         .begin = begin,
                         .end = end});
}
Answer NodeServicesById(Call& call) { return ServicesOfNode(call, true); }
Answer NodeServicesInList(Call& call) { return ServicesOfNode(call, false); }

}  // namespace

api::Endpoints ServiceEndpoints() {
  return {
      {.method = "GET",
       .path = "/v1/catalog/services",
       .name = "catalogServices",
       .about = "List service names and their tags.",
       .needs = api::kServiceRead.Rows(),
       .handler = &ListServices,
       .reads = api::Reads::kBlocking,
       .parameters = {"filter", "node-meta"}},
      {.method = "GET",
       .path = "/v1/catalog/service/{service}",
       .name = "catalogService",
       .about = "List a service's instances with their nodes.",
       .needs = api::kServiceRead.RowsOnPath(api::Resource::kNode),
       .handler = &ListService,
       .reads = api::Reads::kBlocking,
       .parameters = {"tag", "near", "filter", "node-meta"},
       .records = {{"ServiceNode", &record::Describe<ServiceNode>}}},
      {.method = "GET",
       .path = "/v1/catalog/connect/{service}",
       .name = "catalogConnect",
       .about = "List a service's mesh-capable instances.",
       .needs = api::kServiceRead.RowsOnPath(api::Resource::kNode),
       .handler = &ListConnected,
       .reads = api::Reads::kBlocking,
       .parameters = {"tag", "near", "filter", "node-meta"},
       .records = {{"ServiceNode", &record::Describe<ServiceNode>}}},
      {.method = "GET",
       .path = "/v1/catalog/node/{node}",
       .name = "catalogNode",
       .about = "Read a node and its services, keyed by ID.",
       .needs = api::kNodeRead.RowsOnPath(api::Resource::kService),
       .handler = &NodeServicesById,
       .reads = api::Reads::kBlocking,
       .parameters = {"filter"},
       .records = {{"Service", &record::Describe<Service>}}},
      {.method = "GET",
       .path = "/v1/catalog/node-services/{node}",
       .name = "catalogNodeServices",
       .about = "Read a node and its services as a list.",
       .needs = api::kNodeRead.RowsOnPath(api::Resource::kService),
       .handler = &NodeServicesInList,
       .reads = api::Reads::kBlocking,
       .parameters = {"filter"},
       .records = {{"Service", &record::Describe<Service>}}},
  };
}

}  // namespace konsul::catalog
