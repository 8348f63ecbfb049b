// Servers that must not take part: a copy of a running server, one that was removed, and one whose
// disk has gone back in time (docs/internals/raft.md#copies-and-removed-servers).
#include <string>

#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/server/server_impl.h"

namespace konsul::server {
namespace {

// A server that has moved or restarted is refused, too, until its old connection times out.
constexpr Duration kClaimGrace = 5s;
constexpr Duration kMoveCheckTimeout = 1s;
constexpr absl::string_view kCopyAdvice =
    "was a data directory copied? Start the copy with an empty data directory and its own -node";

}  // namespace

bool ServerImpl::HasMoved() const {
  const raft::Member* self = driver_.raft().configuration().Find(options_.id);
  return self != nullptr && self->address != options_.address.ToString();
}

absl::Status ServerImpl::CheckClaim(const Introduction& peer) {
  if (transport_ == nullptr) return absl::OkStatus();
  const std::optional<KnownPeers::Holder> holder = known_peers_.Claim(
      peer.id, peer.address, peer.instance, transport_->IsConnected(peer.id), env_.clock.Now());
  if (!holder) return absl::OkStatus();
  return {holder->disputed_for < kClaimGrace ? absl::StatusCode::kUnavailable
                                             : absl::StatusCode::kFailedPrecondition,
          absl::StrCat("another node is connected as server \"", peer.name, "\", at ",
                       holder->address, ": ", kCopyAdvice)};
}

// A copy that was made before its original had a log cannot tell that it has moved.
absl::Status ServerImpl::CheckMove(const raft::Member& member) {
  const raft::Member* listed = driver_.raft().configuration().Find(member.id);
  if (listed == nullptr || listed->address == member.address || member.id == options_.id)
    return absl::OkStatus();
  const absl::StatusOr<env::Endpoint> address = env::Endpoint::Parse(listed->address);
  if (!address.ok()) return absl::OkStatus();
  const absl::StatusOr<Introduction> peer = IntroduceAt(*address, env_.After(kMoveCheckTimeout));
  if (absl::IsCancelled(peer.status())) return peer.status();
  if (!peer.ok() || peer->id != member.id || peer->address == member.address)
    return absl::OkStatus();
  return absl::FailedPreconditionError(absl::StrCat("server \"", member.name, "\" still runs at ",
                                                    peer->address, ": ", kCopyAdvice));
}

// A voter's data directory can date from before it joined, and only a learner accepts its first
// entries (decision 5).
absl::Status ServerImpl::DemoteIfWithoutLog(const raft::Member& member, Instant deadline) {
  const Index checked = raft_status().configuration_index;
  const auto address = env::Endpoint::Parse(member.address);
  const bool is_listed = std::ranges::count(driver_.raft().configuration().voters, member) > 0;
  if (!is_listed || member.id == options_.id || !address.ok()) return absl::OkStatus();
  const absl::StatusOr<Introduction> peer = IntroduceAt(*address, env_.After(kMoveCheckTimeout));
  if (absl::IsCancelled(peer.status())) return peer.status();
  if (!peer.ok() || peer->id != member.id || peer->log_end != Index(0)) return absl::OkStatus();
  env_.logger.Warn("membership",
                   "a voter has no log, and rejoins as a non-voter: was its data directory copied "
                   "or restored?",
                   {{"server", ToHex(member.id.value)}, {"name", member.name}});
  return membership_.Prune({.configuration_index = checked, .muted = {member.id}}, deadline);
}

void ServerImpl::OnRefusal(const env::Endpoint& address, const absl::Status& status) {
  const raft::Configuration& configuration = driver_.raft().configuration();
  if (absl::IsNotFound(status)) {
    removed_ = true;
    // A server whose own log has the change may be needed to complete it, and never leads after it.
    const bool counts_itself =
        configuration.IsLearner(options_.id) ||
        std::ranges::count(configuration.voters, options_.id, &raft::Member::id) > 0;
    if (counts_itself && !leaving_) RaiseFence(Fence::kRemoved, /*store=*/true);
  } else if (absl::IsAlreadyExists(status) && HasMoved() &&
             configuration.Find(options_.id)->address == address.ToString()) {
    RaiseFence(Fence::kCopy, /*store=*/true);
  }
}

// Outage recovery and a new identity both change the name, and so end the fence.
std::string ServerImpl::FenceFile(Fence fence) const {
  return absl::StrCat(fence == Fence::kCopy ? "copy-" : "removed-", ToHex(options_.id.value), "-",
                      raft_status().configuration_index.value);
}

std::string ServerImpl::WhyFenced() const {
  if (fence_ != Fence::kCopy)
    return absl::StrCat("this server was removed from the cluster; ", kComeBack);
  return absl::StrCat("server \"", options_.name, "\" at ", options_.address.ToString(),
                      " takes no part, because another node with its ID runs at ",
                      driver_.raft().configuration().Find(options_.id)->address, ": ", kCopyAdvice);
}

void ServerImpl::LoadFence() {
  const auto exists = [&](Fence fence) {
    return env_.disk.Exists(FenceFile(fence)).value_or(false);
  };
  if (driver_.raft().configuration().empty()) return;
  if (exists(Fence::kRemoved)) {
    removed_ = true;
    RaiseFence(Fence::kRemoved, /*store=*/false);
  } else if (HasMoved() && exists(Fence::kCopy)) {
    RaiseFence(Fence::kCopy, /*store=*/false);
  }
}

void ServerImpl::RaiseFence(Fence fence, bool store) {
  if (fence_ != Fence::kNone) return;
  fence_ = fence;
  driver_.Abstain(true);
  const std::string file = FenceFile(fence);
  env_.logger.Error("server", WhyFenced(), {{"marker", absl::StrCat(env_.disk.root(), "/", file)}});
  if (fence == Fence::kCopy) {
    for (const raft::Member& member : driver_.raft().configuration().Members()) {
      transport_->Forget(member.id);
    }
  }
  if (!store) return;
  // Otherwise a restart while the others are out of reach would let it in again.
  group_->Spawn("fence", [this, file] {
    absl::Status status = env_.disk.Open(file, env::OpenMode::kCreate).status();
    if (status.ok()) status = env_.disk.SyncDir("");
    if (!status.ok() && !absl::IsCancelled(status)) env_.logger.Warn("server", status.message());
  });
}

absl::Status ServerImpl::CheckFence() const {
  return fence_ == Fence::kNone ? absl::OkStatus() : absl::UnavailableError("No cluster leader");
}

absl::Status ServerImpl::OnPing(NodeId peer, Index applied) {
  if (fence_ == Fence::kCopy) return absl::FailedPreconditionError(WhyFenced());
  rollback_.Note({.id = peer, .committed = applied});
  return absl::OkStatus();
}

void ServerImpl::CheckRollback(const Introduction& peer) {
  const bool is_foreign = peer.cluster != ClusterId() && peer.cluster != options_.cluster;
  if (is_foreign || peer.id == options_.id) return;
  const bool was_known = rollback_.active();
  const std::optional<Reached> had = rollback_.OnIntroduction(peer);
  const raft::Status status = raft_status();
  if (had && !was_known) {
    env_.logger.Error("raft",
                      "this server's disk has gone back to an older state; it does not vote until "
                      "it has caught up with a leader, or reaches all other voters",
                      {{"witness", peer.name},
                       {"had", had->committed.value},
                       {"has", status.last_index.value},
                       {"had_term", had->term.value},
                       {"term", status.term.value}});
  }
  if (had) driver_.Abstain(true);
  // In its old term it would follow a leader that it has helped to replace.
  if (had && peer.term > status.term) {
    driver_.Step({peer.id, options_.id, peer.term, raft::VoteReply{}});
  }
  EndRollback(/*has_leader=*/false);
}

void ServerImpl::EndRollback(bool has_leader) {
  if (!rollback_.TryRejoin(has_leader)) return;
  env_.logger.Info("raft", "this server has rejoined after its disk went back, and votes again");
  driver_.Abstain(fence_ != Fence::kNone);
}

}  // namespace konsul::server
