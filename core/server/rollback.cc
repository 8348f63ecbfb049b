#include "core/server/rollback.h"

#include <algorithm>
#include <set>
#include <variant>

namespace konsul::server {

void Rollback::Note(const Reached& peer) {
  if (!witnessed_.contains(peer.id) && !raft_.configuration().IsMember(peer.id)) return;
  Reached& known = witnessed_.try_emplace(peer.id, peer).first->second;
  known.term = std::max(known.term, peer.term);
  known.committed = std::max(known.committed, peer.committed);
}

// A server reveals a term, and acknowledges entries, only once they are durable. Entries that are
// not committed may still be replaced.
void Rollback::NoteMessage(const raft::Message& message) {
  const auto* reply = std::get_if<raft::AppendReply>(&message.body);
  // A pre-vote carries a term that has not begun.
  if (reply == nullptr && !std::holds_alternative<raft::AppendRequest>(message.body)) return;
  const raft::Status status = raft_.status();
  if (message.term != status.term) return;
  Reached reached{message.from, message.term};
  if (reply != nullptr && reply->success && status.role == raft::Role::kLeader) {
    reached.committed = std::min(reply->match_or_rejected, status.commit);
  }
  Note(reached);
}

std::vector<Reached> Rollback::Witnessed() const {
  std::vector<Reached> all;
  for (const auto& [id, reached] : witnessed_) {
    if (raft_.configuration().IsMember(id)) all.push_back(reached);
  }
  return all;
}

void Rollback::OnConfigurationChanged() {
  for (auto& [id, reached] : witnessed_) {
    reached.committed = std::min(reached.committed, raft_.status().last_index);
  }
}

std::vector<NodeId> Rollback::RemovedBy(const Introduction& peer) const {
  const raft::Status status = raft_.status();
  std::vector<NodeId> removed;
  if (Position(peer.last_term, peer.log_end) <= Position(status.last_term, status.last_index))
    return removed;
  for (const raft::Member& voter : raft_.configuration().EitherVoters()) {
    if (std::ranges::count(peer.view, voter.id, &raft::Member::id) == 0)
      removed.push_back(voter.id);
  }
  return removed;
}

// Such as servers that failed to join. Each would otherwise stay until a restart.
void Rollback::ForgetStrangers() {
  std::set<NodeId> listed;
  for (const auto& [id, heard] : heard_) listed.insert(heard.added.begin(), heard.added.end());
  std::erase_if(heard_, [&](const auto& each) {
    return !raft_.configuration().IsMember(each.first) && !listed.contains(each.first);
  });
}

void Rollback::Hear(const Introduction& peer) {
  const raft::Configuration& configuration = raft_.configuration();
  std::erase_if(heard_, [&](const auto& each) { return configuration.IsRetired(each.first); });
  if (heard_.size() >= kHeardMax) ForgetStrangers();
  const bool has_log = peer.log_end != Index(0);
  // Versions up to 1.0 do not send their term.
  if (has_log && peer.term == Term(0)) {
    heard_.erase(peer.id);
    return;
  }
  Heard& heard = heard_.try_emplace(peer.id, Heard{peer.term, {}}).first->second;
  if (!has_log) return;
  heard.log = {peer.last_term, peer.log_end};
  heard.removed = RemovedBy(peer);
  heard.added.clear();
  for (const raft::Member& member : peer.view) {
    if (!configuration.IsMember(member.id) && !configuration.IsRetired(member.id))
      heard.added.push_back(member.id);
  }
}

std::optional<Reached> Rollback::OnIntroduction(const Introduction& peer) {
  const raft::Configuration& configuration = raft_.configuration();
  const auto is_gone = [&](const auto& each) { return !configuration.IsMember(each.first); };
  std::erase_if(witnessed_, is_gone);
  Note({.id = peer.id, .committed = peer.applied});
  Hear(peer);
  const raft::Status status = raft_.status();
  const auto known = std::ranges::find(peer.reached, status.id, &Reached::id);
  // A server without a log does not vote in any case.
  if (known == peer.reached.end() || status.last_index == Index(0)) return std::nullopt;
  if (known->term <= status.term && known->committed <= status.last_index) return std::nullopt;
  needed_ = std::max(needed_.value_or(Index()), known->committed);
  return *known;
}

std::optional<Rollback::Heard> Rollback::OfPossibleVoters(
    const std::vector<NodeId>& removed) const {
  std::vector<NodeId> needed;
  for (const raft::Member& voter : raft_.configuration().EitherVoters()) {
    if (voter.id != raft_.status().id && std::ranges::count(removed, voter.id) == 0)
      needed.push_back(voter.id);
  }
  Heard all{};
  for (size_t i = 0; i < needed.size(); ++i) {
    const auto heard = heard_.find(needed[i]);
    if (heard == heard_.end()) return std::nullopt;
    all.first_term = std::max(all.first_term, heard->second.first_term);
    all.log = std::max(all.log, heard->second.log);
    for (const NodeId added : heard->second.added) {
      if (std::ranges::count(needed, added) == 0) needed.push_back(added);
    }
  }
  return all;
}

bool Rollback::Admits(const raft::Message& message) const {
  const auto* request = std::get_if<raft::VoteRequest>(&message.body);
  if (request == nullptr) {
    return !active() || std::holds_alternative<raft::AppendRequest>(message.body) ||
           std::holds_alternative<raft::AppendReply>(message.body);
  }
  if (!request->pre && message.term <= spent_) return false;
  if (!active()) return true;
  // A candidate needs only the voters of its own configuration, as after a forced recovery.
  const auto candidate = heard_.find(message.from);
  const std::optional<Heard> all =
      candidate == heard_.end() ? OfPossibleVoters() : OfPossibleVoters(candidate->second.removed);
  return all && Position(request->last_term, request->last_index) >= all->log &&
         (request->pre || message.term > all->first_term);
}

bool Rollback::TryRejoin(bool has_leader) {
  if (!needed_) return false;
  const raft::Status status = raft_.status();
  // The first commit index only: under load, a slow server never has the latest one.
  const Index commit = raft_.commit_news().index;
  if (has_leader && !knows_commit_ && commit != Index(0)) {
    knows_commit_ = true;
    needed_ = std::max(*needed_, commit);
  }
  const bool follows_leader = knows_commit_ && status.durable_index >= *needed_;
  const std::optional<Heard> all = OfPossibleVoters();
  const bool has_most = all && Position(status.last_term, status.durable_index) >= all->log;
  if (!follows_leader && !has_most) return false;
  spent_ = std::max(status.term, all ? all->first_term : Term());
  needed_.reset();
  knows_commit_ = false;
  return true;
}

}  // namespace konsul::server
