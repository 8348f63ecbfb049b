// /v1/operator/autopilot: docs/reference/api/operator.md.
#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "absl/time/time.h"
#include "core/api/endpoint.h"
#include "core/api/execute.h"
#include "core/api/parameters.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/cluster/autopilot.h"
#include "core/cluster/health.h"
#include "core/cluster/membership.h"
#include "core/record/json.h"
#include "core/record/json_reader.h"
#include "core/record/text.h"
#include "core/server/autopilot.h"
#include "core/server/node_uuid.h"
#include "core/state/level.h"
#include "core/state/meta.h"

namespace konsul::cluster {
namespace {

using api::Answer;
using api::Call;
using record::JsonWriter;

// Whoever answers the leader is alive; of the others gossip knows best.
absl::string_view Liveness(const api::Node& node, const ServerHealth& server) {
  if (server.reachable) return "alive";
  const auto member = InPool(node, server.peer.member);
  if (!member) return "failed";
  return gossip::IsUp(member->state) ? "alive" : gossip::StateName(member->state);
}

void WriteBeginning(const api::Node& node, const ServerHealth& server,
                    absl::string_view liveness_key, JsonWriter& json) {
  json.Add("ID", ShownId(node, server.peer.member));
  json.Add("Name", server.peer.member.name);
  json.Add("Address", server.peer.member.address);
  json.Add(liveness_key, Liveness(node, server));
  const std::optional<gossip::Member> member = InPool(node, server.peer.member);
  if (!member) return;
  const auto build = member->profile->tags.find("build");
  if (build != member->profile->tags.end()) json.Add("Version", build->second);
  const int64_t since =
      node.env.clock.WallNow().ns - (node.env.clock.Now() - member->since).count();
  json.Add("StableSince",
           absl::FormatTime("%Y-%m-%dT%H:%M:%SZ", absl::FromUnixNanos(since), absl::UTCTimeZone()));
}

void WriteEnd(const ServerHealth& server, Term term, JsonWriter& json) {
  json.Add("LastContact", record::FormatDuration(server.last_contact));
  json.Add("LastTerm", term.value);
  json.Add("LastIndex", server.last_index.value);
  json.Add("Healthy", server.healthy);
}

Answer GetHealth(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const ClusterHealth health, Health(call.node));
  http::Response response = api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginObject();
    json.Add("Healthy", health.healthy);
    json.Add("FailureTolerance", health.failure_tolerance);
    json.Key("Servers");
    json.BeginArray();
    for (const ServerHealth& server : health.servers) {
      json.BeginObject();
      WriteBeginning(call.node, server, "SerfStatus", json);
      json.Add("Leader", server.peer.leader);
      WriteEnd(server, health.term, json);
      json.Add("Voter", server.peer.voter);
      json.EndObject();
    }
    json.EndArray();
    json.EndObject();
  });
  // What monitors of Consul look at.
  if (!health.healthy) response.status = 429;
  return response;
}

void WriteIds(absl::string_view key, const std::vector<std::string>& ids, JsonWriter& json) {
  json.Key(key);
  json.BeginArray();
  for (const std::string& id : ids) json.String(id);
  json.EndArray();
}

struct Zone {
  std::vector<std::string> servers, voters;
  size_t healthy = 0;
};

void WriteZones(const std::map<std::string, Zone>& zones, JsonWriter& json) {
  json.Key("RedundancyZones");
  json.BeginObject();
  for (const auto& [name, zone] : zones) {
    json.Key(name);
    json.BeginObject();
    WriteIds("Servers", zone.servers, json);
    WriteIds("Voters", zone.voters, json);
    json.Add("FailureTolerance", std::max<size_t>(zone.healthy, 1) - 1);
    json.EndObject();
  }
  json.EndObject();
}

// `zone` is null for a server without one, and lists the voters before this server.
void WriteRole(const server::Peer& peer, const Zone* zone, JsonWriter& json) {
  const bool stays_out = peer.leaving || peer.read_replica || zone != nullptr;
  absl::string_view type = peer.read_replica ? "read-replica" : "voter";
  if (zone != nullptr) {
    type = !peer.voter ? "zone-standby" : zone->voters.empty() ? "zone-voter" : "zone-extra-voter";
  }
  json.Add("ReadReplica", peer.read_replica);
  json.Add("Status", absl::string_view(peer.leader  ? "leader"
                                       : peer.voter ? "voter"
                                       : stays_out  ? "non-voter"
                                                    : "staging"));
  json.Add("NodeType", type);
}

