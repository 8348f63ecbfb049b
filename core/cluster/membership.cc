#include "core/cluster/membership.h"

#include <algorithm>
#include <string>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/catalog/server_id.h"
#include "core/env/network.h"
#include "core/gossip/pool.h"
#include "core/server/node_uuid.h"

namespace konsul::cluster {
namespace {

using server::ParseNodeId;

constexpr uint16_t kServerPort = 8300;

// The member for which `matches` is true, asked of the leader: people who name a server that is
// none have probably mistyped, and are told.
template <typename Matches>
absl::StatusOr<std::optional<NodeId>> Find(api::Node& node, Matches matches) {
  KONSUL_ASSIGN_OR_RETURN(const server::Membership members, Members(node, false));
  for (const server::Peer& peer : members.peers) {
    if (matches(peer.member)) return peer.member.id;
  }
  return std::nullopt;
}

absl::Status NoSuchId(absl::string_view text) {
  return absl::FailedPreconditionError(absl::StrCat("id \"", absl::Utf8SafeCEscape(text),
                                                    "\" was not found in the Raft configuration"));
}

absl::StatusOr<NodeId> MemberWithId(api::Node& node, absl::string_view text) {
  const std::optional<NodeId> id = ParseNodeId(text);
  KONSUL_ASSIGN_OR_RETURN(
      const std::optional<NodeId> member,
      Find(node, [&](const raft::Member& m) { return m.id == id || ShownId(node, m) == text; }));
  if (member.has_value()) return *member;
  return NoSuchId(text);
}

}  // namespace

absl::StatusOr<server::Membership> Members(api::Node& node, bool stale) {
  return node.cluster.Members(stale, node.ReadDeadline());
}

const server::Peer* FindLeader(const server::Membership& members) {
  const auto it = std::find_if(members.peers.begin(), members.peers.end(),
                               [](const server::Peer& peer) { return peer.leader; });
  return it == members.peers.end() ? nullptr : &*it;
}

std::optional<gossip::Member> InPool(const api::Node& node, const raft::Member& server) {
  if (node.pool == nullptr) return std::nullopt;
  std::optional<gossip::Member> member = node.pool->gossip().Find(server.name);
  if (member && member->profile->id != server::NodeUuid(server.id)) member.reset();
  return member;
}

std::string ShownId(const api::Node& node, const raft::Member& server) {
  return catalog::VisibleId(node.pool, server).value_or(server::NodeUuid(server.id));
}

absl::Status RemoveById(api::Node& node, absl::string_view id) {
  std::optional<NodeId> member = ParseNodeId(id);
  if (!member) {
    KONSUL_ASSIGN_OR_RETURN(member, MemberWithId(node, id));
  }
  // Not looked up before: a removal whose answer got lost may be asked for again.
  const absl::Status status = member.has_value()
                                  ? node.cluster.RemoveServer(*member, node.AdminDeadline())
                                  : absl::NotFoundError("");
  return absl::IsNotFound(status) ? NoSuchId(id) : status;
}

absl::Status RemoveByAddress(api::Node& node, absl::string_view address) {
  KONSUL_ASSIGN_OR_RETURN(const std::optional<NodeId> member,
                          Find(node, [&](const raft::Member& m) { return m.address == address; }));
  if (!member.has_value()) {
    return absl::FailedPreconditionError(
        absl::StrCat("address \"", absl::Utf8SafeCEscape(address),
                     "\" was not found in the Raft configuration"));
  }
  return node.cluster.RemoveServer(*member, node.AdminDeadline());
}

absl::Status Remove(api::Node& node, absl::string_view who) {
  const std::optional<NodeId> id = ParseNodeId(who);
  KONSUL_ASSIGN_OR_RETURN(
      const std::optional<NodeId> member, Find(node, [&](const raft::Member& m) {
        return m.id == id || m.name == who || ShownId(node, m) == who || m.address == who;
      }));
  // By its id it may have been removed already, by a request whose answer got lost.
  if (!member.has_value() && id.has_value()) return RemoveById(node, who);
  if (!member.has_value()) {
    return absl::NotFoundError(
        absl::StrCat("no member has the id, name or address \"", absl::Utf8SafeCEscape(who), "\""));
  }
  return node.cluster.RemoveServer(*member, node.AdminDeadline());
}

absl::Status TransferLeadership(api::Node& node, std::optional<absl::string_view> id) {
  NodeId to;
  if (id.has_value()) {
    KONSUL_ASSIGN_OR_RETURN(to, MemberWithId(node, *id));
  }
  const absl::Status status = node.cluster.TransferLeadership(to, node.AdminDeadline());
  // No path is missing, but a server to lead.
  return absl::IsNotFound(status) ? absl::FailedPreconditionError(status.message()) : status;
}

absl::Status Leave(api::Node& node, bool if_spare, Instant deadline) {
  KONSUL_ASSIGN_OR_RETURN(const server::Membership servers, Members(node, true));
  const NodeId self = node.cluster.Stats().id;
  const bool has_others = std::any_of(servers.peers.begin(), servers.peers.end(),
                                      [&](const auto& peer) { return peer.member.id != self; });
  if (!has_others) return absl::OkStatus();
  // Others may have meant it to stay out.
  const bool was_removed = node.cluster.Stats().removed;
  if (!was_removed) KONSUL_RETURN_IF_ERROR(node.keep_leaving(true));
  const absl::Status left = node.cluster.Leave(if_spare, deadline);
  // After any other error it may still be removed.
  const bool was_refused = !was_removed && absl::IsFailedPrecondition(left);
  if (was_refused) KONSUL_RETURN_IF_ERROR(node.keep_leaving(false));
  return left.ok() ? node.keep_left() : left;
}

absl::Status Join(api::Node& node, absl::string_view address) {
  if (address.empty()) {
    return absl::InvalidArgumentError("the address of a server to join is missing");
  }
  KONSUL_ASSIGN_OR_RETURN(const env::Endpoint endpoint, env::Endpoint::Parse(address, kServerPort));
  return node.cluster.Join(endpoint.ToString(), node.AdminDeadline());
}

}  // namespace konsul::cluster
