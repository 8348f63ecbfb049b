// /v1/health: whether nodes and services are well
// (https://developer.hashicorp.com/consul/api-docs/health).
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/api/endpoint.h"
#include "core/api/filtering.h"
#include "core/api/list.h"
#include "core/base/status.h"
#include "core/catalog/access.h"
#include "core/catalog/instances.h"
#include "core/catalog/near.h"
#include "core/catalog/node.h"
#include "core/catalog/reader.h"
#include "core/catalog/scans.h"
#include "core/catalog/subscription.h"
#include "core/client/protocol.h"
#include "core/state/keys.h"
#include "core/state/meta.h"

namespace konsul::catalog {
namespace {

using api::Answer;
using api::Call;
using state::Table;

// Every check has a copy of its instance's tags. Suspends.
absl::Status FreeInSteps(const api::FrozenTables& tables, std::vector<Check>& checks) {
  while (!checks.empty()) {
    KONSUL_RETURN_IF_ERROR(tables.Work(sizeof(std::string) * checks.back().service_tags.size()));
    checks.pop_back();
  }
  return absl::OkStatus();
}

Answer HealthOfService(Call& call) {
  if (call.rest.empty()) return absl::InvalidArgumentError("Missing service name");
  KONSUL_ASSIGN_OR_RETURN(const WriteInstance write, HealthWriter(call.request));
  bool subscribes = false;
  const auto query = [&](const state::ReadTxn& txn, state::WatchSet& watches) {
    subscribes = Subscribes(call, call.rest);
    return WatchHealth(txn, watches, call.rest);
  };
  if (!subscription::IsRequested(call.request)) return ReplyWithInstances(call, query, write);
  KONSUL_ASSIGN_OR_RETURN(auto tables, api::Freeze(call, query));
  api::Rows rows = InstancesOf(call.rest, write);
  rows.lasting = true;
  if (subscribes) return HealthSubscriptionReply(call, std::move(tables), std::move(rows));
  return api::ListReply(call, std::move(tables), NearestFirst(call, std::move(rows)));
}

// Those of its instances alone, not of their nodes.
Answer ChecksOfService(Call& call) {
  if (call.rest.empty()) return absl::InvalidArgumentError("Missing service name");
  KONSUL_ASSIGN_OR_RETURN(const auto filter, api::RecordFilter::Make<Check>(call.request));
  const record::Texts meta = api::ParseNodeMeta(call.request);
  const auto write = [=](const api::FrozenTables& tables, const Node& node, const Service& service,
                         record::JsonWriter& json) -> absl::Status {
    if (!HasMeta(node, meta)) return absl::OkStatus();
    return ScanChecks(tables, node.name, service.id, [&](const Check& check) -> absl::Status {
      KONSUL_ASSIGN_OR_RETURN(const bool kept, filter.Keeps(tables, check));
      const size_t before = json.size();
      if (kept) record::WriteJson(check, json);
      return tables.Work(json.size() - before);
    });
  };
  const auto query = [&](const state::ReadTxn& txn, state::WatchSet& watches) {
    return WatchHealth(txn, watches, call.rest);
  };
  return ReplyWithInstances(call, query, write);
}

// Those whose keys begin with `prefix`, in this state or any, of nodes that have the pairs.
Answer ListChecksOf(Call& call, const std::string& prefix, const std::string& status,
                    const record::Texts& meta) {
  KONSUL_ASSIGN_OR_RETURN(const auto filter, api::RecordFilter::Make<Check>(call.request));
  const auto write = [=](const api::FrozenTables& tables, absl::string_view,
                         absl::string_view value, record::JsonWriter& json) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(const Check check, record::Decode<Check>(value));
    if (!status.empty() && check.status != status) return absl::OkStatus();
    if (!meta.empty()) {
      KONSUL_ASSIGN_OR_RETURN(const auto node, FindNode(tables, check.node));
      if (!node || !HasMeta(*node, meta)) return absl::OkStatus();
    }
    KONSUL_ASSIGN_OR_RETURN(const bool kept, filter.Keeps(tables, check));
    if (kept) record::WriteJson(check, json);
    return absl::OkStatus();
  };
  std::vector<Table> read = {Table::kChecks};
  if (!meta.empty()) read.push_back(Table::kNodes);
  const auto query = [&](const state::ReadTxn& txn, state::WatchSet& watches) {
    return WatchTables(txn, watches, read, prefix);
  };
  api::Rows rows = {
      .table = Table::kChecks, .prefix = prefix, .write = write, .visible = &IsCheckRowVisible};
  const bool few = prefix.empty() && (IsSelective(call) || (!status.empty() && status != kPassing));
  KONSUL_ASSIGN_OR_RETURN(auto tables,
                          few ? FreezeAndSelect(call, query, rows) : api::Freeze(call, query));
  return api::ListReply(call, std::move(tables), NearestFirst(call, std::move(rows)));
}

Answer ChecksOfNode(Call& call) {
  if (call.rest.empty()) return absl::InvalidArgumentError("Missing node name");
  return ListChecksOf(call, state::NodePrefix(call.rest), "", {});
}

Answer ChecksInState(Call& call) {
  if (call.rest.empty()) return absl::InvalidArgumentError("Missing check state");
  return ListChecksOf(call, "", call.rest == "any" ? "" : std::string(call.rest),
                      api::ParseNodeMeta(call.request));
}

}  // namespace

