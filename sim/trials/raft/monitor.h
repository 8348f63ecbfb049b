// Calls one real Raft core and checks every result against the rules of the paper, the thesis and
// docs/internals/raft.md. After each call it checks the status, the next deadline, the writes and
// the messages. A message that no rule requires is a finding, as is a missing one.
//
// The monitor keeps the whole log, compacted or not, and an image of it for each write. Durability,
// the configuration and quorums are derived from those on demand.
//
//   monitor.cc       restarts, storage, output and status
//   elections.cc     terms, votes and timers
//   replication.cc   both ends of the log, flow control, reads, membership and transfers
//
// The monitor owns the core. Nothing suspends; findings go to the TrialRun.
#ifndef KONSUL_SIM_TRIALS_RAFT_MONITOR_H_
#define KONSUL_SIM_TRIALS_RAFT_MONITOR_H_

#include <algorithm>
#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "core/raft/raft.h"
#include "sim/trials/trial.h"

namespace konsul::sim::raft_trials {

inline constexpr NodeId kSelf{4};
inline constexpr NodeId kNobody{0};

bool Lists(const std::vector<raft::Member>& members, NodeId id);

// A log entry and the configuration in force at it. Logs share a Slot only if they share its
// prefix.
struct Slot {
  raft::Entry entry;
  Index configuration_index;
  const raft::Configuration* configuration = nullptr;
};
// By index, from a placeholder at 0.
using Log = std::vector<const Slot*>;
inline Index LastOf(const Log& log) { return Index(log.size() - 1); }

// The messages exchanged with one follower in this term.
struct Follower {
  Index match;
  Index next;
  bool pipelined = false;               // the logs are known to match before the appends in flight
  std::map<Index, size_t> in_flight;    // payload bytes of each append, by its last entry
  std::optional<Index> needs_snapshot;  // up to at least here
  raft::LogPosition once_had;           // before a disk rollback
  Instant heard;
  Instant progressed = Instant::Past();
  Instant echoed_clock = Instant::Past();
  uint64_t echoed_round = 0;
  Index known_commit;
  uint64_t known_round = 0;
  int heartbeats_due = 0;
  bool dismissed = false;                  // only its last heartbeat is still due
  std::deque<raft::AppendRequest> recent;  // for the scripted peer to respond to

  void ProbeAt(Index index) {
    next = index;
    pipelined = false;
    in_flight.clear();
    needs_snapshot.reset();
  }
  size_t BytesInFlight() const;
};

class Monitor {
 public:
  // Starts a server with an empty disk.
  Monitor(TrialRun& run, const raft::Options& options);

  // Append to any log. The monitor owns the slots.
  void Extend(Log& log, Term term, raft::EntryKind kind, raft::Payload payload);
  void Extend(Log& log, Term term, const raft::Configuration& configuration);

  // Inputs. Each is followed by Audit(); several proposals and reads may share one.
  // `sender` is the log from which an AppendRequest or a snapshot was made.
  void Receive(const raft::Message& message, const Log& sender);
  void ReceiveMalformed(const raft::Message& message) { core_->Step(Now(), message); }
  void InstallSnapshot(NodeId from, Term term, const Log& sender, Index index);
  void Restart();
  void Bootstrap(const raft::Configuration& first);
  void TickAt(Instant time);
  void WaitUntil(Instant time) { now_ = std::max(now_, time); }
  void FinishWrite();
  void Compact(Index upto);
  void Disconnect(NodeId peer, bool closed);
  void EndSnapshot(NodeId peer);
  void Propose(size_t bytes);
  void Read();
  void Reconfigure(const raft::Configuration& target);
  void Transfer(NodeId to);
  void Audit();

  // The expected state, from which the generator chooses inputs.
  const raft::Raft& core() const { return *core_; }
  Instant now() const { return now_; }
  raft::Role role() const { return role_; }
  bool leads() const { return role_ == raft::Role::kLeader; }
  Term term() const { return hard_.term; }
  NodeId leader() const { return leader_; }
  const Log& log() const { return log_; }
  Index last() const { return LastOf(log_); }
  Index base() const { return base_; }
  Index commit() const { return commit_; }
  Index applied() const { return applied_; }
  Term TermAt(Index index) const { return log_[index.value]->entry.term; }
  const raft::Configuration& configuration() const { return *log_.back()->configuration; }
  const std::map<NodeId, Follower>& followers() const { return reign_.followers; }
  bool writing() const { return images_.size() > 1; }
  bool VoteIsDurable() const { return images_.front().hard == hard_; }
  Instant Deadline() const;
  Instant StallDeadline() const;
  // The times at which a response to a vote request changes.
  std::array<Instant, 2> Protections() const {
    return {promised_until_, leader_heard_ + options_.election_timeout};
  }
  static raft::SnapshotPoint PointOf(const Log& log, Index index);

