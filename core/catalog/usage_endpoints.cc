// /v1/operator/usage: how much the catalog holds
// (https://developer.hashicorp.com/consul/api-docs/operator/usage).
#include <array>
#include <cstdint>
#include <string>

#include "absl/algorithm/container.h"
#include "core/api/endpoint.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/catalog/alive.h"
#include "core/catalog/instances.h"
#include "core/catalog/scans.h"
#include "core/record/codec.h"
#include "core/state/table_store.h"

namespace konsul::catalog {
namespace {

using api::Answer;
using api::Call;
using state::Table;

constexpr absl::string_view kNative = "connect-native";
constexpr std::array<absl::string_view, 7> kKinds = {
    "api-gateway",     kNative,        kConnectProxy,        "inference-gateway",
    "ingress-gateway", "mesh-gateway", "terminating-gateway"};
constexpr char kInstances[] = "instances", kBillable[] = "billable";

absl::StatusOr<Match> Classify(const api::FrozenTables&, absl::string_view,
                               absl::string_view bytes) {
  KONSUL_ASSIGN_OR_RETURN(const Service service, record::Decode<Service>(bytes));
  Match match = {.verdict = Match::Verdict::kMatched, .texts = {kInstances}};
  if (absl::c_linear_search(kKinds, service.kind)) match.texts.push_back(service.kind);
  if (service.connect.Has("Native")) match.texts.emplace_back(kNative);
  // Neither proxies nor servers.
  if (service.kind.empty() && service.name != kServersService) match.texts.emplace_back(kBillable);
  return match;
}

Answer Usage(Call& call) {
  const auto query = [](const state::ReadTxn& txn, state::WatchSet& watches) {
    return WatchTables(txn, watches, {Table::kServices, Table::kNodes});
  };
  const Scan scan = {.name = "usage",
                     .kind = Scan::Kind::kTotal,
                     .table = Table::kServices,
                     .classify = &Classify};
  KONSUL_ASSIGN_OR_RETURN(const ScanCache::Snapshot snapshot, FreezeAndScan(call, query, scan));
  const auto count = [total = snapshot.result->Find("")](absl::string_view text) -> uint64_t {
    return total != nullptr && total->counts.contains(text) ? total->counts.find(text)->second : 0;
  };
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
    json.Add("ServiceInstances", count(kInstances));
    json.Key("ConnectServiceInstances");
    json.BeginObject();
    for (const absl::string_view kind : kKinds) json.Add(kind, count(kind));
    json.EndObject();
    json.Add("BillableServiceInstances", count(kBillable));
    json.EndObject();
    json.EndObject();
    json.EndObject();
  });
}

}  // namespace

api::Endpoints UsageEndpoints() {
  return api::With(api::Tenancy::kGlobal, {{.method = "GET",
                                            .path = "/v1/operator/usage",
                                            .name = "operatorUsage",
                                            .about = "Count nodes, services and service instances.",
                                            .needs = api::kOperatorRead,
                                            .handler = &Usage,
                                            .reads = api::Reads::kBlocking}});
}

}  // namespace konsul::catalog
