#include "core/server/server.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "core/server/server_impl.h"

namespace konsul::server {
namespace {

constexpr Duration kHandOverTimeout = 2s;

}  // namespace

std::unique_ptr<Server> Server::Create(const env::Env& env, Options options, Storage storage) {
  return std::make_unique<ServerImpl>(env, std::move(options), std::move(storage));
}

ServerImpl::ServerImpl(const env::Env& env, Options options, Storage storage)
    : env_(env),
      options_(std::move(options)),
      storage_(std::move(storage)),
      view_({options_.id, options_.name, options_.address.ToString()}, options_.bootstrap_expect),
      disk_reserve_(env, options_.disk_reserve_bytes),
      driver_(env, options_.id, options_.raft, std::move(storage_.recovered), options_.observer),
      log_writer_(
          env.scheduler, env.clock, env.logger, storage_.log,
          [this](raft::Message message) { transport_->Send(std::move(message)); },
          [this](Index index, Term term) {
            if (traces_) traces_->Reached(EntryTraces::Stage::kSync, index);
            driver_.Persisted(index, term);
          }),
      applier_(env.scheduler, env.clock, env.logger, storage_.state, storage_.snapshots,
               options_.id, options_.observer),
      consistent_reads_(env.scheduler, [this] { return ReadRound(/*lease=*/false); }),
      default_reads_(env.scheduler, [this] { return ReadRound(/*lease=*/true); }),
      snapshot_taker_(env, options_.snapshots, storage_.state, storage_.snapshots, driver_,
                      applier_, log_writer_),
      snapshot_sender_(env, options_.snapshots, options_.id, storage_.snapshots, driver_,
                       snapshot_taker_, options_.observer),
      snapshot_installer_(env, storage_.snapshots, driver_),
      membership_(env, options_.raft, driver_, applier_, options_.voting,
                  [this](NodeId id) {
                    return id == options_.id ? options_.read_replica : known_peers_.IsReplica(id);
                  }),
      stored_cluster_(options_.cluster),
      failed_(env.scheduler) {
  for (const Reached& peer : options_.witnessed) rollback_.Note(peer);
}

void ServerImpl::Start(Transport& transport, fiber::Group& group) {
  transport_ = &transport;
  group_ = &group;
  LoadFence();
  const auto run = [this, &group](absl::string_view name, auto body) {
    group.Spawn(name, [this, body] {
      const absl::Status status = body();
      if (!status.ok() && !absl::IsCancelled(status)) Fail(status);
    });
  };
  run("raft", [this] {
    return driver_.Run([this](raft::Ready ready) { Dispatch(std::move(ready)); },
                       [this](NodeId before) { LeaderChanged(before); });
  });
  run("log-writer", [this] {
    env_.scheduler.MakeUrgent();
    return Annotate(log_writer_.Run(),
                    "the log cannot be written; this server stops acknowledging anything");
  });
  run("applier", [this] { return Annotate(applier_.Run(), "the state cannot be updated"); });
  run("consistent-reads", [this] { return consistent_reads_.Run(); });
  run("default-reads", [this] { return default_reads_.Run(); });
  run("snapshot-taker", [this] { return snapshot_taker_.Run(); });
  run("cluster-update", [this] { return RunClusterUpdate(); });
  run("membership", [this] { return membership_.Run(); });
  ConfigurationChanged();
  if (IsClusterNew()) driver_.HoldElections();
  run("bootstrap", [this] {
    KONSUL_RETURN_IF_ERROR(RunBootstrap());
    return RunAddressUpdate();
  });
  run("search", [this] { return RunSearch(); });
  run("level-update", [this] { return RunLevelUpdate(); });
  run("digest-check", [this] { return RunDigestCheck(); });
}

Term ServerImpl::LeadingTerm() const {
  const raft::Status status = raft_status();
  return status.role == raft::Role::kLeader ? status.term : Term();
}

absl::Status ServerImpl::AwaitLeadingTermOtherThan(Term seen) {
  return driver_.AwaitChange([this, seen] { return LeadingTerm() != seen; });
}

void ServerImpl::TraceWith(trace::Tracer& tracer) {
  tracer_ = &tracer;
  traces_.emplace(tracer);
  applier_.on_applied = [this](Instant begin) {
    traces_->Reached(EntryTraces::Stage::kApply, applier_.applied(), begin);
  };
}

absl::Status ServerImpl::WaitForFailure() {
  while (failure_.ok()) KONSUL_RETURN_IF_ERROR(failed_.Wait());
  return failure_;
}

void ServerImpl::Fail(const absl::Status& status) {
  if (!failure_.ok()) return;
  failure_ = status;
  env_.logger.Error("server", status.message());
  failed_.WakeAll();
}

void ServerImpl::PrepareToStop() {
  if (raft_status().role != raft::Role::kLeader) return;
  const absl::Status status = membership_.Transfer(NodeId(0), env_.After(kHandOverTimeout));
  if (status.ok()) {
    env_.logger.Info("server", "leadership transferred");
  } else if (!absl::IsNotFound(status)) {
    env_.logger.Warn("server", status.message());
  }
}

// Hands out the work that consensus wants done, in a safe order.
void ServerImpl::Dispatch(raft::Ready ready) {
  if (traces_) {
    traces_->Appended(ready.entries, env_.clock.Now());
    traces_->Reached(EntryTraces::Stage::kCommit, raft_status().commit);
    for (raft::Message& message : ready.messages) traces_->Sending(message);
  }
  for (raft::Message& message : ready.messages) {
    if (!IsOutdated(message.to)) transport_->Send(std::move(message));
  }
  const bool configuration_changed =
      ready.restore.has_value() ||
      std::any_of(ready.entries.begin(), ready.entries.end(), [](const raft::Entry& entry) {
        return entry.kind == raft::EntryKind::kConfiguration;
      });
  if (ready.restore) applier_.EnqueueRestore(*ready.restore);
  if (ready.NeedsPersist() || !ready.messages_after_persist.empty()) {
    log_writer_.Enqueue(LogWork::Of(ready));
  }
  for (const raft::Ready::GoneBack& each : ready.gone_back) {
    ++followers_gone_back_;
    env_.logger.Error(
        "raft",
        "a follower has lost entries that it had acknowledged: its disk went back to "
        "an older state. It gets them again, and does not lead until then",
        {{"server", ToHex(each.peer.value)}, {"had", each.had.value}, {"has", each.has.value}});
  }
  for (const raft::ReadState& read : ready.reads) FinishRead(read.context, read.index);
  for (const uint64_t context : ready.failed_reads) {
    FinishRead(context, absl::UnavailableError("the leadership was lost"));
  }
  const raft::Status status = raft_status();
  commit_timer_.Committed(status.commit, status.term, env_.clock.Now());
  applier_.Enqueue(std::move(ready.committed));
  for (const NodeId peer : ready.snapshots) snapshot_sender_.Send(peer, *transport_, *group_);
  if (configuration_changed) {
    rollback_.OnConfigurationChanged();
    ConfigurationChanged();
  }
}

// A leader that was cut off says nothing and resets nothing. Whoever waits for its answer would
// wait to the end; one that handed over, on the other hand, still answers what it had accepted.
void ServerImpl::LeaderChanged(NodeId before) {
  if (before == NodeId() || before == options_.id) return;
  const bool silent = Since(leader_contact_) >= options_.raft.election_timeout;
  if (silent) transport_->Abandon(before);
}

void ServerImpl::ConfigurationChanged() {
  const raft::Configuration& configuration = driver_.raft().configuration();
  if (!configuration.empty()) options_.cluster = configuration.cluster;
  for (const raft::Member& member : configuration.Members()) {
    if (member.id == options_.id || fence_ == Fence::kCopy) continue;
    const absl::StatusOr<env::Endpoint> address = env::Endpoint::Parse(member.address);
    if (!address.ok()) continue;
    known_peers_.AddMember(member.id, *address, env_.clock.Now());
    transport_->Learn(member.id, *address);
  }
  known_peers_.SetConfiguration(configuration, env_.clock.Now());
  ForgetNonMembers();
  if (WasRemoved() && !leaving_ && fence_ == Fence::kNone) {
    env_.logger.Warn("server",
                     absl::StrCat("this server was removed from the cluster; ", kComeBack));
  }
}

}  // namespace konsul::server