Answer GetState(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const ClusterHealth health, Health(call.node));
  std::vector<raft::Member> members;
  for (const ServerHealth& server : health.servers) {
    if (!server.peer.read_replica) members.push_back(server.peer.member);
  }
  const server::VotingRules rules =
      VotingRulesOf(*call.node.store.Read(), call.node.options.autopilot, members);
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    std::string leader;
    std::vector<std::string> voters, replicas;
    std::map<std::string, Zone> zones;
    size_t standbys = 0;
    json.BeginObject();
    json.Add("Healthy", health.healthy);
    json.Add("FailureTolerance", health.failure_tolerance);
    json.Key("Servers");
    json.BeginObject();
    for (const ServerHealth& server : health.servers) {
      const std::string id = ShownId(call.node, server.peer.member);
      const auto name = rules.zones.find(server.peer.member.id);
      Zone* const zone = name == rules.zones.end() ? nullptr : &zones[name->second];
      if (server.peer.leader) leader = id;
      if (server.peer.voter) voters.push_back(id);
      if (server.peer.read_replica) replicas.push_back(id);
      json.Key(id);
      json.BeginObject();
      WriteBeginning(call.node, server, "NodeStatus", json);
      WriteEnd(server, health.term, json);
      WriteRole(server.peer, zone, json);
      if (zone != nullptr) {
        json.Add("RedundancyZone", name->second);
        zone->servers.push_back(id);
        if (server.peer.voter) zone->voters.push_back(id);
        zone->healthy += server.healthy ? 1 : 0;
        standbys += server.healthy && !server.peer.voter ? 1 : 0;
      }
      json.EndObject();
    }
    json.EndObject();
    json.Add("OptimisticFailureTolerance", health.failure_tolerance + standbys);
    json.Add("Leader", leader);
    WriteIds("Voters", voters, json);
    if (!replicas.empty()) WriteIds("ReadReplicas", replicas, json);
    if (!zones.empty()) WriteZones(zones, json);
    json.EndObject();
  });
}

Answer GetConfiguration(Call& call) {
  server::AutopilotConfig configuration;
  KONSUL_RETURN_IF_ERROR(
      api::Read(call, [&](const state::ReadTxn& txn, state::WatchSet&) -> absl::StatusOr<Index> {
        KONSUL_ASSIGN_OR_RETURN(configuration,
                                server::FindAutopilot(txn, call.node.options.autopilot));
        return std::max(Index(configuration.modify_index), state::kNeverChanged);
      }));
  return api::RecordReply(call.request, configuration);
}

// What the body does not name is as it is by default.
Answer SetConfiguration(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value value, record::ParseJson(call.request.body));
  server::ConfigureAutopilot wanted;
  KONSUL_RETURN_IF_ERROR(record::ReadJson(value, record::Others::kRefused, wanted.config));
  KONSUL_RETURN_IF_ERROR(wanted.config.Validate());
  if (!wanted.config.redundancy_zone_tag.empty()) {
    KONSUL_RETURN_IF_ERROR(api::RequireLevel(call.node, state::kLevelZones));
  }
  KONSUL_ASSIGN_OR_RETURN(wanted.cas, api::ParseNumber(call.request, "cas"));
  KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome, api::ExecuteAsServer(call.node, wanted));
  return api::BoolReply(call.request, outcome.success);
}

}  // namespace

api::Endpoints AutopilotEndpoints() {
  const api::Schema configuration = {"AutopilotConfiguration",
                                     &record::Describe<server::AutopilotConfig>};
  return {
      {.method = "GET",
       .path = "/v1/operator/autopilot/configuration",
       .name = "autopilotConfiguration",
       .about = "Read the Autopilot configuration.",
       .needs = api::kOperatorRead,
       .handler = &GetConfiguration,
       .reads = api::Reads::kConsistency,
       .records = {configuration}},
      {.method = "PUT",
       .path = "/v1/operator/autopilot/configuration",
       .name = "autopilotConfigure",
       .about = "Update the Autopilot configuration.",
       .needs = api::kOperatorWrite,
       .handler = &SetConfiguration,
       .parameters = {"cas"},
       .records = {configuration}},
      {.method = "GET",
       .path = "/v1/operator/autopilot/health",
       .name = "autopilotHealth",
       .about = "Read server health as seen by the leader.",
       .needs = api::kOperatorRead,
       .handler = &GetHealth},
      {.method = "GET",
       .path = "/v1/operator/autopilot/state",
       .name = "autopilotState",
       .about = "Read the Autopilot state, with server health keyed by ID.",
       .needs = api::kOperatorRead,
       .handler = &GetState},
  };
}

}  // namespace konsul::cluster