 private:
  using Body = decltype(raft::Message::body);
  struct Image {
    raft::HardState hard;
    Log log;
    Instant started;
    raft::LogPosition receipt;  // for Raft::Persisted
    bool restores = false;
  };
  struct Owed {
    raft::Message message;
    bool after_write;
  };
  struct PendingRead {
    uint64_t context;
    uint64_t round = 0;  // 0: not started
    Index index;
  };
  // One term of leadership.
  struct Reign {
    std::map<NodeId, Follower> followers;
    std::vector<PendingRead> reads;
    uint64_t round = 0;
    Instant heartbeat_due;
    NodeId successor;
    Instant transfer_ends = Instant::Never();
    bool successor_told = false;
    bool lease_released = false;
    Duration sync_time{};  // the longest recent commit without this server's disk
    Instant sync_time_expires = Instant::Past();
  };

  // The largest value that a majority of each voter set has reached.
  template <typename T>
  T QuorumValue(T own, T Follower::* field) const {
    const auto of = [&](NodeId id) { return id == kSelf ? own : reign_.followers.at(id).*field; };
    std::optional<T> best;
    const auto consider = [&](T value) {
      if (best && value <= *best) return;
      if (IsQuorum([&](NodeId id) { return of(id) >= value; })) best = value;
    };
    consider(own);
    for (const auto& [id, follower] : reign_.followers) consider(follower.*field);
    return best.value_or(own);
  }
  template <typename Predicate>
  bool IsQuorum(const Predicate& counts) const {
    for (const auto* voters : {&configuration().voters, &configuration().outgoing}) {
      size_t count = 0;
      for (const raft::Member& voter : *voters) count += counts(voter.id) ? 1 : 0;
      if (!voters->empty() && 2 * count <= voters->size()) return false;
    }
    return true;
  }

  // A draw of 0 gives the shortest timeout. Restart() checks the others.
  raft::Moment Now() const { return {now_, 0}; }
  void Owe(NodeId to, Term term, Body body, bool after_write = false);
  void ExpectCode(const char* call, const absl::Status& status, absl::StatusCode code);
  Index Durable() const;
  void AuditWrite(const raft::Ready& ready);
  void AuditMessage(const raft::Message& message, bool after_write);
  void AuditResults(const raft::Ready& ready);
  void AuditStatus();

  bool MayCampaign() const;
  Instant StepDownDeadline() const;
  void RestartTimer() { election_due_ = now_ + timeout_; }
  void ShortenTimeout(Duration to);
  void RestoreTimeout();
  void Follow(Term term, NodeId leader);
  void HearLeader(Term term, NodeId leader);
  void Campaign(raft::Role role, bool transfer);
  void RequestVotes();
  void CountVotes();
  void OnVoteRequest(const raft::Message& message, const raft::VoteRequest& request);
  void OnVoteReply(const raft::Message& message, const raft::VoteReply& reply);

  bool CommittedOwnTerm() const { return commit_ > Index(0) && TermAt(commit_) == hard_.term; }
  bool WindowIsOpen(const Follower& follower) const;
  bool HasNewsFor(const Follower& follower) const;
  uint64_t PayloadBytes(Index after, Index upto) const;
  Index LastAtMost(Index index, Term term) const;
  NodeId BestSuccessor() const;
  raft::CommitNews ExpectedNews() const;
  void OnAppend(const raft::Message& message, const raft::AppendRequest& append, const Log& sender);
  void OnAppendReply(Follower& follower, NodeId from, const raft::AppendReply& reply);
  void AdmitMembers();
  void AdvanceCommit();
  void SettleLeader();
  void AuditAppend(NodeId to, const raft::AppendRequest& append);
  void AuditFollowers();
  void AuditLease();

  TrialRun& run_;
  raft::Options options_;
  std::unique_ptr<raft::Raft> core_;
  std::deque<Slot> slots_;
  std::deque<raft::Configuration> configurations_;
  Instant now_{1000};
  Instant started_;

  raft::HardState hard_;
  Log log_;
  std::deque<Image> images_;  // the disk now, and after each write in progress
  Index snapshot_;
  Index base_;
  Index commit_;
  Index applied_;
  raft::CommitNews news_;
  raft::LogPosition lost_;

  raft::Role role_ = raft::Role::kFollower;
  NodeId leader_;
  Instant leader_heard_;
  Instant promised_until_;
  Instant election_due_;
  Instant retry_due_;
  Duration timeout_{};
  bool shortened_ = false;
  bool conceded_ = false;
  std::optional<Term> undecided_;  // of an own campaign
  bool by_transfer_ = false;
  std::map<NodeId, bool> votes_;
  Reign reign_;
  uint64_t contexts_ = 0;

  // Due in the next Audit(). AppendRequests have rules of their own.
  std::vector<Owed> owed_;
  raft::Ready due_;
};

}  // namespace konsul::sim::raft_trials

#endif  // KONSUL_SIM_TRIALS_RAFT_MONITOR_H_
