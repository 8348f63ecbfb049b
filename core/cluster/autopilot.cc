#include "core/cluster/autopilot.h"

#include <utility>
#include <vector>

#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/catalog/reader.h"
#include "core/cluster/membership.h"

namespace konsul::cluster {

server::VotingRules VotingRulesOf(const state::ReadTxn& txn, const server::AutopilotConfig& first,
                                  const std::vector<raft::Member>& members) {
  const server::AutopilotConfig config = server::FindAutopilot(txn, first).value_or(first);
  server::VotingRules rules{config.server_stabilization_time, config.cleanup_dead_servers,
                            config.min_quorum, config.redundancy_zone_tag};
  if (rules.zone_tag.empty()) return rules;
  for (const raft::Member& member : members) {
    const auto node = catalog::FindNode(txn, member.name).value_or(std::nullopt);
    if (!node) continue;
    const auto zone = node->meta.find(rules.zone_tag);
    if (zone != node->meta.end() && !zone->second.empty()) rules.zones[member.id] = zone->second;
  }
  return rules;
}

bool Autopilot::IsMissing(const server::Peer& peer) const {
  if (!peer.progress || peer.progress->last_contact <= kInterval) return false;
  const auto member = InPool(node_, peer.member);
  return !member || !gossip::IsUp(member->state);
}

Duration Autopilot::GoneFor(const server::Peer& peer) const {
  const auto member = InPool(node_, peer.member);
  return member ? node_.env.clock.Now() - member->since
                : missing_.at(peer.member.id) * Duration(kInterval);
}

absl::Status Autopilot::Look() {
  if (node_.cluster.Stats().role != raft::Role::kLeader) {
    missing_.clear();
    return absl::OkStatus();
  }
  const Instant deadline = node_.AdminDeadline();
  KONSUL_ASSIGN_OR_RETURN(const server::Membership members, node_.cluster.Members(true, deadline));
  std::map<NodeId, int> missing;
  for (const server::Peer& peer : members.peers) {
    if (IsMissing(peer)) missing[peer.member.id] = missing_[peer.member.id] + 1;
  }
  missing_ = std::move(missing);
  KONSUL_ASSIGN_OR_RETURN(const server::AutopilotConfig configuration,
                          server::FindAutopilot(*node_.store.Read(), node_.options.autopilot));
  if (!configuration.cleanup_dead_servers || members.joint) return absl::OkStatus();

  server::Pruning pruning{.configuration_index = members.configuration_index};
  size_t voters = 0, well = 0;
  for (const server::Peer& peer : members.peers) {
    const auto looks = missing_.find(peer.member.id);
    const bool gone = looks != missing_.end() && looks->second >= kLooks;
    if (peer.voter) {
      ++voters;
      if (looks == missing_.end()) ++well;
      if (gone) pruning.muted.push_back(peer.member.id);
    } else if (gone && GoneFor(peer) >= reap_) {
      pruning.removed.push_back(peer.member.id);
    }
  }
  pruning.muted.resize(
      server::VotesToTake(voters, well, pruning.muted.size(), configuration.min_quorum));
  if (pruning.muted.empty() && pruning.removed.empty()) return absl::OkStatus();
  return prune_(pruning, deadline);
}

void Autopilot::Run() {
  while (node_.env.Sleep(kInterval).ok()) {
    const absl::Status status = Look();
    if (absl::IsCancelled(status)) return;
    if (!status.ok()) node_.env.logger.Warn("autopilot", status.message());
  }
}

}  // namespace konsul::cluster
