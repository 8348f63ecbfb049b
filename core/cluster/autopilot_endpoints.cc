// /v1/operator/autopilot: docs/reference/api/operator.md.
#include <algorithm>
#include <string>
#include <vector>

#include "absl/time/time.h"
#include "core/api/endpoint.h"
#include "core/api/execute.h"
#include "core/api/parameters.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/cluster/health.h"
#include "core/cluster/membership.h"
#include "core/record/json.h"
#include "core/record/json_reader.h"
#include "core/record/text.h"
#include "core/server/autopilot.h"
#include "core/server/node_uuid.h"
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

absl::string_view Status(const server::Peer& peer) {
  return peer.leader ? "leader" : peer.voter ? "voter" : peer.leaving ? "non-voter" : "staging";
}

Answer GetState(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const ClusterHealth health, Health(call.node));
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    std::string leader;
    std::vector<std::string> voters;
    json.BeginObject();
    json.Add("Healthy", health.healthy);
    json.Add("FailureTolerance", health.failure_tolerance);
    json.Add("OptimisticFailureTolerance", health.failure_tolerance);
    json.Key("Servers");
    json.BeginObject();
    for (const ServerHealth& server : health.servers) {
      if (server.peer.leader) leader = ShownId(call.node, server.peer.member);
      if (server.peer.voter) voters.push_back(ShownId(call.node, server.peer.member));
      json.Key(ShownId(call.node, server.peer.member));
      json.BeginObject();
      WriteBeginning(call.node, server, "NodeStatus", json);
      WriteEnd(server, health.term, json);
      json.Add("ReadReplica", false);
      json.Add("Status", Status(server.peer));
      json.Add("NodeType", "voter");
      json.EndObject();
    }
    json.EndObject();
    json.Add("Leader", leader);
    json.Key("Voters");
    json.BeginArray();
    for (const std::string& voter : voters) json.String(voter);
    json.EndArray();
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
