// /v1/cluster, Konsul's own paths: docs/reference/api/cluster.md.
#include <string>

#include "core/api/endpoint.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/cluster/membership.h"
#include "core/cluster/stats_json.h"
#include "core/record/json_reader.h"

namespace konsul::cluster {
namespace {

using api::Answer;
using api::Call;
using record::JsonWriter;

Answer Status(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const server::Membership members, Members(call.node, true));
  const server::ServerStats stats = call.node.cluster.Stats();
  return api::JsonReply(call.request, [&](JsonWriter& json) { WriteStatus(stats, members, json); });
}

Answer Leader(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const server::Membership members, Members(call.node, true));
  const server::Peer* leader = FindLeader(members);
  if (leader == nullptr) return absl::UnavailableError("No cluster leader");
  return api::JsonReply(call.request, [&](JsonWriter& json) { WriteMember(leader->member, json); });
}

Answer Peers(Call& call) {
  const bool stale = call.read.consistency == server::Consistency::kStale;
  KONSUL_ASSIGN_OR_RETURN(const server::Membership members, Members(call.node, stale));
  return api::JsonReply(call.request, [&](JsonWriter& json) { WriteMembership(members, json); });
}

Answer Stats(Call& call) {
  const server::ServerStats stats = call.node.cluster.Stats();
  return api::JsonReply(call.request, [&](JsonWriter& json) { WriteStats(stats, json); });
}

Answer JoinCluster(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const std::string address,
                          record::ReadText(call.request.body, "address"));
  KONSUL_RETURN_IF_ERROR(Join(call.node, address));
  return api::SuccessReply(call.request);
}

Answer Leave(Call& call) {
  if (call.rest.empty()) {
    return absl::InvalidArgumentError("which server? /v1/cluster/leave/ID, or its name or address");
  }
  KONSUL_RETURN_IF_ERROR(Remove(call.node, call.rest));
  return api::SuccessReply(call.request);
}

Answer Snapshot(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const Index index,
                          call.node.cluster.TakeSnapshot(call.node.SnapshotDeadline()));
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginObject();
    json.Add("Index", index.value);
    json.EndObject();
  });
}

}  // namespace

api::Endpoints ClusterEndpoints() {
  api::Endpoints all = {
      {.method = "GET",
       .path = "/v1/cluster/status",
       .name = "clusterStatus",
       .about = "Read this server's Raft status.",
       .needs = api::kOperatorRead,
       .handler = &Status},
      {.method = "GET",
       .path = "/v1/cluster/leader",
       .name = "clusterLeader",
       .about = "Read the cluster's current leader.",
       .needs = api::kOperatorRead,
       .handler = &Leader},
      {.method = "GET",
       .path = "/v1/cluster/peers",
       .name = "clusterPeers",
       .about = "List servers and their replication progress.",
       .needs = api::kOperatorRead,
       .handler = &Peers,
       .reads = api::Reads::kConsistency},
      {.method = "GET",
       .path = "/v1/cluster/stats",
       .name = "clusterStats",
       .about = "Read this server's statistics.",
       .needs = api::kOperatorRead,
       .handler = &Stats},
      {.method = "POST",
       .path = "/v1/cluster/join",
       .name = "clusterJoin",
       .about = "Join this server to an existing cluster.",
       .needs = api::kOperatorWrite,
       .handler = &JoinCluster},
      {.method = "POST",
       .path = "/v1/cluster/leave/{server}",
       .name = "clusterLeave",
       .about = "Remove a server from the cluster and retire its ID.",
       .needs = api::kOperatorWrite,
       .handler = &Leave},
      {.method = "POST",
       .path = "/v1/cluster/snapshot",
       .name = "clusterSnapshot",
       .about = "Take a Raft snapshot on this server and compact its log.",
       .needs = api::kOperatorWrite,
       .handler = &Snapshot},
  };
  const size_t own = all.size();
  for (size_t i = 0; i < own; ++i) {
    // A request that makes no sense now is told apart from a failure.
    all[i].conflict_status = 409;
    if (all[i].method == "POST") all.push_back(api::AsPut(all[i]));
  }
  return all;
}

}  // namespace konsul::cluster
