// Changes of who gossips with whom: docs/reference/api/agent.md.
#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/api/endpoint.h"
#include "core/api/federation.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/cluster/agent.h"
#include "core/cluster/membership.h"
#include "core/gossip/pool.h"
#include "core/record/json_reader.h"
#include "core/server/node_uuid.h"

namespace konsul::cluster {
namespace {

using api::Answer;
using api::Call;

constexpr uint16_t kGossipPort = 8301, kWanPort = 8302;

absl::StatusOr<gossip::Pool*> PoolOf(const api::Node& node) {
  if (node.pool != nullptr) return node.pool;
  return absl::FailedPreconditionError("this node does not gossip: its ports.serf_lan is -1");
}

absl::StatusOr<gossip::Pool*> WanPoolOf(const api::Node& node) {
  if (!node.options.server)
    return absl::FailedPreconditionError("Must be a server to join WAN cluster");
  if (node.datacenters == nullptr)
    return absl::FailedPreconditionError("this server has no WAN pool: its ports.serf_wan is -1");
  for (const Instant end = node.env.After(2s); node.datacenters->pool() == nullptr;) {
    if (node.env.clock.Now() >= end)
      return absl::FailedPreconditionError(
          "this server belongs to no cluster yet: bootstrap its datacenter first");
    KONSUL_RETURN_IF_ERROR(node.env.Sleep(20ms));
  }
  return node.datacenters->pool();
}

// ---- Members.

// A server that is in no cluster yet joins that of the servers it has found.
absl::Status JoinClusterOf(const gossip::Gossip& gossip, api::Node& node) {
  if (!node.options.server || node.cluster.Stats().cluster != ClusterId()) return absl::OkStatus();
  std::vector<std::string> servers;
  gossip.ForEachServer([&](const gossip::Member& member) {
    const gossip::Profile& profile = *member.profile;
    const auto port = profile.tags.find("port");
    if (profile.id == gossip.self().id || !gossip::IsUp(member.state) ||
        port == profile.tags.end()) {
      return;
    }
    servers.push_back(absl::StrCat(profile.address.host, ":", port->second));
  });
  absl::Status status;
  for (const std::string& server : servers) {
    status = Join(node, server);
    if (status.ok() || absl::IsCancelled(status)) break;
  }
  return status;
}

// Gossip has no certificates, so a wrong CA shows only with the first connection.
absl::Status CheckTrust(api::Node& node, const gossip::Gossip& gossip,
                        const env::Endpoint& joined) {
  std::string datacenter;
  gossip.ForEachMember([&](const gossip::Member& member) {
    if (member.profile->address == joined) datacenter = member.profile->datacenter;
  });
  const absl::Status status = node.datacenters
                                  ->Ask(datacenter, http::Request::Make("GET", "/v1/status/leader"),
                                        1024, node.ReadDeadline())
                                  .status();
  const auto says = [&](absl::string_view word) {
    return absl::StrContains(status.message(), word);
  };
  if (!says("TLS") && !says("certificate") && !says("join secret")) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat("datacenter ", datacenter,
                   " gossips with this one, but no requests pass: ", status.message()));
}

Answer JoinPool(Call& call) {
  const bool wan = !call.request.Query("wan").value_or("").empty();
  KONSUL_ASSIGN_OR_RETURN(gossip::Pool* const pool, wan ? WanPoolOf(call.node) : PoolOf(call.node));
  KONSUL_ASSIGN_OR_RETURN(const env::Endpoint address,
                          env::Endpoint::Parse(call.rest, wan ? kWanPort : kGossipPort));
  KONSUL_RETURN_IF_ERROR(pool->Join({address}).status());
  KONSUL_RETURN_IF_ERROR(wan ? CheckTrust(call.node, pool->gossip(), address)
                             : JoinClusterOf(pool->gossip(), call.node));
  return http::Response();
}

// A server gives up its vote first, so that the others do not count on it any more.
Answer LeavePool(Call& call) {
  // Once it has left, it could not answer what other datacenters send.
  api::Datacenters* wan = FederatedPool(call.node) == nullptr ? nullptr : call.node.datacenters;
  if (wan != nullptr) wan->set_serving(false);
  const absl::Status left = Leave(call.node, false, call.node.AdminDeadline());
  if (wan != nullptr && !left.ok()) wan->set_serving(true);
  KONSUL_RETURN_IF_ERROR(left);
  if (wan != nullptr) KONSUL_RETURN_IF_ERROR(wan->pool()->Leave());
  if (call.node.pool != nullptr) KONSUL_RETURN_IF_ERROR(call.node.pool->Leave());
  call.node.stop();
  return http::Response();
}

Answer ForceLeave(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(gossip::Pool * pool, PoolOf(call.node));
  gossip::Pool* const all =
      call.node.datacenters == nullptr ? nullptr : call.node.datacenters->pool();
  const bool wan =
      call.request.HasQuery("wan") || (all != nullptr && !pool->gossip().Find(call.rest));
  if (wan) {
    KONSUL_ASSIGN_OR_RETURN(pool, WanPoolOf(call.node));
  }
  const std::optional<gossip::Member> member = pool->gossip().Find(call.rest);
  if (!member) {
    return absl::FailedPreconditionError(
        absl::StrCat("agent: No node found with name '", absl::Utf8SafeCEscape(call.rest), "'"));
  }
  KONSUL_RETURN_IF_ERROR(pool->ForceLeave(call.rest, call.request.Query("prune").has_value()));
  if (wan) return http::Response();
  if (all != nullptr) {
    all->ForceLeave(absl::StrCat(call.rest, ".", call.node.options.datacenter),
                    call.request.HasQuery("prune"))
        .IgnoreError();
  }
  // A server that is gone for good votes no more. One that is there objects.
  const std::optional<NodeId> id = server::ParseNodeId(member->profile->id);
  const bool is_server = id && member->profile->role == gossip::kServerRole;
  if (gossip::IsUp(member->state) || !is_server) return http::Response();
  KONSUL_ASSIGN_OR_RETURN(const server::Membership servers, Members(call.node, true));
  const bool votes = std::any_of(servers.peers.begin(), servers.peers.end(),
                                 [&](const server::Peer& peer) { return peer.member.id == *id; });
  if (votes) {
    KONSUL_RETURN_IF_ERROR(call.node.cluster.RemoveServer(*id, call.node.AdminDeadline()));
  }
  return http::Response();
}

}  // namespace

api::Endpoints PoolEndpoints() {
  return {
      {.method = "PUT",
       .path = "/v1/agent/join/{address}",
       .name = "agentJoin",
       .about = "Join a gossip pool through a member's address.",
       .needs = api::kAgentWrite,
       .handler = &JoinPool,
       .parameters = {"wan"},
       .own = true},
      {.method = "PUT",
       .path = "/v1/agent/leave",
       .name = "agentLeave",
       .about = "Gracefully leave the cluster and shut down the agent.",
       .needs = api::kAgentWrite,
       .handler = &LeavePool,
       .own = true},
      {.method = "PUT",
       .path = "/v1/agent/force-leave/{node}",
       .name = "agentForceLeave",
       .about = "Mark a failed member as left.",
       .needs = api::kOperatorWrite,
       .handler = &ForceLeave,
       .parameters = {"prune", "wan"}},
  };
}

}  // namespace konsul::cluster
