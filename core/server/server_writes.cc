// Commands: proposed here when this server leads, forwarded otherwise.
#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/probe.h"
#include "core/base/status.h"
#include "core/server/server_impl.h"
#include "core/state/command.h"

namespace konsul::server {
namespace {

// How long a request waits for an election to end before it is told that there is no leader.
constexpr Duration kLeaderHold = 5s;
// Between attempts after an error that said "certainly nothing happened".
constexpr Duration kRetryPause = 5ms;
// How long a write waits on a server that another has replaced as the leader. If that server's disk
// has stalled, it learns no outcome, and the client needs time to renew its session elsewhere.
constexpr Duration kDeposedHold = 3s;

absl::Status CheckSize(const std::string& command) {
  if (command.size() <= kCommandBytesMax) return absl::OkStatus();
  return absl::OutOfRangeError(absl::StrCat("Too much for one write (", command.size(), " > ",
                                            kCommandBytesMax, " bytes); write it in several"));
}

}  // namespace

absl::StatusOr<NodeId> ServerImpl::AwaitLeader(Instant deadline) {
  KONSUL_RETURN_IF_ERROR(CheckFence());
  const absl::Status status =
      driver_.AwaitLeaderOtherThan(NodeId(), std::min(deadline, env_.After(kLeaderHold)));
  if (absl::IsDeadlineExceeded(status)) return absl::UnavailableError("No cluster leader");
  if (!status.ok()) return status;
  return driver_.raft().status().leader;
}

absl::StatusOr<std::string> ServerImpl::Execute(std::string command, Instant deadline) {
  KONSUL_RETURN_IF_ERROR(CheckSize(command));
  while (true) {
    KONSUL_RETURN_IF_ERROR(failure_);
    KONSUL_ASSIGN_OR_RETURN(const NodeId leader, AwaitLeader(deadline));
    absl::StatusOr<ExecuteReply> reply =
        leader == options_.id ? ExecuteHere(command, deadline) : Forward(leader, command, deadline);
    if (reply.ok()) return std::move(reply->result);
    // Only Unavailable promises that nothing happened.
    if (!absl::IsUnavailable(reply.status())) return reply.status();
    probe::Reached(Probe::kForwardedWriteRetried);
    if (env_.After(kRetryPause) >= deadline) return absl::UnavailableError("No cluster leader");
    KONSUL_RETURN_IF_ERROR(env_.Sleep(kRetryPause));
  }
}

absl::StatusOr<ExecuteReply> ServerImpl::Forward(NodeId leader, const std::string& command,
                                                 Instant deadline) {
  Observer* const observer = options_.observer;
  const uint64_t call =
      observer == nullptr ? 0 : observer->OnCall({PeerCall::Kind::kWrite, options_.id, leader});
  absl::StatusOr<ExecuteReply> reply =
      trace::Within(tracer_, "raft.forward", trace::Span::Kind::kClient, [&](TraceContext span) {
        return transport_->Execute(leader, ExecuteRequest{command, span}, deadline);
      });
  if (observer != nullptr) observer->OnAnswer(call, reply.status(), 0);
  return reply;
}

absl::StatusOr<raft::Raft::Proposed> ServerImpl::Propose(const std::string& command) {
  // Also what a follower forwards whose version knows another limit.
  KONSUL_RETURN_IF_ERROR(CheckSize(command));
  KONSUL_RETURN_IF_ERROR(CheckFence());
  if (raft_status().role == raft::Role::kLeader) {
    KONSUL_RETURN_IF_ERROR(disk_reserve_.CheckWrite(
        command.size(), [&] { return storage_.state.AddsNothing(command); }));
  }
  const raft::Status status = raft_status();
  if (status.commit > applier_.applied() + options_.apply_lag_max) {
    return absl::ResourceExhaustedError("too many writes are waiting to be applied");
  }
  return driver_.Propose(raft::MakePayload(command));
}

absl::StatusOr<ExecuteReply> ServerImpl::ExecuteHere(const std::string& command, Instant deadline) {
  KONSUL_RETURN_IF_ERROR(failure_);
  const Instant begin = env_.clock.Now();
  const absl::StatusOr<raft::Raft::Proposed> proposed = Propose(command);
  if (absl::IsResourceExhausted(proposed.status())) ++rejected_proposals_;
  if (!proposed.ok()) return proposed.status();
  commit_timer_.Proposed(*proposed, env_.clock.Now());
  const auto await = [&](TraceContext span) -> absl::StatusOr<std::string> {
    if (traces_) traces_->Proposed(proposed->index, proposed->term, span);
    do {
      const Instant end = std::min(deadline, env_.After(kDeposedHold));
      absl::StatusOr<std::string> result = applier_.AwaitResult(*proposed, end);
      if (!absl::IsDeadlineExceeded(result.status()) || end == deadline) return result;
    } while (raft_status().leader == options_.id || raft_status().leader == NodeId());
    return absl::AbortedError(
        "the leadership was lost, and it is not known whether the write was committed");
  };
  KONSUL_ASSIGN_OR_RETURN(std::string result, trace::Within(tracer_, "raft.write",
                                                            trace::Span::Kind::kInternal, await));
  write_times_[state::CommandKind(command)].Add(begin, env_.clock.Now());
  return ExecuteReply{proposed->index, std::move(result)};
}

absl::StatusOr<ExecuteReply> ServerImpl::OnExecute(ExecuteRequest request, Instant deadline) {
  // The entry that this becomes: its client may read from that follower next.
  driver_.ExpediteCommit(raft_status().last_index + 1);
  const trace::Scope scope(tracer_, request.trace);
  return ExecuteHere(request.command, deadline);
}

}  // namespace konsul::server
