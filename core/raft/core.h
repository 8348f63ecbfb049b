// The state of one server and the rules on it. Private to core/raft.
//
//   plausible.cc    which message no member can have sent
//   step.cc         which message may pass, and to whom (paper 5.1: terms)
//   election.cc     followers, candidates, votes, timers (5.2, 5.4.1; thesis 9.6, 6.2, 4.2.3)
//   replication.cc  the log, at both ends, and the commit index (5.3, 5.4.2; thesis 10.2)
//   membership.cc   configurations and who follows (paper 6; thesis 4)
//   transfer.cc     the leader hands over (thesis 3.10)
//   snapshot.cc     a log that begins later than at 1 (paper 7)
//   read_index.cc   reads that need no log entry (thesis 6.4), with a quorum or with a lease
//   ready.cc        output, durability (thesis 10.2.1), and the public class
//   invariants.cc   what must hold after every step
#ifndef KONSUL_CORE_RAFT_CORE_H_
#define KONSUL_CORE_RAFT_CORE_H_

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "core/base/ids.h"
#include "core/base/mutation.h"
#include "core/base/time.h"
#include "core/raft/configuration_history.h"
#include "core/raft/invariants.h"
#include "core/raft/persist_queue.h"
#include "core/raft/progress.h"
#include "core/raft/quorum.h"
#include "core/raft/raft.h"
#include "core/raft/raft_log.h"
#include "core/raft/read_queue.h"

namespace konsul::raft {

struct Raft::Core {
  // What only a leader knows, for the term of its leadership.
  struct Leadership {
    std::map<NodeId, Progress> followers;  // all members but this server, and who is departing
    ReadQueue reads;
    Instant heartbeat_due;
    // Commits up to this index are sent at once, and later ones at `notice_due`.
    Index expedited;
    Instant notice_due = Instant::Never();
    struct Transfer {
      NodeId to;
      Instant gives_up;
      bool told = false;
    };
    std::optional<Transfer> transfer;
    // A TimeoutNow is or was on its way: followers may be asked to break their promises.
    bool lease_released = false;
    // Payload bytes of the entries behind the commit index.
    uint64_t uncommitted_bytes = 0;
    // The longest that the other voters have recently taken to commit an entry without this
    // server's disk, and when that measurement expires.
    Duration quorum_sync_time{};
    Instant quorum_sync_expires = Instant::Past();
  };

  Core(NodeId id, const Options& options, Recovered recovered, const Moment& moment);

  using Body = decltype(Message::body);

  // ---- plausible.cc
  absl::Status Check(const Message& message) const;
  absl::Status CheckTerm(Term term) const;
  absl::Status CheckLeader(NodeId from, Term term) const;
  absl::Status CheckAppend(const Message& message, const AppendRequest& request) const;
  absl::Status CheckSnapshot(NodeId from, Term term, const SnapshotPoint& point) const;
  // ---- step.cc
  void Step(const Moment& moment, Message message);
  bool IsWellFormed(const Message& message) const;
  // True when vote requests for the term `asked` are ignored, because a leader is alive or may hold
  // a lease.
  bool ProtectsLeader(Instant now, Term asked) const;
  void RefuseOldTerm(const Message& message);
  void BecomeFollower(const Moment& moment, Term new_term, NodeId new_leader);

  // ---- election.cc
  void ElectionTimeout(const Moment& moment);
  void PreCampaign(const Moment& moment);
  void Campaign(const Moment& moment, bool transfer);
  void AskForVotes(bool again);
  void BecomeLeader(const Moment& moment);
  void HandleVoteRequest(const Moment& moment, const Message& message, const VoteRequest& request);
  void HandleVoteReply(const Moment& moment, const Message& message, const VoteReply& reply);
  void CountVotes(const Moment& moment);
  void ConcedePreVote(const Moment& moment, NodeId other, bool granted);
  void OwnVoteIsDurable(const Moment& moment);
  void ResetElectionTimer(const Moment& moment);
  Instant QuorumDeadline() const;
  // When the write under way has taken so long that the disk counts as stuck.
  void NoteLoss(LeaderLoss how) {
    if (leader != NodeId(0)) loss = how;
  }
  Instant DiskStallDeadline() const { return writes.oldest() + options.disk_stall_timeout; }
  // When this leader's disk is so much slower than the others that it has to step down.
  Instant SlowLeaderDeadline() const;
  void NoteQuorumSync(Instant now);
  void WaitForSlowVoters(Instant now, Duration own_sync_time);
  bool IsUndecided() const {
    return undecided_term != Term(0) && undecided_term == hard_state.term;
  }
  void ResumeCandidacy(const Moment& moment, NodeId voter);
  void OnLeaderClosed(const Moment& moment);
  // Shortens the next election timeout to `first`, once for each lost leader.
  void ShortenElectionTimeout(Duration first);
  void OnLeaderContact(const Moment& moment);
  bool MayTakePart() const;
  void Tick(const Moment& moment);
  Instant NextDeadline() const;

  // ---- replication.cc, the leader's end
  absl::StatusOr<Proposed> Propose(const Moment& moment, Payload payload);
  void AppendToLog(const Moment& moment, Entry entry);
  void HandleAppendReply(const Moment& moment, const Message& message, const AppendReply& reply);
  void AdvanceCommit(const Moment& moment);
  void ExpediteCommit(Index index);
  bool IsBatching(const Progress& follower) const;
  bool CanSendEntries(const Progress& follower) const;
  bool NeedsUpdate(const Progress& follower) const;
  void SendEntries(Instant now, NodeId peer, Progress& follower);
  void SendHeartbeat(Instant now, NodeId peer, Progress& follower);
  void SendHeartbeats(Instant now);
  void SendUpdates(Instant now);
  void PeerUnreachable(const Moment& moment, NodeId peer, bool closed);
  AppendRequest AppendRequestTo(NodeId peer, Index next) const;
  bool IsOverloaded() const;
  // ---- replication.cc, the follower's end
  void HandleAppendRequest(const Moment& moment, const Message& message, AppendRequest request);
  void TruncateLogFrom(Index from);

