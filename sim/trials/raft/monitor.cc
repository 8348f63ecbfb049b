#include "sim/trials/raft/monitor.h"

#include <tuple>
#include <utility>

namespace konsul::sim::raft_trials {
namespace {

Index CommonPrefix(const Log& a, const Log& b) {
  const auto differs = std::mismatch(a.begin(), a.end(), b.begin(), b.end()).first;
  return Index(static_cast<uint64_t>(differs - a.begin()) - 1);
}

// For all but AppendRequests.
std::array<uint64_t, 11> Fields(const raft::Message& message) {
  const auto with = [&](auto... fields) {
    return std::array<uint64_t, 11>{message.from.value, message.to.value, message.term.value,
                                    message.body.index(), static_cast<uint64_t>(fields)...};
  };
  if (const auto* vote = std::get_if<raft::VoteRequest>(&message.body)) {
    return with(vote->pre, vote->transfer, vote->last_index.value, vote->last_term.value);
  }
  if (const auto* reply = std::get_if<raft::VoteReply>(&message.body)) {
    return with(reply->pre, reply->granted);
  }
  if (const auto* reply = std::get_if<raft::AppendReply>(&message.body)) {
    return with(reply->success, reply->match_or_rejected.value, reply->hint_index.value,
                reply->hint_term.value, reply->read_round, reply->sent);
  }
  return with();
}

// Removes `taken` from the front of `due`; false if it is not there.
template <typename T, typename Same>
bool Consume(std::vector<T>& due, const std::vector<T>& taken, Same same) {
  const auto [rest, extra] =
      std::mismatch(due.begin(), due.end(), taken.begin(), taken.end(), same);
  due.erase(due.begin(), rest);
  return extra == taken.end();
}

}  // namespace

bool Lists(const std::vector<raft::Member>& members, NodeId id) {
  return std::any_of(members.begin(), members.end(),
                     [id](const raft::Member& member) { return member.id == id; });
}

Monitor::Monitor(TrialRun& run, const raft::Options& options) : run_(run), options_(options) {
  log_ = {&slots_.emplace_back(Slot{.configuration = &configurations_.emplace_back()})};
  images_.push_back({.log = log_});
  Restart();
}

void Monitor::Extend(Log& log, Term term, raft::EntryKind kind, raft::Payload payload) {
  Slot& slot = slots_.emplace_back(*log.back());
  slot.entry = {Index(log.size()), term, kind, std::move(payload)};
  log.push_back(&slot);
}

void Monitor::Extend(Log& log, Term term, const raft::Configuration& configuration) {
  Extend(log, term, raft::EntryKind::kConfiguration, raft::MakePayload(configuration.Encode()));
  slots_.back().configuration_index = LastOf(log);
  slots_.back().configuration = &configurations_.emplace_back(configuration);
}

raft::SnapshotPoint Monitor::PointOf(const Log& log, Index index) {
  const Slot& slot = *log[index.value];
  return {{index, slot.entry.term}, slot.configuration_index, *slot.configuration};
}

// Writes in progress are lost, but recovery completes the installation of a snapshot. Storage may
// return entries that the snapshot covers.
void Monitor::Restart() {
  while (std::any_of(images_.begin() + 1, images_.end(), [](auto& at) { return at.restores; })) {
    images_.pop_front();
  }
  images_.resize(1);
  hard_ = images_.front().hard;
  log_ = images_.front().log;
  env::Random& random = run_.random();
  commit_ = applied_ = Index(random.Between(snapshot_.value, applied_.value));
  const Index first(random.Chance(1, 2) ? snapshot_.value + 1
                                        : 1 + random.Below(snapshot_.value + 1));
  base_ = first == Index(1) ? Index(0) : std::min(first, snapshot_);
  raft::Recovered recovered{hard_, PointOf(log_, snapshot_), {}, applied_};
  for (Index i = first; i <= last(); ++i) recovered.entries.push_back(log_[i.value]->entry);
  run_.Note("start: snapshot ", snapshot_.value, ", log ", first.value, "..", last().value);

  role_ = raft::Role::kFollower;
  leader_ = kNobody;
  reign_ = {};
  news_ = {};
  lost_ = {};
  undecided_.reset();
  started_ = now_;
  promised_until_ = now_ + std::min(options_.lease_promise, options_.election_timeout);
  RestoreTimeout();
  RestartTimer();
  const uint64_t draw = MayCampaign() ? random.Next() : 0;
  core_ =
      std::make_unique<raft::Raft>(kSelf, options_, std::move(recovered), raft::Moment{now_, draw});
  if (draw == 0) return;
  election_due_ = core_->NextDeadline();
  run_.Expect(election_due_ >= now_ + timeout_ && election_due_ < now_ + timeout_ * 8 / 5, "timers",
              "election timeout ", (election_due_ - now_).count(), " is not 1 to 1.6 times ",
              timeout_.count());
}

void Monitor::Bootstrap(const raft::Configuration& first) {
  run_.Note("bootstrap");
  const absl::Status status = core_->Bootstrap(Now(), first);
  if (last() > Index(0)) {
    ExpectCode("Bootstrap", status, absl::StatusCode::kFailedPrecondition);
  } else if (first.voters.empty()) {
    ExpectCode("Bootstrap", status, absl::StatusCode::kInvalidArgument);
  } else {
    ExpectCode("Bootstrap", status, absl::StatusCode::kOk);
    hard_.term = std::max(hard_.term, Term(1));
    Extend(log_, Term(1), first);
    RestartTimer();
  }
}

// An entry is durable if it is on disk now and after every write in progress.
Index Monitor::Durable() const {
  Index durable = last();
  for (const Image& image : images_) durable = std::min(durable, CommonPrefix(log_, image.log));
  return std::max(durable, snapshot_);
}

void Monitor::FinishWrite() {
  run_.Note("write finishes");
  images_.pop_front();
  core_->Persisted(Now(), images_.front().receipt.index, images_.front().receipt.term);
  if (leads()) AdvanceCommit();
  if (role_ != raft::Role::kCandidate || !VoteIsDurable()) return;
  votes_[kSelf] = true;
  // A candidate with a slow disk gives the voters twice its own time.
  const Duration taken = now_ - images_.front().started;
  if (taken <= options_.heartbeat_interval) return;
  election_due_ =
      std::max(election_due_, now_) + std::min(2 * taken, 5 * options_.disk_stall_timeout);
}

void Monitor::Compact(Index upto) {
  run_.Note("compact up to ", upto.value);
  snapshot_ = Index(run_.random().Between(std::max(snapshot_, upto).value, applied_.value));
  run_.Expect(core_->PointAt(snapshot_) == PointOf(log_, snapshot_), "snapshots",
              "wrong term or configuration for a snapshot at ", snapshot_.value);
  core_->Compact(upto);
  base_ = std::max(base_, upto);
  for (auto& [id, follower] : reign_.followers) {
    if (!follower.needs_snapshot && follower.next <= base_) follower.ProbeAt(base_ + 1);
  }
}

// Paper, figure 13.
void Monitor::InstallSnapshot(NodeId from, Term term, const Log& sender, Index index) {
  run_.Note("snapshot from ", from.value, " t", term.value, " up to ", index.value);
  const raft::SnapshotPoint point = PointOf(sender, index);
  core_->InstallSnapshot(Now(), from, term, point);
  if (term < std::max(hard_.term, point.last.term)) return;
  HearLeader(term, from);
  if (CommonPrefix(log_, sender) < index) {
    log_ = sender;
    log_.resize(index.value + 1);
    snapshot_ = base_ = applied_ = index;
    due_.restore = point.last;
  }
  commit_ = std::max(commit_, index);
  Owe(from, term,
      raft::AppendReply{.success = true, .match_or_rejected = index, .sent = Instant::Past().ns},
      /*after_write=*/true);
}

void Monitor::Owe(NodeId to, Term term, Body body, bool after_write) {
  owed_.push_back({{kSelf, to, term, std::move(body)}, after_write});
}

void Monitor::ExpectCode(const char* call, const absl::Status& status, absl::StatusCode code) {
  run_.Expect(status.code() == code, "results", call, " returned code ", status.raw_code(), " (",
              status.message(), "), expected ", static_cast<int>(code));
}

void Monitor::Audit() {
  CountVotes();
  if (leads()) SettleLeader();
  while (run_.ok() && core_->HasReady()) {
    const raft::Ready ready = core_->TakeReady(Now());
    run_.Expect(!ready.empty(), "wake-ups", "HasReady() was true, but the Ready is empty");
    AuditWrite(ready);
    for (const raft::Message& message : ready.messages) AuditMessage(message, false);
    for (const raft::Message& message : ready.messages_after_persist) AuditMessage(message, true);
    AuditResults(ready);
  }
  run_.Expect(images_.back().hard == hard_ && images_.back().log == log_, "writes",
              "a change of the term, vote or log was not handed to storage");
  run_.Expect(applied_ == std::min(commit_, Durable()), "apply", "applied ", applied_.value, " of ",
              commit_.value, " committed");
  run_.Expect(due_.empty(), "results", due_.reads.size(), " reads, ", due_.failed_reads.size(),
              " failed reads and ", due_.gone_back.size(), " rollbacks were not reported");
  if (!owed_.empty()) run_.Expect(false, "messages", "missing ", raft::Describe(owed_[0].message));
  if (!run_.ok()) return;
  AuditFollowers();
  AuditStatus();
  AuditLease();
  core_->CheckInvariants();
}

// A write holds exactly the difference to the previous one.
void Monitor::AuditWrite(const raft::Ready& ready) {
  const Image& previous = images_.back();
  const auto hard = hard_ == previous.hard ? std::nullopt : std::optional(hard_);
  run_.Expect(ready.hard_state == hard, "writes", "wrong hard state in term ", hard_.term.value);
  run_.Expect(ready.restore == std::exchange(due_.restore, std::nullopt), "writes",
              "the log must be reset if and only if it lacks the snapshot's last entry");
  Index index = std::max(base_, CommonPrefix(log_, previous.log));
  if (!run_.Expect(ready.entries.size() == last() - index, "writes", ready.entries.size(),
                   " entries written, expected ", last() - index)) {
    return;
  }
  for (const raft::Entry& entry : ready.entries) {
    run_.Expect(entry == log_[(++index).value]->entry, "writes", "wrong entry ", entry.index.value);
  }
  if (ready.NeedsPersist()) {
    images_.push_back({hard_, log_, now_, ready.LastPersisted(), ready.restore.has_value()});
  }
}

// A message waits for storage if it depends on a write, and only then (thesis 3.8, 10.2.1).
void Monitor::AuditMessage(const raft::Message& message, bool after_write) {
  bool must_wait = !VoteIsDurable();
  bool expected = message.term == hard_.term && message.from == kSelf;
  if (const auto* append = std::get_if<raft::AppendRequest>(&message.body)) {
    AuditAppend(message.to, *append);
  } else {
    const auto owed = std::find_if(owed_.begin(), owed_.end(), [&](const Owed& each) {
      return Fields(each.message) == Fields(message);
    });
    expected = owed != owed_.end();
    if (expected) {
      must_wait |= owed->after_write;
      owed_.erase(owed);
    }
  }
  if (!expected) {
    run_.Expect(false, "messages", "sent ", raft::Describe(message), ", expected ",
                owed_.empty() ? "nothing" : raft::Describe(owed_[0].message));
  } else if (after_write != must_wait) {
    run_.Expect(false, "persistence-order", raft::Describe(message),
                must_wait ? " does not wait for storage" : " waits for storage needlessly");
  }
}

void Monitor::AuditResults(const raft::Ready& ready) {
  run_.Expect(ready.committed.size() <= options_.apply_entries_max, "apply", "batch of ",
              ready.committed.size());
  for (const raft::Entry& entry : ready.committed) {
    ++applied_;
    run_.Expect(applied_ <= commit_ && entry == log_[applied_.value]->entry, "apply", "entry ",
                entry.index.value, " applied as ", applied_.value, " of ", commit_.value);
  }
  const auto same_read = [](auto a, auto b) {
    return a.context == b.context && a.index == b.index;
  };
  run_.Expect(Consume(due_.reads, ready.reads, same_read), "reads",
              "a read was confirmed without a quorum or at the wrong index");
  run_.Expect(Consume(due_.failed_reads, ready.failed_reads, std::equal_to()), "reads",
              "a read failed although leadership was not lost");
  const auto same_rollback = [](auto a, auto b) {
    return std::tie(a.peer, a.had, a.has) == std::tie(b.peer, b.had, b.has);
  };
  run_.Expect(Consume(due_.gone_back, ready.gone_back, same_rollback), "rollback",
              "a disk rollback was reported without proof");
  for (const NodeId id : ready.snapshots) {
    Follower& follower = reign_.followers[id];
    run_.Expect(WindowIsOpen(follower) && follower.next <= base_, "snapshots",
                "needless snapshot for ", id.value);
    follower.ProbeAt(follower.next);
    follower.needs_snapshot = base_;
  }
}

void Monitor::AuditStatus() {
  const auto expect = [&](const char* name, auto found, auto expected) {
    run_.Expect(found == expected, "status", name, " is ", found, ", expected ", expected);
  };
  const raft::Status status = core_->status();
  expect("role", raft::RoleName(status.role), raft::RoleName(role_));
  const std::tuple<const char*, uint64_t, uint64_t> fields[] = {
      {"term", status.term.value, hard_.term.value},
      {"vote", status.vote.value, hard_.vote.value},
      {"leader", status.leader.value, leader_.value},
      {"commit index", status.commit.value, commit_.value},
      {"applied index", status.applied.value, applied_.value},
      {"last index", status.last_index.value, last().value},
      {"last term", status.last_term.value, TermAt(last()).value},
      {"durable index", status.durable_index.value, Durable().value},
      {"log base", status.log_base.value, base_.value},
      {"configuration", status.configuration_index.value, log_.back()->configuration_index.value},
      {"successor", status.transfer.value, reign_.successor.value},
      {"uncommitted bytes", status.uncommitted_bytes, leads() ? PayloadBytes(commit_, last()) : 0},
      {"known commit index", core_->commit_news().index.value, ExpectedNews().index.value}};
  for (const auto& [name, found, expected] : fields) expect(name, found, expected);
  expect("time of the known commit index", core_->commit_news().at.ns, ExpectedNews().at.ns);
  expect("next deadline", core_->NextDeadline().ns, Deadline().ns);
  run_.Expect(core_->configuration() == configuration(), "status",
              "the configuration is not the last one in the log");
  const Index index(run_.random().Below(last().value + 2));
  const raft::Entry* entry = core_->EntryAt(index);
  run_.Expect(index > base_ && index <= last()
                  ? entry != nullptr && *entry == log_[index.value]->entry
                  : entry == nullptr,
              "status", "wrong EntryAt(", index.value, ")");
}

}  // namespace konsul::sim::raft_trials
