#include "core/cluster/agent.h"

#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "core/api/federation.h"
#include "core/base/status.h"
#include "core/catalog/alive.h"
#include "core/catalog/registrar.h"
#include "core/catalog/server_id.h"
#include "core/env/network.h"
#include "core/gossip/pool.h"
#include "core/record/json_impl.h"
#include "core/server/node_uuid.h"

namespace konsul::cluster {
namespace {

// Those that all members have.
record::Texts TagsOf(const std::string& datacenter, const std::string& id, bool server) {
  record::Texts tags = {
      {"acls", "0"},   {"dc", datacenter}, {"id", id},       {"role", server ? "consul" : "node"},
      {"segment", ""}, {"vsn", "2"},       {"vsn_max", "3"}, {"vsn_min", "2"}};
  if (server) tags["raft_vsn"] = "3";
  return tags;
}

int64_t StatusOf(gossip::State state) {
  switch (state) {
    case gossip::State::kFailed:
      return AgentMember::kFailed;
    case gossip::State::kLeft:
      return AgentMember::kLeft;
    default:
      return AgentMember::kAlive;
  }
}

}  // namespace

AgentMember ShowMember(const gossip::Gossip& gossip, const gossip::Member& member) {
  const gossip::Profile& profile = *member.profile;
  AgentMember shown;
  shown.name = profile.name;
  shown.host = profile.address.host;
  shown.port = profile.address.port;
  shown.id = catalog::VisibleId(profile);
  shown.status = StatusOf(member.state);
  // Its process runs as long as it is asked.
  if (shown.status == AgentMember::kLeft && profile.id == gossip.self().id) {
    shown.status = AgentMember::kLeaving;
  }
  shown.tags = TagsOf(absl::AsciiStrToLower(profile.datacenter), shown.id,
                      profile.role == gossip::kServerRole);
  if (profile.tags.contains(catalog::kSegmentTag)) shown.tags.erase(catalog::kSegmentTag);
  shown.tags.insert(profile.tags.begin(), profile.tags.end());
  return shown;
}

const gossip::Gossip* FederatedPool(const api::Node& node) {
  const gossip::Pool* pool = node.datacenters == nullptr ? nullptr : node.datacenters->pool();
  if (pool == nullptr) return nullptr;
  bool federated = false;
  pool->gossip().ForEachMember([&](const gossip::Member& member) {
    federated = federated || member.profile->datacenter != node.options.datacenter;
  });
  return federated ? &pool->gossip() : nullptr;
}

absl::StatusOr<std::vector<AgentMember>> WanMembers(api::Node& node) {
  const gossip::Gossip* pool = FederatedPool(node);
  const gossip::Gossip* source =
      pool != nullptr || node.pool == nullptr ? pool : &node.pool->gossip();
  std::vector<AgentMember> members;
  if (source == nullptr) {
    KONSUL_ASSIGN_OR_RETURN(members, RaftMembers(node));
  } else {
    source->ForEachServer(
        [&](const gossip::Member& each) { members.push_back(ShowMember(*source, each)); });
  }
  std::erase_if(members, [](AgentMember& member) { return member.tags["role"] != "consul"; });
  for (AgentMember& member : members) {
    if (pool == nullptr) absl::StrAppend(&member.name, ".", node.options.datacenter);
    const auto wan = member.tags.extract("wan_join");
    if (const auto address = env::Endpoint::Parse(wan.empty() ? "" : wan.mapped()); address.ok()) {
      member.host = address->host;
      member.port = address->port;
    }
    // Behind a gateway, the address is the gateway's.
    member.host.erase(0, member.host.rfind('@') + 1);
  }
  return members;
}

absl::StatusOr<std::vector<AgentMember>> RaftMembers(api::Node& node) {
  constexpr Duration kSilenceMax = catalog::Registrar::kSilenceMax;
  KONSUL_ASSIGN_OR_RETURN(const server::Membership members,
                          node.cluster.Members(true, node.AdminDeadline()));
  const server::ServerStats stats = node.cluster.Stats();
  std::vector<AgentMember> out;
  for (const server::Peer& peer : members.peers) {
    AgentMember member{.name = peer.member.name, .id = server::NodeUuid(peer.member.id)};
    if (const auto address = env::Endpoint::Parse(peer.member.address); address.ok()) {
      member.host = address->host;
      if (node.options.server) member.port = address->port;
    }
    // A follower knows of the leader only; of others it has heard nothing bad.
    bool alive = !peer.progress || peer.progress->last_contact < kSilenceMax;
    if (peer.leader && peer.member.id != stats.id) alive = stats.last_contact < kSilenceMax;
    member.status = alive ? AgentMember::kAlive : AgentMember::kFailed;
    member.tags = TagsOf(node.options.datacenter, member.id, node.options.server);
    member.tags["build"] = node.options.version;
    if (node.options.server) member.tags["port"] = absl::StrCat(member.port);
    if (node.options.server && !peer.voter) member.tags["nonvoter"] = "1";
    out.push_back(std::move(member));
  }
  return out;
}

}  // namespace konsul::cluster

namespace konsul::record {

template void WriteJson(const cluster::AgentMember&, JsonWriter&);
template std::vector<Member> Describe<cluster::AgentMember>();

}  // namespace konsul::record
