// Who takes part and who leads, and changes of both
// (https://developer.hashicorp.com/consul/api-docs/operator/raft, and our own /v1/cluster).
#ifndef KONSUL_CORE_CLUSTER_MEMBERSHIP_H_
#define KONSUL_CORE_CLUSTER_MEMBERSHIP_H_

#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/node.h"
#include "core/gossip/ready.h"

namespace konsul::cluster {

// As the leader sees it; with `stale` as this server does, also without a leader.
absl::StatusOr<server::Membership> Members(api::Node& node, bool stale);

// The member that leads; null when none is known.
const server::Peer* FindLeader(const server::Membership& members);

// What gossip knows of a server; nothing where there is none, or another node has its name.
std::optional<gossip::Member> InPool(const api::Node& node, const raft::Member& server);

// FailedPrecondition, with Consul's text, when there is no such member.
absl::Status RemoveById(api::Node& node, absl::string_view id);
absl::Status RemoveByAddress(api::Node& node, absl::string_view address);
// By id, name or address; NotFound when there is no such member.
absl::Status Remove(api::Node& node, absl::string_view who);

// To the member with this id, or to the one that is furthest. Errors as RemoveById.
absl::Status TransferLeadership(api::Node& node, std::optional<absl::string_view> id);

// Takes this server out of its cluster, as Operator::Leave does, unless it is alone there: OK then,
// and for an agent that is no server. It comes back as a new one when it is started again.
absl::Status Leave(api::Node& node, bool if_spare, Instant deadline);

// Lets this server join the cluster of the one at `address`; its port may be missing.
absl::Status Join(api::Node& node, absl::string_view address);

// The ID that the API shows for a server: its node_id, if it has one.
std::string ShownId(const api::Node& node, const raft::Member& server);

}  // namespace konsul::cluster

#endif  // KONSUL_CORE_CLUSTER_MEMBERSHIP_H_
