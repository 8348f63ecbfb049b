// Changes of who gossips with whom, and of the keys for that: docs/reference/api/agent.md,
// docs/reference/api/operator.md.
#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/api/endpoint.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/cluster/membership.h"
#include "core/gossip/pool.h"
#include "core/record/json_reader.h"
#include "core/server/node_uuid.h"

namespace konsul::cluster {
namespace {

using api::Answer;
using api::Call;
using gossip::KeyRequest;
using record::JsonWriter;

constexpr uint16_t kGossipPort = 8301;

absl::StatusOr<gossip::Pool*> PoolOf(const api::Node& node) {
  if (node.pool != nullptr) return node.pool;
  return absl::FailedPreconditionError("this node does not gossip: its ports.serf_lan is -1");
}

// ---- Members.

// A server that is in no cluster yet joins that of the servers it has found.
absl::Status JoinClusterOf(const gossip::Gossip& gossip, api::Node& node) {
  if (!node.options.server || node.cluster.Stats().cluster != ClusterId()) return absl::OkStatus();
  std::vector<std::string> servers;
  gossip.ForEachMember([&](const gossip::Member& member) {
    const gossip::Profile& profile = *member.profile;
    const auto port = profile.tags.find("port");
    if (profile.role != gossip::kServerRole || profile.id == gossip.self().id ||
        !gossip::IsUp(member.state) || port == profile.tags.end()) {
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

Answer JoinPool(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(gossip::Pool* const pool, PoolOf(call.node));
  if (!call.request.Query("wan").value_or("").empty()) {
    return absl::FailedPreconditionError("there is one datacenter only, and no pool of several");
  }
  KONSUL_ASSIGN_OR_RETURN(const env::Endpoint address,
                          env::Endpoint::Parse(call.rest, kGossipPort));
  KONSUL_RETURN_IF_ERROR(pool->Join({address}).status());
  KONSUL_RETURN_IF_ERROR(JoinClusterOf(pool->gossip(), call.node));
  return http::Response();
}

// A server gives up its vote first, so that the others do not count on it any more.
Answer LeavePool(Call& call) {
  KONSUL_RETURN_IF_ERROR(Leave(call.node, false, call.node.AdminDeadline()));
  if (call.node.pool != nullptr) KONSUL_RETURN_IF_ERROR(call.node.pool->Leave());
  call.node.stop();
  return http::Response();
}

Answer ForceLeave(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(gossip::Pool* const pool, PoolOf(call.node));
  const std::optional<gossip::Member> member = pool->gossip().Find(call.rest);
  if (!member) {
    return absl::FailedPreconditionError(
        absl::StrCat("agent: No node found with name '", absl::Utf8SafeCEscape(call.rest), "'"));
  }
  KONSUL_RETURN_IF_ERROR(pool->ForceLeave(call.rest, call.request.Query("prune").has_value()));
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

// ---- Keys.

// FailedPrecondition names the members that stand in the way, and why.
absl::StatusOr<std::vector<gossip::KeyAnswer>> ChangeKeys(const api::Node& node,
                                                          const KeyRequest& request) {
  KONSUL_ASSIGN_OR_RETURN(gossip::Pool* const pool, PoolOf(node));
  std::vector<gossip::KeyAnswer> answers = pool->ChangeKeys(request);
  std::vector<std::string> reasons;
  for (const gossip::KeyAnswer& answer : answers) {
    if (answer.status.ok()) continue;
    reasons.push_back(absl::StrCat(answer.member, ": ", answer.status.message()));
  }
  if (reasons.empty()) return answers;
  return absl::FailedPreconditionError(absl::StrJoin(reasons, "; "));
}

void WriteCounts(absl::string_view key, const std::map<std::string, uint64_t>& counts,
                 JsonWriter& json) {
  json.Key(key);
  json.BeginObject();
  for (const auto& [each, count] : counts) json.Add(each, count);
  json.EndObject();
}

Answer ListKeys(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const auto answers, ChangeKeys(call.node, {}));
  std::map<std::string, uint64_t> keys, in_use;
  for (const gossip::KeyAnswer& answer : answers) {
    for (const std::string& key : answer.keys) ++keys[absl::Base64Escape(key)];
    if (!answer.keys.empty()) ++in_use[absl::Base64Escape(answer.keys.front())];
  }
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginArray();
    json.BeginObject();
    json.Add("WAN", false);
    json.Add("Datacenter", call.node.options.datacenter);
    json.Add("Segment", "");
    WriteCounts("PrimaryKeys", in_use, json);
    WriteCounts("Keys", keys, json);
    json.Add("NumNodes", static_cast<uint64_t>(answers.size()));
    json.EndObject();
    json.EndArray();
  });
}

template <KeyRequest::Kind kKind>
Answer ChangeKey(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const std::string text, record::ReadText(call.request.body, "Key"));
  KONSUL_ASSIGN_OR_RETURN(std::string key, gossip::ParseKey(text));
  KONSUL_RETURN_IF_ERROR(ChangeKeys(call.node, {kKind, std::move(key)}).status());
  return http::Response();
}

}  // namespace

api::Endpoints PoolEndpoints() {
  const std::vector<absl::string_view> ignored = {"relay-factor", "local-only"};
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
       .parameters = {"prune"}},
      {.method = "GET",
       .path = "/v1/operator/keyring",
       .name = "keyringList",
       .about = "List gossip encryption keys and how many members have each.",
       .needs = api::kKeyringRead,
       .handler = &ListKeys,
       .parameters = ignored},
      {.method = "POST",
       .path = "/v1/operator/keyring",
       .name = "keyringInstall",
       .about = "Install a gossip encryption key on all members.",
       .needs = api::kKeyringWrite,
       .handler = &ChangeKey<KeyRequest::Kind::kInstall>,
       .parameters = ignored},
      {.method = "PUT",
       .path = "/v1/operator/keyring",
       .name = "keyringUse",
       .about = "Change the primary gossip encryption key on all members.",
       .needs = api::kKeyringWrite,
       .handler = &ChangeKey<KeyRequest::Kind::kUse>,
       .parameters = ignored},
      {.method = "DELETE",
       .path = "/v1/operator/keyring",
       .name = "keyringRemove",
       .about = "Remove an unused gossip encryption key.",
       .needs = api::kKeyringWrite,
       .handler = &ChangeKey<KeyRequest::Kind::kRemove>,
       .parameters = ignored},
  };
}

}  // namespace konsul::cluster
