#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/api/endpoint.h"
#include "core/api/execute.h"
#include "core/api/federation.h"
#include "core/api/filtering.h"
#include "core/api/list.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/base/uuid.h"
#include "core/catalog/access.h"
#include "core/catalog/instances.h"
#include "core/catalog/large_node.h"
#include "core/catalog/listed_checks.h"
#include "core/catalog/near.h"
#include "core/catalog/node.h"
#include "core/catalog/scans.h"
#include "core/catalog/secondary_index.h"
#include "core/record/json_reader.h"

namespace konsul::catalog {
namespace {

using api::Answer;
using api::Call;
using record::JsonReader;
using record::Others;

// `null` is as good as {}.
absl::StatusOr<boost::json::value> ParseObject(absl::string_view body) {
  KONSUL_ASSIGN_OR_RETURN(boost::json::value value, record::ParseJson(body));
  if (value.is_null()) value.emplace_object();
  return value;
}

absl::Status CheckDatacenter(const api::Node& node, absl::string_view name) {
  if (name.empty() || absl::EqualsIgnoreCase(name, node.options.datacenter))
    return absl::OkStatus();
  return absl::FailedPreconditionError("No path to datacenter");
}

// Adds what the member `key` says.
template <typename Row>
absl::Status ReadRow(absl::string_view key, const boost::json::value& value,
                     std::vector<Row>& rows) {
  return record::Within(key, record::ReadJson(value, Others::kRefused, rows.emplace_back()));
}

absl::StatusOr<Register> ReadRegister(absl::string_view body) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value value, ParseObject(body));
  Register reg;
  KONSUL_RETURN_IF_ERROR(record::ReadJson(value, Others::kAllowed, reg.node));
  reg.node.create_index = reg.node.modify_index = 0;
  reg.node.meta.clear();  // it has another name here
  JsonReader reader(value);
  reader.Known({"ID", "Node", "Address", "TaggedAddresses", "NodeMeta", "Datacenter", "Service",
                "Check", "Checks", "SkipNodeUpdate", "Locality", "PeerName", "Namespace",
                "Partition", "WriteRequest", "Token"});
  std::string peer;
  reader.Read("PeerName", peer);
  if (!peer.empty())
    return absl::InvalidArgumentError("PeerName: what a peering imports is read-only");
  reader.Read("NodeMeta", reg.node.meta);
  reader.Read("SkipNodeUpdate", reg.skip_node);
  if (const auto* checks = reader.List("Checks")) {
    KONSUL_RETURN_IF_ERROR(CheckListed(checks->size()));
    for (const boost::json::value& check : *checks) {
      const std::string key = absl::StrCat("Checks[", reg.checks.size(), "]");
      KONSUL_RETURN_IF_ERROR(ReadRow(key, check, reg.checks));
    }
  }
  if (const auto* check = reader.Object("Check")) {
    KONSUL_RETURN_IF_ERROR(ReadRow("Check", *check, reg.checks));
  }
  if (const auto* service = reader.Object("Service")) {
    KONSUL_RETURN_IF_ERROR(ReadRow("Service", *service, reg.services));
  }
  KONSUL_RETURN_IF_ERROR(reader.status());
  return reg;
}

Answer RegisterNode(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(Register reg, ReadRegister(call.request.body));
  KONSUL_RETURN_IF_ERROR(CheckDatacenter(call.node, reg.node.datacenter));
  if (reg.node.name.empty()) return absl::FailedPreconditionError("Must provide node");
  if (reg.node.address.empty() && !reg.skip_node) {
    return absl::FailedPreconditionError("Must provide address if SkipNodeUpdate is not set");
  }
  if (!reg.node.id.empty()) {
    const absl::Status valid = CheckUuid(reg.node.id);
    if (!valid.ok()) {
      return absl::FailedPreconditionError(absl::StrCat("Bad node ID: ", valid.message()));
    }
  }
  reg.node.datacenter = call.node.options.datacenter;
  for (Service& service : reg.services) {
    if (service.name.empty()) return absl::FailedPreconditionError(kNoServiceName);
    service.node = reg.node.name;
    service.create_index = service.modify_index = 0;
    KONSUL_RETURN_IF_ERROR(Complete(service));
    if (!service.ports.empty()) KONSUL_RETURN_IF_ERROR(api::RequireLevel(call.node, kLevelPorts));
  }
  for (Check& check : reg.checks) {
    if (check.node.empty()) check.node = reg.node.name;
    KONSUL_RETURN_IF_ERROR(Complete(check));
  }
  reg.asked = Duration(call.node.env.clock.WallNow().ns);
  KONSUL_RETURN_IF_ERROR(api::Execute(call, reg).status());
  return api::BoolReply(call.request, true);
}