  // ---- membership.cc
  absl::StatusOr<Proposed> ProposeConfiguration(const Moment& moment, const Configuration& target);
  void SyncFollowers(Instant now);
  void ConfigurationCommitted(const Moment& moment);
  const Configuration& electorate() const;
  bool MayCampaign() const;

  // ---- transfer.cc
  absl::Status TransferLeadership(const Moment& moment, NodeId to);
  NodeId FurthestVoter() const;
  void TransferStep();
  void SendTimeoutNow(NodeId to);
  void HandleTimeoutNow(const Moment& moment, const Message& message);

  // ---- snapshot.cc
  void Compact(Index upto);
  SnapshotPoint PointAt(Index index) const;
  void InstallSnapshot(const Moment& moment, NodeId from, Term term, const SnapshotPoint& point);
  void AcceptSnapshot(const SnapshotPoint& point);
  void SnapshotEnded(NodeId to);

  // ---- read_index.cc
  absl::StatusOr<Index> LeaseRead(Instant now) const;
  absl::Status ReadIndex(uint64_t context);
  bool CanStartReadRound() const;
  void StartReadRound();
  void ConfirmReads();
  CommitNews LatestCommitNews() const;

  // ---- ready.cc
  bool HasReady() const;
  Ready TakeReady(const Moment& moment);
  void Persisted(const Moment& moment, Index last_index, Term last_term);
  bool Fires(BuggifySite site) const {
    return options.buggify != nullptr && options.buggify->Fires(site);
  }
  bool HardStateIsDurable() const { return writes.durable() == hard_state; }
  Index ApplicableUpTo() const { return std::min(commit, log.durable()); }
  bool MayApply() const {
    if (mutation::On(Mutation::kFollowersNeverApply) && role != Role::kLeader) return false;
    return applied < ApplicableUpTo();
  }
  // A message that promises nothing but may reveal the term or the vote: it leaves at once when
  // those are durable, and otherwise after them.
  void Send(NodeId to, Term term, Body body);
  // A message that promises what was changed or handed out so far.
  void SendAfterPersist(NodeId to, Term term, Body body);

  const Configuration& configuration() const { return configurations.current(); }
  // The largest value that a majority of the voters has reached, `own` being this server's and
  // `of(progress)` that of each other one. With two configurations in force, a majority of each.
  template <typename T, typename Function>
  T MajorityOf(T own, Function of) const {
    if (mutation::On(Mutation::kOneVoteCounter) && configuration().joint()) {
      return MajorityIn(configuration().EitherVoters(), own, of);
    }
    const T incoming = MajorityIn(configuration().voters, own, of);
    if (!configuration().joint()) return incoming;
    return std::min(incoming, MajorityIn(configuration().outgoing, own, of));
  }
  template <typename T, typename Function>
  T MajorityIn(const std::vector<Member>& voters, T own, Function of) const {
    absl::InlinedVector<T, 8> values;
    for (const Member& voter : voters) {
      values.push_back(voter.id == id ? own : of(leadership->followers.at(voter.id)));
    }
    return MajorityReached(absl::MakeSpan(values));
  }

  const NodeId id;
  const Options options;

  // Persistent, as of memory; `writes` knows what of it is on disk (paper, figure 2).
  HardState hard_state;
  RaftLog log;
  ConfigurationHistory configurations;  // derived from the log
  PersistQueue writes;

  // Volatile on every server.
  Role role = Role::kFollower;
  NodeId leader;
  LeaderLoss loss = LeaderLoss::kNone;
  Index commit;
  Index applied;  // handed out in Ready::committed
  Instant election_due;
  Instant leader_heard = Instant::Past();
  const Instant began;
  CommitNews told;  // by a leader, or known as one; see LatestCommitNews
  // This server's disk went back to an older state, and it had everything up to here. Some of it
  // may be committed because of that. So until it has all that is committed again, it does not
  // stand for election, and votes as if it had not lost anything. 0/0: nothing is missing.
  LogPosition lost;
  // Until then nobody else is helped to lead (Options::lease_promise).
  Instant promised_until;
  // The next election timeout is drawn from this to 1.6 times this: election_timeout while there
  // may be a leader, less once it is certain that there is none.
  Duration election_timeout_min;
  // Since the last message of a leader: the election timeout was shortened; this server has
  // conceded a pre-vote.
  bool timeout_shortened = false;
  bool conceded = false;
  // The term that this server has campaigned in, until that election is decided. Votes for it still
  // count after the election timeout. It is volatile, so that no server leads a term twice.
  Term undecided_term;

  // Volatile, in one role each.
  std::optional<Votes> votes;            // kPreCandidate, kCandidate
  Instant vote_retry_due;                // the same
  bool campaigns_by_transfer = false;    // kCandidate
  std::optional<Leadership> leadership;  // kLeader

  // What the next Ready will hold of messages and reads.
  Ready out;

  mutable Invariants invariants;
};

}  // namespace konsul::raft

#endif  // KONSUL_CORE_RAFT_CORE_H_
