// /v1/coordinate: where members are in the network, as gossip finds out
// (https://developer.hashicorp.com/consul/api-docs/coordinate).
#include <cmath>
#include <set>
#include <string>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "core/api/endpoint.h"
#include "core/api/execute.h"
#include "core/api/reply.h"
#include "core/api/segments.h"
#include "core/base/status.h"
#include "core/catalog/coordinates.h"
#include "core/catalog/reader.h"
#include "core/cluster/agent.h"
#include "core/gossip/pool.h"
#include "core/record/json_reader.h"
#include "core/state/keys.h"
#include "core/state/rows.h"

namespace konsul::cluster {
namespace {

using api::Answer;
using api::Call;
using record::JsonWriter;

void Write(const std::string& node, const gossip::Coordinate& coordinate, JsonWriter& json) {
  json.BeginObject();
  json.Add("Node", node);
  json.Add("Segment", "");
  json.Key("Coord");
  json.BeginObject();
  json.Key("Vec");
  json.BeginArray();
  for (const double each : coordinate.vec) json.Decimal(each);
  json.EndArray();
  json.Add("Error", coordinate.error);
  json.Add("Adjustment", coordinate.adjustment);
  json.Add("Height", coordinate.height);
  json.EndObject();
  json.EndObject();
}

// Of one node, or with an empty name of all.
Answer List(Call& call, absl::string_view name) {
  const auto query = [](const state::ReadTxn& txn, state::WatchSet& watches) {
    watches.Prefix(state::Table::kNodes, "");
    watches.Prefix(state::Table::kCoordinates, "");
    return catalog::LastCoordinateChange(txn);
  };
  KONSUL_ASSIGN_OR_RETURN(const auto tables, api::Freeze(call, query));
  std::set<std::string> nodes;
  if (!name.empty()) {
    nodes.emplace(name);
  } else {
    KONSUL_RETURN_IF_ERROR(
        state::ScanRows<catalog::StoredCoordinate>(*tables, "", [&](const auto& row) {
          nodes.insert(row.node);
          return true;
        }));
    if (call.node.pool != nullptr) {
      gossip::ScanMembers(
          call.node.env.scheduler, call.node.pool->gossip(),
          [&](const gossip::Member& member) { nodes.insert(member.profile->name); });
    }
  }
  // Gossip is one pool, so all coordinates are those of the default segment.
  if (!call.request.Query("segment").value_or("").empty()) nodes.clear();
  bool found = false;
  http::Response response = api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginArray();
    for (const std::string& node : nodes) {
      if (!tables->Work(api::LongReads::kRowBytes).ok()) break;
      if (!call.caller.Sees(api::Resource::kNode, node)) continue;
      if (api::IsRestricted(call.caller) &&
          !catalog::FindNode(*tables, node).value_or(std::nullopt))
        continue;
      const auto coordinate = catalog::CoordinateOf(*tables, call.node.pool, node);
      if (coordinate) Write(node, *coordinate, json);
      found = found || coordinate;
    }
    json.EndArray();
  });
  KONSUL_RETURN_IF_ERROR(tables->status());
  if (!found && !name.empty()) return http::Response::Text(404, "");
  return response;
}

Answer ListNodes(Call& call) { return List(call, ""); }
Answer ShowNode(Call& call) {
  return call.rest.empty() ? http::Response::Text(404, "") : List(call, call.rest);
}

Answer Update(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, record::ParseJson(call.request.body));
  record::JsonReader reader(body);
  std::string node;
  reader.Read("Node", node);
  const boost::json::value* written = reader.Object("Coord");
  KONSUL_RETURN_IF_ERROR(reader.status());
  const auto* vec = written == nullptr ? nullptr : record::JsonReader(*written).List("Vec");
  gossip::Coordinate coordinate{.height = 0, .error = 0};
  if (vec == nullptr || vec->size() != coordinate.vec.size()) {
    return absl::FailedPreconditionError("incompatible coordinate: Coord.Vec must have 8 numbers");
  }
  const auto number = [](const boost::json::value& value) {
    return value.is_number() ? value.to_number<double>() : std::nan("");
  };
  absl::c_transform(*vec, coordinate.vec.begin(), number);
  for (const auto& [key, value] : written->get_object()) {
    const std::string name = absl::AsciiStrToLower(std::string(key));
    if (name == "height") coordinate.height = number(value);
    if (name == "adjustment") coordinate.adjustment = number(value);
    if (name == "error") coordinate.error = number(value);
  }
  KONSUL_RETURN_IF_ERROR(call.caller.Require(api::Resource::kNode, node, api::Access::kWrite));
  KONSUL_RETURN_IF_ERROR(
      api::ExecuteAsServer(call.node, catalog::StoredCoordinate::Of(node, coordinate)).status());
  return http::Response();
}

Answer ListDatacenters(Call& call) {
  const std::string& own = call.node.options.datacenter;
  const gossip::Gossip* wan = FederatedPool(call.node);
  const gossip::Gossip* pool =
      wan != nullptr || call.node.pool == nullptr ? wan : &call.node.pool->gossip();
  std::map<std::string, std::map<std::string, gossip::Coordinate>> all = {{own, {}}};
  if (pool != nullptr) {
    pool->ForEachServer([&](const gossip::Member& member) {
      const gossip::Profile& server = *member.profile;
      if (wan != nullptr && member.state == gossip::State::kLeft) return;
      auto& servers = all[wan == nullptr ? own : server.datacenter];
      if (const auto coordinate = pool->CoordinateOf(server.name))
        servers[wan == nullptr ? server.name : server.name.substr(0, server.name.rfind('.'))] =
            *coordinate;
    });
  }
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginArray();
    for (const auto& [datacenter, servers] : all) {
      json.BeginObject();
      json.Add("Datacenter", datacenter);
      json.Add("AreaID", "wan");
      json.Key("Coordinates");
      json.BeginArray();
      for (const auto& [name, coordinate] : servers) Write(name, coordinate, json);
      json.EndArray();
      json.EndObject();
    }
    json.EndArray();
  });
}

}  // namespace

api::Endpoints CoordinateEndpoints() {
  return {
      {.method = "GET",
       .path = "/v1/coordinate/datacenters",
       .name = "coordinateDatacenters",
       .about = "List the servers' network coordinates by datacenter.",
       .needs = api::kAnyone,
       .handler = &ListDatacenters},
      {.method = "PUT",
       .path = "/v1/coordinate/update",
       .name = "coordinateUpdate",
       .about = "Store the network coordinate of a node.",
       .needs = api::kNodeWrite,
       .handler = &Update},
      {.method = "GET",
       .path = "/v1/coordinate/nodes",
       .name = "coordinateNodes",
       .about = "List the nodes' network coordinates.",
       .needs = api::kNodeRead.Rows(),
       .handler = &ListNodes,
       .reads = api::Reads::kBlocking,
       .parameters = {"segment"}},
      {.method = "GET",
       .path = "/v1/coordinate/node/{node}",
       .name = "coordinateNode",
       .about = "Read a node's network coordinate.",
       .needs = api::kNodeRead.OnPath(),
       .handler = &ShowNode,
       .reads = api::Reads::kBlocking,
       .parameters = {"segment"}},
  };
}

}  // namespace konsul::cluster
