#include "sim/cluster/oracles.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/report/recorder.h"

namespace konsul::cluster {

size_t Oracles::TakeNewLeaders() {
  const size_t now = servers.elections.terms_with_leader();
  const size_t fresh = now - leaders_told_;
  leaders_told_ = now;
  return fresh;
}

size_t Oracles::TakeNewConfigurations() {
  const size_t now = servers.configurations.changes();
  const size_t fresh = now - configurations_told_;
  configurations_told_ = now;
  return fresh;
}

void NodeObserver::Mute(bool muted) {
  muted_ = muted;
  if (muted) raft_ = nullptr;
  if (recorder() == nullptr) return;
  if (muted) {
    recorder()->OnDown(number_);
  } else {
    recorder()->OnUp(number_);
  }
}

void NodeObserver::Forget() {
  for (checkers::ServerOracle* oracle : oracles_.all) oracle->Wiped(id_);
  id_ = NodeId(0);
  applied_ = base_ = configuration_index_ = Index(0);
}

void NodeObserver::RolledBack() {
  rolled_back_ = true;
  for (checkers::ServerOracle* oracle : oracles_.all) oracle->RolledBack(id_);
}

raft::Status NodeObserver::StatusOf(const raft::Raft& raft) const {
  raft::Status status = raft.status();
  status.id.value += copy_;
  return status;
}

void NodeObserver::OnStart(const raft::Raft& raft) {
  if (muted_) return;
  raft_ = &raft;
  const raft::Status status = StatusOf(raft);
  // The one before had left, and its data are gone.
  if (id_ != NodeId(0) && id_ != status.id) Forget();
  id_ = status.id;
  if (std::exchange(rolled_back_, false) && applied_ > status.last_index) {
    oracles_.entries_rolled_back += applied_ - status.last_index;
  }
  applied_ = status.applied;
  restores_.reset();
  hard_states_.clear();
  base_ = status.log_base;
  checkers::ServerOracle::Recovered recovered{address_, status, raft.PointAt(base_), {}};
  for (Index i = base_ + 1; i <= status.last_index; ++i) recovered.log.push_back(*raft.EntryAt(i));
  for (checkers::ServerOracle* oracle : oracles_.all) {
    if (copy_ != 0) oracle->Copied(raft.status().id, id_);
    oracle->Started(recovered);
  }
  if (recorder() != nullptr) recorder()->OnStart(number_, status);
}

void NodeObserver::OnStep(const raft::Message& message) {
  if (muted_) return;
  for (checkers::ServerOracle* oracle : oracles_.all) oracle->Received(message);
  if (recorder() != nullptr) recorder()->OnStep(message);
}

void NodeObserver::OnReady(const raft::Raft& raft, const raft::Ready& ready) {
  if (muted_) return;
  raft.CheckInvariants();
  const raft::Status status = StatusOf(raft);
  const bool new_base = std::exchange(base_, status.log_base) != status.log_base;
  if (new_base) ++(ready.restore.has_value() ? oracles_.restores : oracles_.compactions);
  if (ready.restore.has_value()) restores_ = ready.restore->index;
  if (ready.NeedsPersist()) hard_states_.push_back(ready.hard_state);
  oracles_.snapshots_begun += ready.snapshots.size();
  configuration_index_ = std::max(configuration_index_, status.configuration_index);
  for (checkers::ServerOracle* oracle : oracles_.all) {
    oracle->Decided({raft, status, ready, new_base});
  }
  if (recorder() != nullptr) recorder()->OnReady(number_, status, ready);
}

std::string NodeObserver::Describe() const {
  if (raft_ == nullptr) return "not running";
  const raft::Status status = raft_->status();
  std::string out =
      absl::StrCat(ToHex(status.id.value), " ", raft::RoleName(status.role), " term ",
                   status.term.value, " log ", status.log_base.value, "..", status.last_index.value,
                   " durable ", status.durable_index.value, " commit ", status.commit.value,
                   " applied ", applied_.value, " configuration ", status.configuration_index.value,
                   raft_->configuration().joint() ? "*" : "");
  for (const raft::FollowerStatus& follower : raft_->followers()) {
    absl::StrAppend(&out, "; ", ToHex(follower.id.value), " match ", follower.match.value, " next ",
                    follower.next.value, follower.snapshot ? " gets a snapshot" : "");
  }
  return out;
}

void NodeObserver::OnPersisted(const raft::Raft& raft) {
  if (muted_) return;
  ++persisted_;
  std::optional<raft::HardState> hard_state;
  if (!hard_states_.empty()) {
    hard_state = hard_states_.front();
    hard_states_.pop_front();
  }
  for (checkers::ServerOracle* oracle : oracles_.all) {
    oracle->Persisted(StatusOf(raft).id, hard_state);
  }
  if (recorder() != nullptr) recorder()->OnPersisted(number_, raft.status());
}

void NodeObserver::OnApplied(NodeId node, Index index, const Hash128& digest) {
  if (muted_) return;
  applied_ = index;
  // The snapshot that was loaded may be a later one.
  const bool restored = restores_ && index >= *restores_;
  if (restored) restores_.reset();
  const checkers::ServerOracle::Progress progress{address_, NodeId(node.value + copy_), index,
                                                  digest, restored};
  for (checkers::ServerOracle* oracle : oracles_.all) oracle->Applied(progress);
  if (recorder() != nullptr) recorder()->OnApplied(number_, index);
}

uint64_t NodeObserver::OnCall(const server::PeerCall& call) {
  if (muted_ || recorder() == nullptr) return 0;
  using Kind = server::PeerCall::Kind;
  if (call.kind == Kind::kSnapshotPiece) {
    return recorder()->OnPiece(call.from, call.to, call.snapshot, call.bytes, call.first);
  }
  using Shown = report::CallRecord::Kind;
  const Shown kind = call.kind == Kind::kWrite        ? Shown::kWrite
                     : call.kind == Kind::kReadIndex  ? Shown::kReadIndex
                     : call.kind == Kind::kWanForward ? Shown::kWanForward
                                                      : Shown::kWanInternal;
  return recorder()->OnCall(kind, call.from, call.to);
}

void NodeObserver::OnAnswer(uint64_t call, const absl::Status& status, uint64_t have) {
  if (muted_ || recorder() == nullptr) return;
  recorder()->OnAnswer(call, status.ok() ? "" : status.ToString(), have);
}

}  // namespace konsul::cluster
