// Services under /v1/catalog: which there are, and where
// (https://developer.hashicorp.com/consul/api-docs/catalog).
#include <optional>
#include <string>
#include <utility>

#include "core/api/endpoint.h"
#include "core/api/filtering.h"
#include "core/api/list.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/base/uuid.h"
#include "core/catalog/access.h"
#include "core/catalog/answers.h"
#include "core/catalog/instances.h"
#include "core/catalog/reader.h"
#include "core/catalog/service_names.h"
#include "core/state/keys.h"
#include "core/state/rows.h"

namespace konsul::catalog {
namespace {

using api::Answer;
using api::Call;
using state::Table;

Answer ListService(Call& call) {
  if (call.rest.empty()) return absl::InvalidArgumentError("Missing service name");
  KONSUL_ASSIGN_OR_RETURN(const WriteInstance write, CatalogWriter(call.request));
  const auto query = [&](const state::ReadTxn& txn, state::WatchSet& watches) {
    return WatchService(txn, watches, call.rest);
  };
  return ReplyWithInstances(call, query, write);
}

// A node, which may be called by its ID, with its services: under their ids, or in a list.
Answer ServicesOfNode(Call& call, bool by_id) {
  if (call.rest.empty()) return absl::InvalidArgumentError("Missing node name");
  KONSUL_ASSIGN_OR_RETURN(const auto filter, api::RecordFilter::Make<Service>(call.request));
  const bool is_id = CheckUuid(call.rest).ok();
  std::optional<Node> node;
  const auto query = [&](const state::ReadTxn& txn,
                         state::WatchSet& watches) -> absl::StatusOr<Index> {
    const std::string prefix = is_id ? "" : state::NodePrefix(call.rest);
    if (!is_id) watches.Key(Table::kNodes, state::NodeKey(call.rest));
    KONSUL_ASSIGN_OR_RETURN(const Index index,
                            WatchTables(txn, watches, {Table::kServices, Table::kNodes}, prefix));
    KONSUL_ASSIGN_OR_RETURN(node, FindNode(txn, call.rest));
    if (node || !is_id) return index;
    KONSUL_ASSIGN_OR_RETURN(node, FindNodeById(txn, call.rest));
    return index;
  };
  KONSUL_ASSIGN_OR_RETURN(auto tables, api::Freeze(call, query));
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

absl::StatusOr<WriteInstance> CatalogWriter(const http::Request& request) {
  KONSUL_ASSIGN_OR_RETURN(const Wanted wanted, Wanted::Read(request));
  KONSUL_ASSIGN_OR_RETURN(const auto filter, api::RecordFilter::Make<ServiceNode>(request));
  return [=](const api::FrozenTables& tables, const Node& node, const Service& service,
             record::JsonWriter& json) -> absl::Status {
    if (!wanted.Has(node, service)) return absl::OkStatus();
    const ServiceNode joined = Join(node, service);
    KONSUL_ASSIGN_OR_RETURN(const bool kept, filter.Keeps(tables, joined));
    if (kept) record::WriteJson(joined, json);
    return absl::OkStatus();
  };
}

api::Endpoints ServiceEndpoints() {
  return {
      {.method = "GET",
       .path = "/v1/catalog/services",
       .name = "catalogServices",
       .about = "List service names and their tags.",
       .needs = api::kServiceRead.Rows(),
       .handler = &ListServices,
       .reads = api::Reads::kBlocking,
       .parameters = {"filter", "node-meta", "peer"}},
      {.method = "GET",
       .path = "/v1/catalog/service/{service}",
       .name = "catalogService",
       .about = "List a service's instances with their nodes.",
       .needs = api::kServiceRead.RowsOnPath(api::Resource::kNode),
       .handler = &ListService,
       .reads = api::Reads::kBlocking,
       .parameters = {"tag", "near", "filter", "node-meta", "peer"},
       .records = {{"ServiceNode", &record::Describe<ServiceNode>}},
       .uses = api::Uses::kService},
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
       .parameters = {"filter", "peer"},
       .records = {{"Service", &record::Describe<Service>}}},
  };
}

}  // namespace konsul::catalog
