// /v1/operator/raft and /v1/status: docs/reference/api/operator.md, docs/reference/api/status.md.
#include "core/api/endpoint.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/cluster/membership.h"
#include "core/server/node_uuid.h"

namespace konsul::cluster {
namespace {

using api::Answer;
using api::Call;
using record::JsonWriter;

// In Consul the third version is the one in which servers have ids apart from their addresses.
constexpr absl::string_view kProtocolVersion = "3";

Index LastIndexOf(const server::Peer& peer, const server::Membership& members) {
  if (peer.leader) return members.last_index;
  return peer.progress.has_value() ? peer.progress->match : Index();
}

Answer RaftConfiguration(Call& call) {
  const bool stale = call.read.consistency == server::Consistency::kStale;
  KONSUL_ASSIGN_OR_RETURN(const server::Membership members, Members(call.node, stale));
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginObject();
    json.Key("Servers");
    json.BeginArray();
    for (const server::Peer& peer : members.peers) {
      json.BeginObject();
      json.Add("ID", ShownId(call.node, peer.member));
      json.Add("Node", peer.member.name);
      json.Add("Address", peer.member.address);
      json.Add("Leader", peer.leader);
      json.Add("ProtocolVersion", kProtocolVersion);
      json.Add("Voter", peer.voter);
      json.Add("LastIndex", LastIndexOf(peer, members).value);
      json.EndObject();
    }
    json.EndArray();
    json.Add("Index", members.configuration_index.value);
    json.EndObject();
  });
}

Answer TransferLeader(Call& call) {
  KONSUL_RETURN_IF_ERROR(TransferLeadership(call.node, call.request.Query("id")));
  return api::SuccessReply(call.request);
}

Answer RemovePeer(Call& call) {
  const auto id = call.request.Query("id");
  const auto address = call.request.Query("address");
  if (!id && !address) {
    return absl::InvalidArgumentError(
        "Must specify either ?id with the server's ID or ?address with IP:port of peer to remove");
  }
  if (id && address) {
    return absl::InvalidArgumentError("Must specify only one of ?id or ?address");
  }
  KONSUL_RETURN_IF_ERROR(id ? RemoveById(call.node, *id) : RemoveByAddress(call.node, *address));
  return http::Response();
}

Answer StatusLeader(Call& call) {
  return api::JsonReply(
      call.request, [&](JsonWriter& json) { json.String(call.node.consensus.LeaderAddress()); });
}

Answer StatusPeers(Call& call) {
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginArray();
    for (const std::string& peer : call.node.consensus.PeerAddresses()) json.String(peer);
    json.EndArray();
  });
}

}  // namespace

api::Endpoints OperatorEndpoints() {
  const api::Endpoint transfer = {.method = "POST",
                                  .path = "/v1/operator/raft/transfer-leader",
                                  .name = "raftTransferLeader",
                                  .about = "Transfer Raft leadership to another server.",
                                  .needs = api::kOperatorWrite,
                                  .handler = &TransferLeader,
                                  .parameters = {"id"}};
  return {
      {.method = "GET",
       .path = "/v1/operator/raft/configuration",
       .name = "raftConfiguration",
       .about = "Read the Raft configuration.",
       .needs = api::kOperatorRead,
       .handler = &RaftConfiguration,
       .reads = api::Reads::kConsistency},
      transfer,
      api::AsPut(transfer),
      {.method = "DELETE",
       .path = "/v1/operator/raft/peer",
       .name = "raftRemovePeer",
       .about = "Remove a server from the Raft configuration.",
       .needs = api::kOperatorWrite,
       .handler = &RemovePeer,
       .parameters = {"id", "address"}},
      {.method = "GET",
       .path = "/v1/status/leader",
       .name = "statusLeader",
       .about = "Read the leader's RPC address.",
       .needs = api::kAnyone,
       .handler = &StatusLeader},
      {.method = "GET",
       .path = "/v1/status/peers",
       .name = "statusPeers",
       .about = "List the servers' RPC addresses.",
       .needs = api::kAnyone,
       .handler = &StatusPeers},
  };
}

}  // namespace konsul::cluster
