// Followers, candidates and the way to leadership (paper 5.2, 5.4.1), with pre-vote (thesis 9.6)
// and check-quorum (thesis 6.2).
#include <algorithm>
#include <string>
#include <utility>

#include "core/base/check.h"
#include "core/base/mutation.h"
#include "core/base/probe.h"
#include "core/raft/core.h"

namespace konsul::raft {
namespace {

// A leader's write can wait for one sync before its own, so with equal disks it takes up to twice
// as long as a commit.
constexpr int kSlowLeaderFactor = 4;
// In units of Options::disk_stall_timeout.
constexpr int kQuorumSyncLifetime = 10;
constexpr int kVoterWaitMax = 5;

}  // namespace

// ---- Time ---------------------------------------------------------------------------------------

void Raft::Core::Tick(const Moment& moment) {
  if (role == Role::kLeader) {
    const bool stuck =
        moment.now >= SlowLeaderDeadline() && !mutation::On(Mutation::kHeartbeatOnStalledDisk);
    if (moment.now >= QuorumDeadline() || stuck) {
      // Somebody else may lead by now, or should: a leader that cannot write can only be in the
      // way (hashicorp/raft #503). Whoever waits here for an answer must not wait for ever.
      probe::Reached(stuck ? Probe::kLeaderDiskStalled : Probe::kLeaderWithoutQuorum);
      NoteLoss(stuck ? LeaderLoss::kSlowDisk : LeaderLoss::kSilentFollowers);
      BecomeFollower(moment, hard_state.term, NodeId(0));
      return;
    }
    if (leadership->transfer && moment.now >= leadership->transfer->gives_up) {
      probe::Reached(Probe::kTransferGaveUp);
      leadership->transfer.reset();
    }
    if (moment.now >= leadership->notice_due) {
      leadership->notice_due = Instant::Never();
      ExpediteCommit(commit);
    }
    for (auto& [peer, follower] : leadership->followers) {
      if (moment.now >= follower.batch_until) follower.batch_until = Instant::Past();
    }
    if (moment.now >= leadership->heartbeat_due) {
      SendHeartbeats(moment.now);
      leadership->heartbeat_due = moment.now + options.heartbeat_interval;
      if (Fires(BuggifySite::kEarlyHeartbeat)) {
        leadership->heartbeat_due = moment.now + options.heartbeat_interval / 8;
      }
    }
    return;
  }
  if (MayCampaign() && moment.now >= election_due) {
    ElectionTimeout(moment);
  } else if (votes && moment.now >= vote_retry_due) {
    probe::Reached(Probe::kAskedAgain);
    AskForVotes(/*again=*/true);
    vote_retry_due = moment.now + options.heartbeat_interval;
  }
}

Instant Raft::Core::NextDeadline() const {
  if (role != Role::kLeader) {
    if (!MayCampaign()) return Instant::Never();
    return votes ? std::min(election_due, vote_retry_due) : election_due;
  }
  if (leadership->followers.empty()) return Instant::Never();
  Instant next = leadership->transfer ? leadership->transfer->gives_up : Instant::Never();
  for (const auto& [peer, follower] : leadership->followers) {
    if (IsBatching(follower)) next = std::min(next, follower.batch_until);
  }
  return std::min({leadership->heartbeat_due, leadership->notice_due, QuorumDeadline(),
                   SlowLeaderDeadline(), next});
}

// Another leader would do better only if the others commit what this one has not synced yet, and
// in a fraction of the time. When all disks are slow, an election only adds to the delay.
Instant Raft::Core::SlowLeaderDeadline() const {
  if (commit <= log.durable()) return Instant::Never();
  return writes.oldest() +
         std::max(options.disk_stall_timeout, kSlowLeaderFactor * leadership->quorum_sync_time);
}

// Before the commit index advances beyond what is durable here.
void Raft::Core::NoteQuorumSync(Instant now) {
  const Instant began = writes.OldestAfter(commit);
  if (began == Instant::Never()) return;
  if (now - began < leadership->quorum_sync_time && now < leadership->quorum_sync_expires) return;
  leadership->quorum_sync_time = now - began;
  leadership->quorum_sync_expires = now + kQuorumSyncLifetime * options.disk_stall_timeout;
}

// When a leader has been without a quorum for an election timeout (thesis 6.2).
Instant Raft::Core::QuorumDeadline() const {
  if (!options.check_quorum) return Instant::Never();
  const Instant heard =
      MajorityOf(Instant::Never(), [](const Progress& follower) { return follower.heard; });
  return heard + options.election_timeout;
}

// Drawn anew every time, so that split votes do not repeat (paper 5.2). The range is narrower than
// the paper's: pre-votes and ConcedePreVote prevent most split votes already, and a longer range
// would only delay elections.
void Raft::Core::ResetElectionTimer(const Moment& moment) {
  const uint64_t span =
      static_cast<uint64_t>(std::max<int64_t>(election_timeout_min.count() / 5 * 3, 1));
  election_due =
      moment.now + election_timeout_min + Duration(static_cast<int64_t>(moment.draw % span));
  // The promise to help nobody else to lead (Options::lease_promise) forbids to campaign as well.
  if (Fires(BuggifySite::kEarlyElection)) {
    election_due = std::max(moment.now + election_timeout_min / 8, promised_until);
  }
}

// A long timeout protects a leader that may be alive. When there is certainly none, it only has to
// last until the votes are in. If it was too short for them, because disks or the network are slow,
// each further attempt doubles it (ElectionTimeout).
void Raft::Core::ShortenElectionTimeout(Duration first) {
  if (std::exchange(timeout_shortened, true)) return;
  election_timeout_min = std::min(election_timeout_min, first);
}

// A message of this term's leader came.
void Raft::Core::OnLeaderContact(const Moment& moment) {
  leader_heard = moment.now;
  promised_until = moment.now + options.lease_promise;
  election_timeout_min = options.election_timeout;
  timeout_shortened = conceded = false;
  undecided_term = Term(0);
  ResetElectionTimer(moment);
}

// The leader closed its connection: its process has ended, or is about to. So this server campaigns
// soon, but not before its lease promise ends. All voters get this hint at the same time and would
// split the vote, so they campaign one after the other, in the order of their ids.
void Raft::Core::OnLeaderClosed(const Moment& moment) {
  probe::Reached(Probe::kLeaderConnectionClosed);
  NoteLoss(LeaderLoss::kClosedConnection);
  leader = NodeId(0);
  leader_heard = Instant::Past();
  ShortenElectionTimeout(options.heartbeat_interval / 2);
  int rank = 0;
  for (const Member& voter : configuration().voters) {
    if (voter.id >= id) break;
    ++rank;
  }
  const Duration step = options.election_timeout / 20;
  const Instant first = std::max(moment.now, promised_until) + step / 4;
  election_due = std::min(election_due, first + rank * step);
}

// ---- Candidates ---------------------------------------------------------------------------------

// Followers and candidates: "if election timeout elapses: start (new) election".
void Raft::Core::ElectionTimeout(const Moment& moment) {
  // The disk is slower than elections: vote requests leave only when our term and vote are durable,
  // so a further term would queue up behind this one and never be won. And with a disk that is
  // stuck, this server could not keep a leader's promises.
  if (!HardStateIsDurable() || moment.now >= DiskStallDeadline()) {
    probe::Reached(Probe::kCampaignAwaitsDisk);
    ResetElectionTimer(moment);
    return;
  }
  if (!configuration().IsVoter(id)) probe::Reached(Probe::kNonVoterCampaigns);
  NoteLoss(LeaderLoss::kSilentLeader);
  leader = NodeId(0);
  election_timeout_min = std::min(2 * election_timeout_min, options.election_timeout);
  if (options.pre_vote) {
    PreCampaign(moment);
  } else {
    Campaign(moment, /*transfer=*/false);
  }
}

// Asks whether an election could be won before anything is changed, so that a server which cannot
// win does not drive the others' terms up (thesis 9.6).
void Raft::Core::PreCampaign(const Moment& moment) {
  role = Role::kPreCandidate;
  campaigns_by_transfer = false;
  ResetElectionTimer(moment);
  vote_retry_due = moment.now + options.heartbeat_interval;
  votes = Votes{{id, true}};  // binds not even itself, so nothing has to be durable
  AskForVotes(/*again=*/false);
  CountVotes(moment);
}

// Candidates: "increment currentTerm, vote for self, reset election timer, send RequestVote RPCs to
// all other servers". The own vote is a vote like any other: it counts once it is durable.
void Raft::Core::Campaign(const Moment& moment, bool transfer) {
  hard_state = HardState{hard_state.term + 1, id};
  undecided_term = hard_state.term;
  role = Role::kCandidate;
  leader = NodeId(0);
  campaigns_by_transfer = transfer;
  ResetElectionTimer(moment);
  vote_retry_due = moment.now + options.heartbeat_interval;
  votes.emplace();
  AskForVotes(/*again=*/false);
}

// Messages get lost, so voters that have not answered are asked again until the election is over.
void Raft::Core::AskForVotes(bool again) {
  const bool pre = role == Role::kPreCandidate;
  if (again && !pre && !HardStateIsDurable()) return;  // the first question has not even left
  const VoteRequest request{.pre = pre,
                            .transfer = campaigns_by_transfer,
                            .last_index = log.last_index(),
                            .last_term = log.last_term()};
  for (const Member& member : electorate().Members()) {
    if (member.id == id || !electorate().IsVoter(member.id) || votes->count(member.id) > 0) {
      continue;
    }
    if (pre) {
      Send(member.id, hard_state.term + 1, request);
    } else {
      SendAfterPersist(member.id, hard_state.term, request);
    }
  }
}

// The vote requests leave only now, and the voters' disks may be as slow as this one. A timeout
// before they have synced their votes would start term after term.
void Raft::Core::WaitForSlowVoters(Instant now, Duration own_sync_time) {
  if (own_sync_time <= options.heartbeat_interval) return;
  election_due = std::max(election_due, now) +
                 std::min(2 * own_sync_time, kVoterWaitMax * options.disk_stall_timeout);
}

// A vote has arrived after the election timeout, from a voter with a slower disk. Term and log are
// unchanged since the campaign, so it goes on. The other voters repeat their responses.
void Raft::Core::ResumeCandidacy(const Moment& moment, NodeId voter) {
  KONSUL_CHECK(hard_state.vote == id && HardStateIsDurable(), "resumes without its own vote");
  role = Role::kCandidate;
  ResetElectionTimer(moment);
  vote_retry_due = moment.now + options.heartbeat_interval;
  votes = Votes{{id, true}, {voter, true}};
  AskForVotes(/*again=*/true);
  CountVotes(moment);
}

void Raft::Core::OwnVoteIsDurable(const Moment& moment) {
  votes->insert_or_assign(id, true);
  CountVotes(moment);
}

void Raft::Core::HandleVoteReply(const Moment& moment, const Message& message,
                                 const VoteReply& reply) {
  if (reply.pre) {
    // A grant is for the term that was asked about, a refusal comes in the present one.
    const Term expected = reply.granted ? hard_state.term + 1 : hard_state.term;
    if (role != Role::kPreCandidate || message.term != expected) return;
  } else if (role != Role::kCandidate) {
    if (reply.granted && IsUndecided()) ResumeCandidacy(moment, message.from);
    return;
  }
  if (mutation::On(Mutation::kCountRepeatedVotes) && reply.granted && (*votes)[message.from]) {
    for (const Member& voter : configuration().voters) {
      if (votes->emplace(voter.id, true).second) break;
    }
  }
  // Per voter, not per message: a repeated reply counts once, and a late refusal does not undo
  // a grant.
  (*votes)[message.from] |= reply.granted;
  CountVotes(moment);
}

void Raft::Core::CountVotes(const Moment& moment) {
  switch (Tally(electorate(), *votes)) {
    case VoteResult::kPending:
      break;
    case VoteResult::kLost:
      probe::Reached(role == Role::kCandidate ? Probe::kSplitVote : Probe::kPreVoteLost);
      if (role == Role::kCandidate) undecided_term = Term(0);
      BecomeFollower(moment, hard_state.term, NodeId(0));
      break;
    case VoteResult::kWon:
      if (role == Role::kPreCandidate) {
        // A quorum agrees that there is no leader.
        ShortenElectionTimeout(options.heartbeat_interval);
        Campaign(moment, /*transfer=*/false);
      } else {
        BecomeLeader(moment);
      }
      break;
  }
}

// Candidates: "if votes received from majority of servers: become leader".
void Raft::Core::BecomeLeader(const Moment& moment) {
  votes.reset();
  campaigns_by_transfer = false;
  undecided_term = Term(0);
  election_timeout_min = options.election_timeout;
  timeout_shortened = conceded = false;
  role = Role::kLeader;
  leader = id;
  leadership.emplace(Leadership{});  // clang 19 does not see the default within Core
  leadership->heartbeat_due = moment.now + options.heartbeat_interval;
  for (Index i = commit + 1; i <= log.last_index(); ++i) {
    leadership->uncommitted_bytes += log.At(i)->payload->size();
  }
  SyncFollowers(moment.now);
  // Commits, and so reveals, what earlier terms left behind (5.4.2, 8). It is also the first
  // AppendEntries of this term, which tells everybody who leads.
  AppendToLog(moment, Entry{.index = log.last_index() + 1, .term = hard_state.term});
}

// Two servers that ask each other at the same time would grant each other's pre-vote, campaign, and
// split the vote. The one with the greater id gives up, but only once: the other one may not be
// able to win.
void Raft::Core::ConcedePreVote(const Moment& moment, NodeId other, bool granted) {
  if (role != Role::kPreCandidate || !granted || other > id || conceded) return;
  probe::Reached(Probe::kPreVoteConceded);
  conceded = true;
  BecomeFollower(moment, hard_state.term, NodeId(0));
}

// ---- Voters -------------------------------------------------------------------------------------

// A server without a log is either new or has lost its disk; in the second case it may have voted,
// and entries may be committed because it had stored them. Nobody can tell the two apart. So a
// server without a log does not vote, and takes entries only as a learner. The servers of a new
// cluster all begin their logs themselves; all others begin as learners.
bool Raft::Core::MayTakePart() const { return !log.empty(); }

// RequestVote receiver: "grant if votedFor is null or candidateId, and candidate's log is at least
// as up-to-date as receiver's log". A pre-vote asks whether that would be the answer.
void Raft::Core::HandleVoteRequest(const Moment& moment, const Message& message,
                                   const VoteRequest& request) {
  // The election that this server is syncing its vote for is not over. A response that waited for
  // the disk would help to depose its winner.
  if (request.pre && !HardStateIsDurable()) return;
  const bool vote_is_free = message.term > hard_state.term || hard_state.vote == NodeId(0) ||
                            hard_state.vote == message.from;
  const bool up_to_date =
      log.IsUpToDate(request.last_index, request.last_term) &&
      std::pair(request.last_term, request.last_index) >= std::pair(lost.term, lost.index);
  bool granted = vote_is_free && MayTakePart() && up_to_date;
  if (!vote_is_free) probe::Reached(Probe::kVoteRefusedForOther);
  if (!MayTakePart()) probe::Reached(Probe::kVoteRefusedWithoutLog);
  if (vote_is_free && !up_to_date) probe::Reached(Probe::kVoteRefusedForLog);
  if (mutation::On(Mutation::kPromotedLearnerIsMute) && configurations.WasLearner(id)) {
    granted = false;
  }
  if (mutation::On(Mutation::kLeaderGrantsVote) && role == Role::kLeader && !request.pre) {
    Send(message.from, hard_state.term, VoteReply{.granted = true});
    return;
  }
  if (request.pre) {
    ConcedePreVote(moment, message.from, granted);
    Send(message.from, granted ? message.term : hard_state.term,
         VoteReply{.pre = true, .granted = granted});
    return;
  }
  if (granted) {
    if (role == Role::kPreCandidate) BecomeFollower(moment, hard_state.term, NodeId(0));
    hard_state.vote = message.from;
    ResetElectionTimer(moment);
  }
  // Send() holds a new vote back until it is durable.
  Send(message.from, hard_state.term, VoteReply{.granted = granted});
}

}  // namespace konsul::raft
