#include "core/server/raft_driver.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/status.h"

namespace konsul::server {
namespace {

raft::Moment MomentOf(const env::Env& env, env::Random& random) {
  return {env.clock.Now(), random.Next()};
}

// For inputs on a request's fiber, whose handler would contain the exception and leave Raft half
// changed (core/base/contain.h).
auto EndOnException(const auto& input) noexcept { return input(); }

// Longer than a sync or a nearby client's round trip, and short for a watcher on a follower.
constexpr Duration kBatchDelay = 1ms;

raft::Options ForServer(raft::Options options, const env::Env& env) {
  options.batch_delay = kBatchDelay;
  options.buggify = env.scheduler.buggify();
  return options;
}

}  // namespace

RaftDriver::RaftDriver(const env::Env& env, NodeId id, const raft::Options& options,
                       raft::Recovered recovered, Observer* observer)
    : env_(env),
      random_(env.random.Fork("raft")),
      observer_(observer),
      raft_(id, ForServer(options, env), std::move(recovered), MomentOf(env, random_)),
      election_timeout_(options.election_timeout),
      wakes_(env.scheduler),
      changed_(env.scheduler) {
  if (observer_ != nullptr) observer_->OnStart(raft_);
}

RaftDriver::~RaftDriver() {
  if (observer_ != nullptr) observer_->OnEnd();
}

raft::Moment RaftDriver::Now() { return MomentOf(env_, random_); }

// A follower's only deadline is its election timeout.
Instant RaftDriver::NextDeadline() const {
  const raft::Status status = raft_.status();
  if (abstains_ && status.role != raft::Role::kLeader) return Instant::Never();
  const bool has_only_begun = status.last_index <= Index(1);
  return elections_held_ && has_only_begun ? Instant::Never() : raft_.NextDeadline();
}

void RaftDriver::AllowElections() {
  elections_held_ = false;
  WakeIfNeeded();
}

void RaftDriver::Abstain(bool abstains) {
  abstains_ = abstains;
  WakeIfNeeded();
}

void RaftDriver::WakeIfNeeded() {
  // A follower can lose its leader and hear from it again before NoteChanges runs. Requests that
  // began to wait in between need a wake-up too.
  const bool differs = raft_.status().leader != leader_;
  if (std::exchange(leader_differs_, differs) && !differs) changed_.NotifyAll();
  // A hint may have brought the next deadline forward.
  if (raft_.HasReady() || NextDeadline() < waits_until_) wakes_.WakeOne();
}

absl::Status RaftDriver::Bootstrap(const raft::Configuration& configuration) {
  const absl::Status status = raft_.Bootstrap(Now(), configuration);
  WakeIfNeeded();
  return status;
}

void RaftDriver::Step(raft::Message message) {
  if (observer_ != nullptr) observer_->OnStep(message);
  raft_.Step(Now(), std::move(message));
  WakeIfNeeded();
}

absl::StatusOr<raft::Raft::Proposed> RaftDriver::Propose(raft::Payload payload) {
  auto proposed = EndOnException([&] { return raft_.Propose(Now(), std::move(payload)); });
  WakeIfNeeded();
  return proposed;
}

absl::Status RaftDriver::ReadIndex(uint64_t context) {
  const absl::Status status = EndOnException([&] { return raft_.ReadIndex(Now(), context); });
  WakeIfNeeded();
  return status;
}

void RaftDriver::ExpediteCommit(Index index) {
  raft_.ExpediteCommit(index);
  WakeIfNeeded();
}

void RaftDriver::Persisted(Index last_index, Term last_term) {
  raft_.Persisted(Now(), last_index, last_term);
  if (observer_ != nullptr) observer_->OnPersisted(raft_);
  WakeIfNeeded();
}

void RaftDriver::PeerUnreachable(NodeId peer, bool closed) {
  raft_.PeerUnreachable(Now(), peer, closed);
  WakeIfNeeded();
}

absl::StatusOr<Index> RaftDriver::LeaseRead() {
  // The clock as it is now, not as it was when the loop began: the process may have been stopped.
  return raft_.LeaseRead(raft::Moment{env_.clock.Now()});
}

absl::StatusOr<raft::Raft::Proposed> RaftDriver::ProposeConfiguration(
    const raft::Configuration& target) {
  auto proposed = EndOnException([&] { return raft_.ProposeConfiguration(Now(), target); });
  WakeIfNeeded();
  return proposed;
}

absl::Status RaftDriver::TransferLeadership(NodeId to) {
  const absl::Status status = EndOnException([&] { return raft_.TransferLeadership(Now(), to); });
  WakeIfNeeded();
  return status;
}

void RaftDriver::InstallSnapshot(NodeId from, Term term, const raft::SnapshotPoint& point) {
  raft_.InstallSnapshot(Now(), from, term, point);
  WakeIfNeeded();
}

void RaftDriver::SnapshotEnded(NodeId to) {
  raft_.SnapshotEnded(Now(), to);
  WakeIfNeeded();
}

absl::Status RaftDriver::Run(const Dispatch& dispatch, const LeaderChanged& leader_changed) {
  env_.scheduler.MakeUrgent();
  while (true) {
    if (env_.clock.Now() >= NextDeadline()) Tick();
    NoteChanges(leader_changed);
    if (!raft_.HasReady()) {
      waits_until_ = NextDeadline();
      const uint64_t slice = env_.scheduler.switches();
      const absl::Status status = wakes_.Wait(waits_until_);
      NoteStall(slice);
      waits_until_ = Instant::Past();
      if (absl::IsCancelled(status)) return status;
      continue;
    }
    raft::Ready ready = raft_.TakeReady(Now());
    if (observer_ != nullptr) observer_->OnReady(raft_, ready);
    dispatch(std::move(ready));
  }
}

void RaftDriver::Tick() {
  const raft::Moment moment = Now();
  for (const raft::FollowerStatus& follower : raft_.followers()) {
    follower_silence_.Add(follower.heard, moment.now);
  }
  raft_.Tick(moment);
}

void RaftDriver::NoteStall(uint64_t since) {
  const Instant now = env_.clock.Now();
  const fiber::Slice& slice = env_.scheduler.slices().last_stall;
  if (slice.number >= since && !slice.task.empty()) {
    stall_ = absl::StrCat("stall: ", slice.task, " held this server's event loop for ",
                          ToMillis(slice.time), " ms");
    stalled_at_ = now;
  } else if (now - election_timeout_ / 2 > waits_until_) {
    stall_ = absl::StrCat("stall: this server was paused or short of CPU time for ",
                          ToMillis(now - waits_until_), " ms");
    stalled_at_ = now;
  }
}

std::string RaftDriver::ElectionReason(raft::LeaderLoss loss) const {
  using enum raft::LeaderLoss;
  if (loss == kTransfer) return "leadership transfer";
  if (loss == kSlowDisk) return "slow disk: the followers sync much faster than this server";
  if (env_.clock.Now() < stalled_at_ + 2 * election_timeout_) return stall_;
  if (loss == kClosedConnection) return "the leader closed its connection, as when it stops";
  if (loss == kSilentFollowers) return "lost messages: no majority responded to this server";
  if (loss == kSilentLeader)
    return "lost messages, unless the last leader's log reports a stall or a slow disk";
  return "another server started the election; its log has the reason";
}

void RaftDriver::NoteChanges(const LeaderChanged& leader_changed) {
  const raft::Status status = raft_.status();
  if (status.role == raft::Role::kCandidate && status.term > last_candidacy_) {
    last_candidacy_ = status.term;
    ++elections_;
  }
  if (status.configuration_index != configuration_index_) {
    configuration_index_ = status.configuration_index;
    changed_.NotifyAll();
  }
  if (status.leader == leader_) return;
  const NodeId before = std::exchange(leader_, status.leader);
  leader_differs_ = false;
  leader_changed(before);
  if (before != NodeId()) election_reason_ = ElectionReason(status.loss);
  const LogField term = {"term", status.term.value}, reason = {"reason", election_reason_};
  if (leader_ != NodeId()) ++leader_changes_;
  if (leader_ == status.id) {
    ++leaderships_;
    env_.logger.Info("raft", "elected leader", {term, reason});
  } else if (leader_ != NodeId()) {
    env_.logger.Info("raft", "following a leader",
                     {{"leader", ToHex(leader_.value)}, term, reason});
  } else {
    env_.logger.Warn("raft", "no leader is known", {term, reason});
  }
  changed_.NotifyAll();
}

absl::Status RaftDriver::AwaitLeaderOtherThan(NodeId seen, Instant deadline) {
  return changed_.Await(
      [&] {
        const NodeId leader = raft_.status().leader;
        return leader != seen && leader != NodeId();
      },
      deadline);
}

}  // namespace konsul::server