absl::StatusOr<WriteInstance> HealthWriter(const http::Request& request) {
  KONSUL_ASSIGN_OR_RETURN(const Wanted wanted, Wanted::Read(request));
  KONSUL_ASSIGN_OR_RETURN(const auto filter, api::RecordFilter::Make<Instance>(request));
  return [=](const api::FrozenTables& tables, Node node, Service service,
             record::JsonWriter& json) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(auto instance,
                            wanted.Pick(tables, std::move(node), std::move(service)));
    if (!instance) return absl::OkStatus();
    KONSUL_ASSIGN_OR_RETURN(const bool kept, filter.Keeps(tables, *instance));
    if (kept) KONSUL_RETURN_IF_ERROR(api::WritePaced(tables, *instance, json));
    return FreeInSteps(tables, instance->checks);
  };
}

api::Endpoints HealthEndpoints() {
  const api::Schema check = {"Check", &record::Describe<Check>};
  return {
      {.method = "GET",
       .path = "/v1/health/service/{service}",
       .name = "healthService",
       .about = "List a service's instances with their nodes and health checks.",
       .needs = api::kServiceRead.RowsOnPath(api::Resource::kNode),
       .handler = &HealthOfService,
       .reads = api::Reads::kBlocking,
       .parameters = {"passing", "tag", "near", "filter", "node-meta", "peer"},
       .records = {{"Instance", &record::Describe<Instance>}},
       .uses = api::Uses::kService},
      {.method = "GET",
       .path = "/v1/health/checks/{service}",
       .name = "healthChecks",
       .about = "List a service's health checks.",
       .needs = api::kServiceRead.RowsOnPath(api::Resource::kNode),
       .handler = &ChecksOfService,
       .reads = api::Reads::kBlocking,
       .parameters = {"near", "filter", "node-meta"},
       .records = {check},
       .uses = api::Uses::kService},
      {.method = "GET",
       .path = "/v1/health/node/{node}",
       .name = "healthNode",
       .about = "List the health checks of a node and its services.",
       .needs = api::kNodeRead.RowsOnPath(api::Resource::kService),
       .handler = &ChecksOfNode,
       .reads = api::Reads::kBlocking,
       .parameters = {"filter"},
       .records = {check}},
      {.method = "GET",
       .path = "/v1/health/state/{state}",
       .name = "healthState",
       .about = "List health checks by state.",
       .needs = api::kNodeRead.Rows(api::Resource::kService),
       .handler = &ChecksInState,
       .reads = api::Reads::kBlocking,
       .parameters = {"near", "filter", "node-meta"},
       .records = {check}},
  };
}

}  // namespace konsul::catalog
