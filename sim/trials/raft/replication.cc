// The monitor's rules for the log, reads, membership and transfers: paper, figure 2;
// docs/internals/raft.md from "Replication" on; core/raft/progress.h.
#include <string>
#include <utility>

#include "sim/trials/raft/monitor.h"

namespace konsul::sim::raft_trials {

using Code = absl::StatusCode;

size_t Follower::BytesInFlight() const {
  size_t total = 0;
  for (const auto& [last, bytes] : in_flight) total += bytes;
  return total;
}

uint64_t Monitor::PayloadBytes(Index after, Index upto) const {
  uint64_t bytes = 0;
  while (after < upto) bytes += log_[(++after).value]->entry.payload->size();
  return bytes;
}

// The last position that can match a log which has `term` at `index` (paper 5.3).
Index Monitor::LastAtMost(Index index, Term term) const {
  Index at = last();
  while (at > base_ && (at > index || TermAt(at) > term)) at = at - 1;
  return at;
}

void Monitor::OnAppend(const raft::Message& message, const raft::AppendRequest& append,
                       const Log& sender) {
  raft::AppendReply reply{.match_or_rejected = append.prev_index};
  if (message.term < hard_.term) {
    Owe(message.from, hard_.term, reply);
    return;
  }
  HearLeader(message.term, message.from);
  if (last() == Index(0) && !append.to_learner) return;
  if (append.lost.index > lost_.index) lost_ = append.lost;
  reply.read_round = append.read_round;
  reply.sent = append.sent;
  const auto shares = [&](Index at) { return at <= last() && log_[at.value] == sender[at.value]; };
  const Index end = append.prev_index + append.entries.size();
  reply.success = shares(append.prev_index) && TermAt(append.prev_index) == append.prev_term;
  if (reply.success) {
    if (!shares(end)) {
      log_ = sender;
      log_.resize(end.value + 1);
    }
    commit_ = std::max(commit_, std::min(append.commit, end));
    // The server has caught up if it holds all that the leader committed, including its own term.
    if (append.commit >= base_ && append.commit <= end && TermAt(append.commit) == hard_.term) {
      news_ = {append.commit, started_};
      lost_ = append.lost;
    }
    reply.match_or_rejected = append.entries.empty() ? std::min(end, Durable()) : end;
  } else {
    reply.hint_index = LastAtMost(append.prev_index, append.prev_term);
    reply.hint_term = TermAt(reply.hint_index);
  }
  Owe(message.from, hard_.term, reply, reply.success && !append.entries.empty());
}

void Monitor::OnAppendReply(Follower& follower, NodeId from, const raft::AppendReply& reply) {
  // Echoes of rounds and times that have not begun prove nothing.
  follower.heard = now_;
  follower.echoed_clock = std::clamp(Instant{reply.sent}, follower.echoed_clock, now_);
  if (reply.read_round > follower.echoed_round && reply.read_round <= reign_.round) {
    follower.echoed_round = reply.read_round;
  }
  const Index index = reply.match_or_rejected;
  if (reply.success) {
    if (index > last()) return;
    const bool progress = index > follower.match;
    if (progress) follower.match = index;
    if (follower.pipelined) {
      std::erase_if(follower.in_flight, [&](auto& append) { return append.first <= index; });
    } else if (follower.match >= follower.needs_snapshot.value_or(follower.next - 1)) {
      follower.ProbeAt(follower.next);
      follower.pipelined = true;
    }
    if (!progress) return;
    follower.next = std::max(follower.next, index + 1);
    follower.progressed = now_;
    AdvanceCommit();
    return;
  }
  if (follower.needs_snapshot) return;
  const Index retry = LastAtMost(reply.hint_index, reply.hint_term) + 1;
  if (index > follower.match) {
    const bool outstanding =
        follower.pipelined ? index < follower.next : index + 1 == follower.next;
    if (outstanding) follower.ProbeAt(std::clamp(retry, follower.match + 1, index));
  } else if (Instant{reply.sent} > follower.progressed) {
    // It rejects an entry in a request sent after its acknowledgement.
    const Index had = std::exchange(follower.match, Index(0));
    due_.gone_back.push_back({from, had, reply.hint_index});
    if (had > follower.once_had.index) {
      follower.once_had = {had, had < base_ ? hard_.term : TermAt(had)};
    }
    follower.ProbeAt(retry);
  }
}

void Monitor::EndSnapshot(NodeId peer) {
  run_.Note("snapshot for ", peer.value, " ends");
  core_->SnapshotEnded(Now(), peer);
  const auto at = reign_.followers.find(peer);
  if (at != reign_.followers.end() && at->second.needs_snapshot) at->second.ProbeAt(base_ + 1);
}

void Monitor::AdmitMembers() {
  const raft::Configuration& current = configuration();
  for (const auto* list : {&current.voters, &current.outgoing, &current.learners}) {
    for (const raft::Member& member : *list) {
      if (member.id == kSelf || reign_.followers.contains(member.id)) continue;
      reign_.followers[member.id] = {.next = last() + 1, .heard = now_};
    }
  }
}

// Paper 5.4.2 and 6; thesis 4.2.2. Applies to each new acknowledgement and each finished write.
void Monitor::AdvanceCommit() {
  const Index stored = QuorumValue(Durable(), &Follower::match);
  if (stored <= commit_ || TermAt(stored) != hard_.term) return;
  const auto waiting = std::find_if(images_.begin() + 1, images_.end(),
                                    [&](const Image& at) { return at.receipt.index > commit_; });
  if (stored > Durable() && waiting != images_.end() &&
      (now_ - waiting->started >= reign_.sync_time || now_ >= reign_.sync_time_expires)) {
    reign_.sync_time = now_ - waiting->started;
    reign_.sync_time_expires = now_ + 10 * options_.disk_stall_timeout;
  }
  commit_ = stored;
  if (log_.back()->configuration_index > commit_) return;
  raft::Configuration current = configuration();
  if (!current.outgoing.empty()) {
    current.outgoing.clear();
    Extend(log_, hard_.term, current);
    return;
  }
  const bool stays = Lists(current.voters, kSelf);
  for (auto& [id, follower] : reign_.followers) {
    follower.dismissed = !Lists(current.voters, id) && !Lists(current.learners, id);
    if (follower.dismissed || !stays) ++follower.heartbeats_due;
  }
  if (stays) return;
  Owe(BestSuccessor(), hard_.term, raft::TimeoutNow{});
  Follow(hard_.term, kNobody);
}

// The longest log, then the latest response, then the lowest ID.
NodeId Monitor::BestSuccessor() const {
  NodeId best;
  std::pair best_rank(Index(0), Instant::Past());
  for (const auto& [id, follower] : reign_.followers) {
    const std::pair rank(follower.match, follower.heard);
    if (!Lists(configuration().voters, id) || rank <= best_rank) continue;
    best = id;
    best_rank = rank;
  }
  return best;
}

// The actions that are due as soon as their condition holds (thesis 3.10, 6.4).
void Monitor::SettleLeader() {
  if (reign_.successor != kNobody && !reign_.successor_told &&
      reign_.followers.at(reign_.successor).match == last()) {
    Owe(reign_.successor, hard_.term, raft::TimeoutNow{});
    reign_.successor_told = reign_.lease_released = true;
  }
  if (reign_.reads.empty() || !CommittedOwnTerm()) return;
  if (reign_.reads.back().round == 0) ++reign_.round;
  const uint64_t confirmed = QuorumValue(reign_.round, &Follower::echoed_round);
  for (PendingRead& read : reign_.reads) {
    if (read.round == 0) read = {read.context, reign_.round, commit_};
    if (read.round <= confirmed) due_.reads.push_back({read.context, read.index});
  }
  std::erase_if(reign_.reads, [&](const PendingRead& read) { return read.round <= confirmed; });
}

void Monitor::Propose(size_t bytes) {
  run_.Note("propose ", bytes, " bytes");
  const raft::Payload payload = raft::MakePayload(std::string(bytes, 'x'));
  const auto result = core_->Propose(Now(), payload);
  Code code = Code::kOk;
  if (!leads() || reign_.successor != kNobody || !configuration().IsMember(kSelf)) {
    code = Code::kUnavailable;
  } else if (last() - commit_ >= options_.uncommitted_entries_max ||
             PayloadBytes(commit_, last()) >= options_.uncommitted_bytes_max) {
    code = Code::kResourceExhausted;
  }
  ExpectCode("Propose", result.status(), code);
  if (!result.ok()) return;
  Extend(log_, hard_.term, raft::EntryKind::kCommand, payload);
  run_.Expect(result->index == last() && result->term == hard_.term, "results", "proposed at ",
              result->index.value, ", expected ", last().value);
}

void Monitor::Read() {
  run_.Note("read");
  ExpectCode("ReadIndex", core_->ReadIndex(Now(), ++contexts_),
             leads() ? Code::kOk : Code::kUnavailable);
  if (leads()) reign_.reads.push_back({.context = contexts_});
}

void Monitor::Reconfigure(const raft::Configuration& target) {
  run_.Note("reconfigure");
  const auto result = core_->ProposeConfiguration(Now(), target);
  const raft::Configuration& current = configuration();
  const auto code = [&] {
    if (!leads() || reign_.successor != kNobody || !CommittedOwnTerm()) return Code::kUnavailable;
    if (log_.back()->configuration_index > commit_) return Code::kFailedPrecondition;
    if (!target.outgoing.empty()) return Code::kInvalidArgument;
    for (const NodeId id : current.retired) {
      if (Lists(target.voters, id) || Lists(target.learners, id)) return Code::kFailedPrecondition;
    }
    for (const raft::Member& voter : target.voters) {
      const auto at = reign_.followers.find(voter.id);
      const bool has_log = at != reign_.followers.end() && at->second.match > Index(0);
      if (!has_log && !Lists(current.voters, voter.id)) return Code::kFailedPrecondition;
    }
    return target.voters.empty() ? Code::kInvalidArgument : Code::kOk;
  }();
  ExpectCode("ProposeConfiguration", result.status(), code);
  if (!result.ok() || !run_.ok()) return;
  // raft-configurations checks JointWith.
  if (const raft::Configuration next = current.JointWith(target); next != current) {
    Extend(log_, hard_.term, next);
    AdmitMembers();
  }
  const Index index = log_.back()->configuration_index;
  run_.Expect(result->index == index && (index < base_ || result->term == TermAt(index)), "results",
              "configuration proposed at ", result->index.value, ", expected ", index.value);
}

void Monitor::Transfer(NodeId to) {
  run_.Note("transfer to ", to.value);
  const absl::Status status = core_->TransferLeadership(Now(), to);
  if (to == kNobody) to = BestSuccessor();
  Code code = Lists(configuration().voters, to) ? Code::kOk : Code::kNotFound;
  if (to == kSelf || reign_.successor != kNobody) code = Code::kFailedPrecondition;
  ExpectCode("TransferLeadership", status, leads() ? code : Code::kUnavailable);
  if (!status.ok() || !run_.ok()) return;
  reign_.successor = to;
  reign_.successor_told = false;
  reign_.transfer_ends = now_ + options_.election_timeout;
}

bool Monitor::WindowIsOpen(const Follower& follower) const {
  return !follower.dismissed && !follower.needs_snapshot &&
         follower.in_flight.size() < (follower.pipelined ? options_.inflight_max : 1) &&
         follower.BytesInFlight() < options_.inflight_bytes_max;
}

// A new read round or a commit index that it can use does not wait for the next heartbeat.
bool Monitor::HasNewsFor(const Follower& follower) const {
  const bool commits = follower.known_commit < std::min(commit_, follower.match);
  return !follower.dismissed &&
         (follower.known_round < reign_.round || (follower.pipelined && commits));
}

void Monitor::AuditAppend(NodeId to, const raft::AppendRequest& append) {
  const auto expect = [&](bool holds, const char* rule) {
    return run_.Expect(holds, "appends", append.entries.size(), " entries after ",
                       append.prev_index.value, " to ", to.value, ": ", rule);
  };
  if (!expect(reign_.followers.contains(to), "only a leader sends, and only to followers")) return;
  Follower& follower = reign_.followers.at(to);
  const Index prev = std::max(follower.next - 1, base_);
  const Index end = prev + append.entries.size();
  if (!expect(append.prev_index == prev && end <= last(), "must follow the last entry sent"))
    return;
  expect(append.prev_term == TermAt(prev), "must carry the previous term");
  expect(append.commit == commit_, "must carry the commit index");
  expect(append.sent == now_.ns, "must carry the leader's clock");
  expect(append.to_learner == Lists(configuration().learners, to), "must mark learners");
  const bool lacks = follower.match < follower.once_had.index;
  expect(append.lost == (lacks ? follower.once_had : raft::LogPosition{}),
         "must carry the position lost in a disk rollback");
  if (append.entries.empty()) {
    expect(follower.heartbeats_due > 0 || HasNewsFor(follower), "a heartbeat needs a reason");
    follower.heartbeats_due = std::max(follower.heartbeats_due - 1, 0);
    follower.known_round = append.read_round;
  } else {
    const auto fits = [&](Index upto) {
      return upto <= last() && upto - prev <= options_.append_entries_max &&
             (upto == prev + 1 || PayloadBytes(prev, upto) <= options_.append_bytes_max);
    };
    expect(WindowIsOpen(follower) && follower.next > base_, "must respect flow control");
    expect(fits(end) && !fits(end + 1), "must be as large as the limits allow");
    Index index = prev;
    for (const raft::Entry& entry : append.entries) {
      expect(entry == log_[(++index).value]->entry, "must carry the leader's entries");
    }
    follower.in_flight[end] = follower.pipelined ? PayloadBytes(prev, end) : 0;
    if (follower.pipelined) follower.next = end + 1;
  }
  follower.known_commit = std::max(follower.known_commit, std::min(commit_, end));
  follower.recent.push_back(append);
  if (follower.recent.size() > 4) follower.recent.pop_front();
}

void Monitor::AuditFollowers() {
  for (const auto& [id, follower] : reign_.followers) {
    run_.Expect(follower.heartbeats_due == 0 && !HasNewsFor(follower), "promptness",
                "no heartbeat was sent to ", id.value);
    run_.Expect(follower.next > last() || !WindowIsOpen(follower), "promptness", "entry ",
                follower.next.value, " was not sent to ", id.value);
  }
  std::erase_if(reign_.followers, [](const auto& each) { return each.second.dismissed; });
  const std::vector<raft::FollowerStatus> reported = core_->followers();
  const auto agree = [](const raft::FollowerStatus& status, const auto& each) {
    const auto& [id, follower] = each;
    return status.id == id && status.match == follower.match && status.next == follower.next &&
           status.heard == follower.heard && status.inflight_bytes == follower.BytesInFlight() &&
           status.snapshot == follower.needs_snapshot.has_value();
  };
  run_.Expect(std::equal(reported.begin(), reported.end(), reign_.followers.begin(),
                         reign_.followers.end(), agree),
              "status", "followers() disagrees with the messages exchanged");
}

raft::CommitNews Monitor::ExpectedNews() const {
  if (!leads() || !CommittedOwnTerm()) return news_;
  return {commit_, QuorumValue(Instant::Never(), &Follower::echoed_clock)};
}

// The lease is probed now, and on both sides of its end.
void Monitor::AuditLease() {
  const int64_t drift = options_.clock_drift_max_ppm;
  const Duration promise = std::min(options_.lease_promise, options_.election_timeout);
  const Duration lease = promise * (1'000'000 - drift) / (1'000'000 + drift);
  const bool holds = leads() && CommittedOwnTerm() && !reign_.lease_released && lease > 0ns;
  const Instant end = holds ? ExpectedNews().at + lease : Instant::Past();
  for (const Instant time : {now_, end - 1ns, end}) {
    if (time < now_ || time == Instant::Never()) continue;
    const absl::StatusOr<Index> index = core_->LeaseRead({time});
    run_.Expect(time < end ? index.ok() && *index == commit_ : !index.ok(), "lease", "read at ",
                time.ns, index.ok() ? " served" : " refused", ", the lease ends at ", end.ns);
    if (leads() && lease <= 0ns) {
      run_.Expect(index.status().message().find("switched off") != std::string::npos, "lease",
                  "disabled leases are reported as: ", index.status().message());
    }
  }
}

}  // namespace konsul::sim::raft_trials
