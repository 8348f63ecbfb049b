// The lists of /v1/catalog and /v1/health that depend on config entries or on kinds of proxies
// (docs/reference/api/discovery-chain.md#gateways).
#include <algorithm>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/acl/policy/authorizer.h"
#include "core/api/endpoint.h"
#include "core/api/list.h"
#include "core/api/long_reads.h"
#include "core/api/permission.h"
#include "core/api/segments.h"
#include "core/base/ids.h"
#include "core/base/status.h"
#include "core/catalog/answers.h"
#include "core/catalog/instances.h"
#include "core/catalog/near.h"
#include "core/catalog/node.h"
#include "core/catalog/service.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/config/feature.h"
#include "core/mesh/config/gateways.h"
#include "core/mesh/config/instance_watch.h"
#include "core/mesh/config/request.h"
#include "core/mesh/config/service_config.h"
#include "core/mesh/config/store.h"
#include "core/mesh/defaults/merge.h"
#include "core/record/json.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"
#include "core/record/json_writer.h"
#include "core/state/table_store.h"
#include "core/state/watch_index.h"

namespace konsul::mesh {
namespace {

namespace json = boost::json;

constexpr absl::string_view kMerge = "merge-central-config";

catalog::WriteInstance Merging(catalog::WriteInstance write, const std::string& space) {
  return [space, write = std::move(write)](const api::FrozenTables& tables, catalog::Node node,
                                           catalog::Service instance,
                                           record::JsonWriter& out) -> absl::Status {
    json::object service = {
        {"Kind", instance.kind}, {"Service", instance.name}, {"Namespace", space}};
    service["Proxy"] = record::ParseJson(instance.proxy).value_or(json::value());
    if (const central::Subject subject = central::SubjectOf(service); !subject.service.empty()) {
      StoredEntries entries(tables);
      KONSUL_ASSIGN_OR_RETURN(const json::object config, ResolveConfig(entries, subject));
      central::Merge(config, service);
      instance.proxy.assign(json::serialize(record::JsonView(service, "Proxy").Object()));
    }
    return write(tables, std::move(node), std::move(instance), out);
  };
}

// A change wakes the queries of all proxies together, each with its own token. Their list is
// written once for all tokens that may read every service and node, as service identities do, and
// otherwise once for equal rights. `index` covers all tables that the list reads.
api::Answer SharedReply(const api::Call& call, Index index, InstanceList list) {
  api::Call shared{.node = call.node,
                   .request = call.request,
                   .rest = call.rest,
                   .data_index = index,
                   .caller = {.identity = call.caller.identity}};
  if (const policy::Authorizer* rights = call.caller.filter();
      rights != nullptr &&
      rights->DecidePrefix(api::Resource::kService, "", api::Access::kRead).allowed &&
      rights->DecidePrefix(api::Resource::kNode, "", api::Access::kRead).allowed) {
    shared.caller.identity = nullptr;
  }
  list.rows.lasting = true;
  api::Answer answer = api::ListReply(shared, std::move(list.tables), std::move(list.rows));
  call.caller.filtered |= shared.caller.filtered;
  return answer;
}

// `kind`: the config entries that `list` reads; empty for all.
api::Answer Respond(api::Call& call, decltype(&ListConnected) list, absl::string_view kind,
                    bool health) {
  if (call.rest.empty()) return absl::InvalidArgumentError("Missing service name");
  KONSUL_ASSIGN_OR_RETURN(catalog::WriteInstance write, health
                                                            ? catalog::HealthWriter(call.request)
                                                            : catalog::CatalogWriter(call.request));
  if (call.request.HasQuery(kMerge)) {
    write = Merging(std::move(write), call.node.name_space);
    kind = "";
  }
  InstanceWatch watch(call, health, kind);
  const auto query = [&](const state::ReadTxn& txn, state::WatchSet& watches,
                         const InstanceWatch::Keys& keys) {
    // The candidates for /v1/health/ingress are not its gateways.
    return watch.Evaluate(txn, watches, list == &ListIngress ? InstanceWatch::Keys() : keys);
  };
  KONSUL_ASSIGN_OR_RETURN(InstanceList found,
                          list(call, std::string(call.rest), query, std::move(write)));
  call.meta->index = std::max(call.meta->index, watch.index());
  found.rows = catalog::NearestFirst(call, std::move(found.rows));
  if (call.read.blocking != nullptr && !api::IsRestricted(call.caller)) {
    return SharedReply(call, watch.index(), std::move(found));
  }
  return api::ListReply(call, std::move(found.tables), std::move(found.rows));
}

api::Answer CatalogConnect(api::Call& call) {
  return Respond(call, &ListConnected, kTerminatingGateway, false);
}

api::Answer HealthConnect(api::Call& call) {
  return Respond(call, &ListConnected, kTerminatingGateway, true);
}

api::Answer HealthIngress(api::Call& call) {
  KONSUL_RETURN_IF_ERROR(CheckTenancy(call.request));
  return Respond(call, &ListIngress, "", true);
}

api::Answer HealthKind(api::Call& call) {
  if (call.rest != catalog::kConnectProxy && call.rest != "mesh-gateway" &&
      call.rest != kIngressGateway && call.rest != kTerminatingGateway &&
      call.rest != kApiGateway) {
    return absl::InvalidArgumentError(
        "The service kind must be connect-proxy, mesh-gateway, api-gateway, ingress-gateway or "
        "terminating-gateway");
  }
  return Respond(call, &ListKind, call.rest, true);
}

}  // namespace

api::Endpoints InstanceEndpoints() {
  const api::Schema instance = {"Instance", &record::Describe<catalog::Instance>};
  const std::vector<absl::string_view> health = {"passing", "tag",       "near",
                                                 "filter",  "node-meta", kMerge};
  std::vector<absl::string_view> imported = health;
  imported.emplace_back("peer");
  const api::Permission of_service = api::kServiceRead.RowsOnPath(api::Resource::kNode);
  return {
      {.method = "GET",
       .path = "/v1/catalog/connect/{service}",
       .name = "catalogConnect",
       .about = "List a service's mesh-capable instances.",
       .needs = of_service,
       .handler = &CatalogConnect,
       .reads = api::Reads::kBlocking,
       .parameters = {"tag", "near", "filter", "node-meta", kMerge, "peer"},
       .records = {{"ServiceNode", &record::Describe<catalog::ServiceNode>}},
       .tenancy = api::Tenancy::kScoped,
       .uses = api::Uses::kService},
      {.method = "GET",
       .path = "/v1/health/connect/{service}",
       .name = "healthConnect",
       .about = "List a service's mesh-capable instances with their health checks.",
       .needs = of_service,
       .handler = &HealthConnect,
       .reads = api::Reads::kBlocking,
       .parameters = imported,
       .records = {instance},
       .tenancy = api::Tenancy::kScoped,
       .uses = api::Uses::kService},
      {.method = "GET",
       .path = "/v1/health/ingress/{service}",
       .name = "healthIngress",
       .about = "List the ingress gateways that expose a service, with their health checks.",
       .needs = of_service,
       .handler = &HealthIngress,
       .reads = api::Reads::kBlocking,
       .parameters = health,
       .records = {instance},
       .tenancy = api::Tenancy::kScoped,
       .uses = api::Uses::kService},
      {.method = "GET",
       .path = "/v1/health/kind/{kind}",
       .name = "healthKind",
       .about = "List all proxies or gateways of one kind with their health checks.",
       .needs = api::kServiceRead.Rows(api::Resource::kNode),
       .handler = &HealthKind,
       .reads = api::Reads::kBlocking,
       .parameters = imported,
       .records = {instance},
       .tenancy = api::Tenancy::kScoped},
  };
}

}  // namespace konsul::mesh