Answer DeregisterNode(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value value, ParseObject(call.request.body));
  Deregister dereg;
  std::string datacenter;
  JsonReader reader(value);
  reader.Read("Node", dereg.node);
  reader.Read("Datacenter", datacenter);
  reader.Read("ServiceID", dereg.service);
  reader.Read("CheckID", dereg.check);
  const bool is_of_node = dereg.service.empty() && dereg.check.empty();
  // A misspelt ServiceID or CheckID must not remove the whole node. Its own fields are harmless.
  if (is_of_node) {
    reader.Known({"Node", "Address", "Datacenter", "ServiceID", "CheckID", "PeerName", "Namespace",
                  "Partition", "WriteRequest", "Token", "ID", "TaggedAddresses", "NodeMeta", "Meta",
                  "Locality", "SkipNodeUpdate", "CreateIndex", "ModifyIndex"});
  }
  std::string peer;
  reader.Read("PeerName", peer);
  if (!peer.empty())
    return absl::InvalidArgumentError("PeerName: what a peering imports is read-only");
  KONSUL_RETURN_IF_ERROR(reader.status());
  KONSUL_RETURN_IF_ERROR(CheckDatacenter(call.node, datacenter));
  if (dereg.node.empty()) return absl::FailedPreconditionError("Must provide node");
  if (call.caller.is_checked()) KONSUL_RETURN_IF_ERROR(Authorize(call.caller, call.node, dereg));
  if (is_of_node) KONSUL_RETURN_IF_ERROR(ShrinkNode(call.node.root, dereg.node));
  dereg.asked = Duration(call.node.env.clock.WallNow().ns);
  KONSUL_RETURN_IF_ERROR(api::ExecuteAsServer(call.node, dereg).status());
  return api::BoolReply(call.request, true);
}

Answer ListNodes(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const auto filter, api::RecordFilter::Make<Node>(call.request));
  const record::Texts meta = api::ParseNodeMeta(call.request);
  const auto shown = [=](const Node& node) { return HasMeta(node, meta) && filter.Keeps(node); };
  const auto query = [](const state::ReadTxn& txn, state::WatchSet& watches) {
    return WatchTables(txn, watches, {Node::kTable});
  };
  api::Rows rows =
      api::AllRows<Node>(api::VisibleByKey(api::Resource::kNode), shown, filter.work());
  const std::string address = filter.Equal("Address");
  KONSUL_ASSIGN_OR_RETURN(auto tables,
                          address.empty() && IsSelective(call)
                              ? FreezeAndSelect(call, query, rows)
                              : FreezeAndFind(call, By::kNodeAddress, address, rows.keys, query));
  // Whether the index has a hidden node at this address must not show in the header.
  if (!address.empty()) call.caller.filtered |= !ReadsAll(call.caller, api::Resource::kNode);
  return api::ListReply(call, std::move(tables), NearestFirst(call, std::move(rows)));
}

Answer ListDatacenters(Call& call) {
  return api::JsonReply(call.request, [&](record::JsonWriter& json) {
    json.BeginArray();
    json.String(call.node.options.datacenter);
    if (call.node.datacenters != nullptr) {
      for (const std::string& name : call.node.datacenters->Others()) json.String(name);
    }
    json.EndArray();
  });
}

}  // namespace

api::Endpoints MakeEndpoints() {
  return {
      {.method = "PUT",
       .path = "/v1/catalog/register",
       .name = "catalogRegister",
       .about = "Register or update a node, service or checks in the catalog.",
       .needs = api::kNodeWrite,
       .handler = &RegisterNode},
      {.method = "PUT",
       .path = "/v1/catalog/deregister",
       .name = "catalogDeregister",
       .about = "Deregister a node, service or check and invalidate its sessions.",
       .needs = api::kNodeWrite,
       .handler = &DeregisterNode},
      {.method = "GET",
       .path = "/v1/catalog/nodes",
       .name = "catalogNodes",
       .about = "List nodes, sorted by name.",
       .needs = api::kNodeRead.Rows(),
       .handler = &ListNodes,
       .reads = api::Reads::kBlocking,
       .parameters = {"near", "filter", "node-meta"},
       .records = {{"Node", &record::Describe<Node>}}},
      {.method = "GET",
       .path = "/v1/catalog/datacenters",
       .name = "catalogDatacenters",
       .about = "List datacenters.",
       .needs = api::kAnyone,
       .handler = &ListDatacenters,
       .tenancy = api::Tenancy::kGlobal},
  };
}

}  // namespace konsul::catalog
