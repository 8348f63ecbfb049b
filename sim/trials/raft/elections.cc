// The monitor's rules for terms, votes and timers: paper, figure 2; docs/internals/raft.md,
// "Elections" and "Failover".
#include <utility>

#include "sim/trials/raft/monitor.h"

namespace konsul::sim::raft_trials {
namespace {

using raft::Role;

bool Votes(const raft::Configuration& configuration, NodeId id) {
  return Lists(configuration.voters, id) || Lists(configuration.outgoing, id);
}

}  // namespace

// A voter campaigns until its removal is committed (thesis 4.2.2), but not after a disk rollback.
bool Monitor::MayCampaign() const {
  const Index changed = log_.back()->configuration_index;
  const bool leaving = changed > commit_ && Votes(*log_[changed.value - 1]->configuration, kSelf);
  return lost_.index == Index(0) && (leaving || Votes(configuration(), kSelf));
}

Instant Monitor::StallDeadline() const {
  return writing() ? images_[1].started + options_.disk_stall_timeout : Instant::Never();
}

// A leader steps down without a quorum, or if its disk is stalled and four times slower than the
// others that have committed without it.
Instant Monitor::StepDownDeadline() const {
  if (reign_.followers.empty()) return Instant::Never();
  const Instant heard = QuorumValue(Instant::Never(), &Follower::heard);
  const Instant slow = commit_ <= Durable()
                           ? Instant::Never()
                           : std::max(StallDeadline(), images_[1].started + 4 * reign_.sync_time);
  return std::min(slow,
                  options_.check_quorum ? heard + options_.election_timeout : Instant::Never());
}

Instant Monitor::Deadline() const {
  if (leads() ? reign_.followers.empty() : !MayCampaign()) return Instant::Never();
  if (leads()) return std::min({StepDownDeadline(), reign_.heartbeat_due, reign_.transfer_ends});
  return role_ == Role::kFollower ? election_due_ : std::min(election_due_, retry_due_);
}

void Monitor::TickAt(Instant time) {
  WaitUntil(time);
  run_.Note("tick at ", now_.ns);
  core_->Tick(Now());
  if (now_ < Deadline()) {
    // The heartbeat timer of a lone leader runs, although it is no deadline.
    if (now_ >= reign_.heartbeat_due) reign_.heartbeat_due = now_ + options_.heartbeat_interval;
  } else if (leads() && now_ >= StepDownDeadline()) {
    Follow(hard_.term, kNobody);
  } else if (leads()) {
    if (now_ >= reign_.transfer_ends) {
      reign_.successor = kNobody;
      reign_.transfer_ends = Instant::Never();
    }
    if (now_ < reign_.heartbeat_due) return;
    reign_.heartbeat_due = now_ + options_.heartbeat_interval;
    for (auto& [id, follower] : reign_.followers) ++follower.heartbeats_due;
  } else if (now_ < election_due_) {
    retry_due_ = now_ + options_.heartbeat_interval;
    if (role_ == Role::kPreCandidate || VoteIsDurable()) RequestVotes();
  } else if (VoteIsDurable() && now_ < StallDeadline()) {
    timeout_ = std::min(timeout_ * 2, options_.election_timeout);
    Campaign(options_.pre_vote ? Role::kPreCandidate : Role::kCandidate, /*transfer=*/false);
  } else {
    RestartTimer();
  }
}

// Once for each lost leader.
void Monitor::ShortenTimeout(Duration to) {
  if (!shortened_) timeout_ = to;
  shortened_ = true;
}

void Monitor::RestoreTimeout() {
  timeout_ = options_.election_timeout;
  shortened_ = conceded_ = false;
}

void Monitor::Follow(Term term, NodeId leader) {
  if (leads()) {
    news_ = {ExpectedNews().index, std::min(ExpectedNews().at, now_)};
    for (const PendingRead& read : reign_.reads) due_.failed_reads.push_back(read.context);
    for (auto& [id, follower] : reign_.followers) follower.dismissed = true;
    reign_ = {.followers = std::move(reign_.followers)};
    RestartTimer();
  }
  if (term > hard_.term) hard_ = {term, kNobody};
  role_ = Role::kFollower;
  leader_ = leader;
}

void Monitor::HearLeader(Term term, NodeId leader) {
  Follow(term, leader);
  undecided_.reset();
  leader_heard_ = now_;
  promised_until_ = now_ + std::min(options_.lease_promise, options_.election_timeout);
  RestoreTimeout();
  RestartTimer();
}

// After the leader closes its connection, voters campaign in ID order (decision 9).
void Monitor::Disconnect(NodeId peer, bool closed) {
  run_.Note("connection to ", peer.value, closed ? " closed" : " lost");
  core_->PeerUnreachable(Now(), peer, closed);
  if (const auto at = reign_.followers.find(peer); at != reign_.followers.end()) {
    Follower& follower = at->second;
    const Index resume = follower.pipelined ? follower.match + 1 : follower.next;
    if (!follower.needs_snapshot) follower.ProbeAt(resume);
  }
  if (!closed || peer != leader_ || leads()) return;
  leader_ = kNobody;
  ShortenTimeout(options_.heartbeat_interval / 2);
  const auto& voters = configuration().voters;
  const auto rank =
      std::count_if(voters.begin(), voters.end(), [](auto& v) { return v.id < kSelf; });
  const Duration turn = options_.election_timeout / 20;
  election_due_ = std::min(election_due_, std::max(now_, promised_until_) + turn / 4 + turn * rank);
}

void Monitor::Campaign(Role role, bool transfer) {
  role_ = role;
  leader_ = kNobody;
  by_transfer_ = transfer;
  // A real vote counts only when it is durable.
  votes_ = {};
  if (role == Role::kPreCandidate) votes_[kSelf] = true;
  if (role == Role::kCandidate) hard_ = {hard_.term + 1, kSelf};
  if (role == Role::kCandidate) undecided_ = hard_.term;
  RestartTimer();
  retry_due_ = now_ + options_.heartbeat_interval;
  RequestVotes();
}

// From every other voter that has not responded.
void Monitor::RequestVotes() {
  const bool pre = role_ == Role::kPreCandidate;
  const auto ask = [&](NodeId id) {
    if (id == kSelf || votes_.contains(id)) return;
    Owe(id, hard_.term + (pre ? 1 : 0),
        raft::VoteRequest{pre, by_transfer_, last(), TermAt(last())},
        /*after_write=*/!pre);
  };
  for (const raft::Member& voter : configuration().voters) ask(voter.id);
  for (const raft::Member& voter : configuration().outgoing) {
    if (!Lists(configuration().voters, voter.id)) ask(voter.id);
  }
}

// An election ends as soon as its result is certain.
void Monitor::CountVotes() {
  if (role_ != Role::kPreCandidate && role_ != Role::kCandidate) return;
  const auto granted = [&](NodeId id) { return votes_.contains(id) && votes_.at(id); };
  if (!IsQuorum([&](NodeId id) { return granted(id) || !votes_.contains(id); })) {
    if (role_ == Role::kCandidate) undecided_.reset();
    Follow(hard_.term, kNobody);
  } else if (IsQuorum(granted) && role_ == Role::kPreCandidate) {
    ShortenTimeout(options_.heartbeat_interval);
    Campaign(Role::kCandidate, /*transfer=*/false);
  } else if (IsQuorum(granted)) {
    role_ = Role::kLeader;
    undecided_.reset();
    leader_ = kSelf;
    RestoreTimeout();
    reign_ = {.heartbeat_due = now_ + options_.heartbeat_interval};
    AdmitMembers();
    Extend(log_, hard_.term, raft::EntryKind::kNoop, raft::MakePayload(""));
  }
}

void Monitor::Receive(const raft::Message& message, const Log& sender) {
  run_.Note(now_.ns, " ", raft::Describe(message));
  ExpectCode("Check", core_->Check(message), absl::StatusCode::kOk);
  core_->Step(Now(), message);
  const bool current = message.term == hard_.term;
  if (const auto* request = std::get_if<raft::VoteRequest>(&message.body)) {
    OnVoteRequest(message, *request);
  } else if (const auto* vote = std::get_if<raft::VoteReply>(&message.body)) {
    OnVoteReply(message, *vote);
  } else if (const auto* append = std::get_if<raft::AppendRequest>(&message.body)) {
    OnAppend(message, *append, sender);
  } else if (message.term > hard_.term) {
    Follow(message.term, kNobody);
  } else if (const auto* reply = std::get_if<raft::AppendReply>(&message.body)) {
    const auto at = reign_.followers.find(message.from);
    if (current && at != reign_.followers.end()) OnAppendReply(at->second, message.from, *reply);
  } else if (current && role_ == Role::kFollower && MayCampaign() && VoteIsDurable() &&
             (leader_ == message.from || leader_ == kNobody)) {
    Campaign(Role::kCandidate, /*transfer=*/true);  // TimeoutNow, thesis 3.10
  }
}

void Monitor::OnVoteRequest(const raft::Message& message, const raft::VoteRequest& request) {
  const NodeId candidate = message.from;
  if (message.term < hard_.term) {
    Owe(candidate, hard_.term, raft::VoteReply{.pre = request.pre});
    return;
  }
  // Lease promise and leader stickiness (thesis 4.2.3).
  const auto [promise, stickiness] = Protections();
  const bool has_leader = leads() || (leader_ != kNobody && now_ < stickiness);
  if (!request.transfer && (now_ < promise || (options_.check_quorum && has_leader))) return;
  if (request.pre && !VoteIsDurable()) return;

  const NodeId voted = message.term > hard_.term ? kNobody : hard_.vote;
  const auto needed =
      std::max(std::pair(TermAt(last()), last()), std::pair(lost_.term, lost_.index));
  const bool granted = (voted == kNobody || voted == candidate) && last() > Index(0) &&
                       std::pair(request.last_term, request.last_index) >= needed;
  const bool competes = granted && role_ == Role::kPreCandidate;
  if (request.pre) {
    // Of two colliding pre-votes, the higher ID yields once.
    if (competes && candidate < kSelf && !std::exchange(conceded_, true))
      Follow(hard_.term, kNobody);
  } else {
    if (competes || message.term > hard_.term) Follow(message.term, kNobody);
    if (granted) {
      hard_.vote = candidate;
      RestartTimer();
    }
  }
  Owe(candidate, granted ? message.term : hard_.term, raft::VoteReply{request.pre, granted});
}

// A granted pre-vote carries the proposed term, which has not begun (thesis 9.6).
void Monitor::OnVoteReply(const raft::Message& message, const raft::VoteReply& reply) {
  const bool proposed = reply.pre && reply.granted;
  if (!proposed && message.term > hard_.term) Follow(message.term, kNobody);
  // A late vote continues an election that has only timed out.
  if (!reply.pre && reply.granted && role_ != Role::kCandidate && message.term == hard_.term &&
      undecided_ == hard_.term) {
    role_ = Role::kCandidate;
    by_transfer_ = false;
    votes_ = {{kSelf, true}, {message.from, true}};
    RestartTimer();
    retry_due_ = now_ + options_.heartbeat_interval;
    RequestVotes();
  }
  if (role_ == (reply.pre ? Role::kPreCandidate : Role::kCandidate) &&
      message.term == hard_.term + (proposed ? 1 : 0)) {
    votes_[message.from] |= reply.granted;
  }
}

}  // namespace konsul::sim::raft_trials
