// /v1/operator/usage: how much the catalog holds
// (https://developer.hashicorp.com/consul/api-docs/operator/usage).
#include <cstdint>
#include <map>
#include <string>

#include "core/api/endpoint.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/catalog/alive.h"
#include "core/catalog/instances.h"
#include "core/record/codec.h"
#include "core/state/table_store.h"

namespace konsul::catalog {
namespace {

using api::Answer;
using api::Call;
using state::Table;

constexpr char kNative[] = "connect-native";

Answer Usage(Call& call) {
  const auto query = [](const state::ReadTxn& txn, state::WatchSet& watches) {
    return WatchTables(txn, watches, {Table::kServices, Table::kNodes});
  };
  KONSUL_ASSIGN_OR_RETURN(const auto tables, api::Freeze(call, query));
  uint64_t instances = 0, others = 0;
  std::map<std::string, uint64_t> mesh = {
      {"api-gateway", 0},     {kNative, 0},        {std::string(kConnectProxy), 0},
      {"ingress-gateway", 0}, {"mesh-gateway", 0}, {"terminating-gateway", 0}};
  absl::Status status;
  tables->Scan(Table::kServices, "", [&](absl::string_view, absl::string_view bytes) {
    const absl::StatusOr<Service> service = record::Decode<Service>(bytes);
    status = service.status();
    if (!service.ok()) return false;
    ++instances;
    if (const auto kind = mesh.find(service->kind); kind != mesh.end()) ++kind->second;
    if (service->connect.Has("Native")) ++mesh[kNative];
    if (!service->kind.empty() || service->name == kServersService) ++others;
    return true;
  });
  KONSUL_RETURN_IF_ERROR(status);
  KONSUL_RETURN_IF_ERROR(tables->status());
  return api::JsonReply(call.request, [&](record::JsonWriter& json) {
    json.BeginObject();
    json.Add("Index", call.meta->index.value);
    json.Add("KnownLeader", call.meta->known_leader);
    json.Key("Usage");
    json.BeginObject();
    json.Key(call.node.options.datacenter);
    json.BeginObject();
    json.Add("Nodes", call.node.store.CountRows(Table::kNodes));
    json.Add("Services", call.node.store.CountRows(Table::kServiceChanges));
    json.Add("ServiceInstances", instances);
    json.Key("ConnectServiceInstances");
    json.BeginObject();
    for (const auto& [kind, count] : mesh) json.Add(kind, count);
    json.EndObject();
    // Neither proxies nor servers.
    json.Add("BillableServiceInstances", instances - others);
    json.EndObject();
    json.EndObject();
    json.EndObject();
  });
}

}  // namespace

api::Endpoints UsageEndpoints() {
  return {{.method = "GET",
           .path = "/v1/operator/usage",
           .name = "operatorUsage",
           .about = "Count nodes, services and service instances.",
           .needs = api::kOperatorRead,
           .handler = &Usage,
           .reads = api::Reads::kBlocking}};
}

}  // namespace konsul::catalog
