// Read barriers: what has to be true before this server's own state may answer.
#include <algorithm>
#include <utility>

#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/server/server_impl.h"

namespace konsul::server {
namespace {

// One round of confirming a read; a reader whose own deadline is later tries again.
constexpr Duration kReadRoundTimeout = 2s;
// Between attempts of something without effect.
constexpr Duration kRetryPause = 5ms;

// Begins as Consul's text of a leader that has yet to catch up.
absl::Status NotReady() {
  return absl::UnavailableError(
      "Not ready to serve reads: this server is still catching up with the cluster, or applying a "
      "large write; try again or ask another");
}

}  // namespace

Duration ServerImpl::Since(Instant past) const {
  return past == Instant::Past() ? kNever : env_.clock.Now() - past;
}

Duration ServerImpl::LastContact() const {
  return raft_status().role == raft::Role::kLeader ? Duration(0) : Since(leader_contact_);
}

// Who may not campaign, a learner for instance, keeps to a leader that is long gone.
bool ServerImpl::KnowsLeader() const {
  return fence_ == Fence::kNone && raft_status().leader != NodeId() &&
         LastContact() < 2 * options_.raft.election_timeout;
}

void ServerImpl::UpdateStateAge() {
  raft::CommitNews told = driver_.raft().commit_news();
  told.at = std::min(told.at, env_.clock.Now());
  state_age_.Note(told, applier_.applied());
}

Contact ServerImpl::LatestContact() {
  UpdateStateAge();
  apply_lag_.Note({}, applier_.applied());
  const bool leads = raft_status().role == raft::Role::kLeader && fence_ == Fence::kNone;
  if (leads) led_at_ = env_.clock.Now();
  return {std::max(leader_contact_, led_at_),
          std::max(state_age_.complete_at(), apply_lag_.complete_at())};
}

absl::StatusOr<ReadPoint> ServerImpl::ReadBarrier(Consistency consistency, Instant deadline) {
  return trace::Within(tracer_, "raft.read_barrier", trace::Span::Kind::kInternal,
                       [&](TraceContext) { return AwaitReadable(consistency, deadline); });
}

absl::StatusOr<ReadPoint> ServerImpl::AwaitReadable(Consistency consistency, Instant deadline) {
  UpdateStateAge();
  // After a start the tables may lack most of what there is: those of a new server, or those that
  // begin with a snapshot. Until they were complete once, nobody is answered from them as they are.
  const bool was_complete = state_age_.complete_at() != Instant::Past();
  const bool as_it_is = consistency == Consistency::kStale &&
                        (was_complete || mutation::On(Mutation::kStaleBeforeReady));
  const bool lease = consistency != Consistency::kConsistent;
  while (!as_it_is) {
    KONSUL_RETURN_IF_ERROR(failure_);
    KONSUL_RETURN_IF_ERROR(AwaitLeader(deadline).status());
    // By a lease nobody has to be asked, so nobody has to be waited for.
    const Instant asked = env_.clock.Now();
    absl::StatusOr<Index> index = absl::UnavailableError("no lease");
    if (lease) index = driver_.LeaseRead();
    if (!index.ok()) index = (lease ? default_reads_ : consistent_reads_).Confirm(deadline);
    if (index.ok()) {
      const absl::Status applied = applier_.AwaitApplied(*index, deadline);
      if (absl::IsDeadlineExceeded(applied)) {
        not_ready_at_ = env_.clock.Now();
        return NotReady();
      }
      KONSUL_RETURN_IF_ERROR(applied);
      state_age_.Note({*index, asked}, applier_.applied());
      break;
    }
    // A read has no effect, so whatever went wrong it may be asked again.
    if (absl::IsCancelled(index.status())) return index.status();
    if (env_.After(kRetryPause) >= deadline) return absl::UnavailableError("No cluster leader");
    KONSUL_RETURN_IF_ERROR(env_.Sleep(kRetryPause));
  }
  const bool by_contact = mutation::On(Mutation::kContactIsFreshness);
  return ReadPoint{KnowsLeader(), LastContact(),
                   by_contact ? LastContact() : Since(state_age_.complete_at())};
}

absl::StatusOr<Index> ServerImpl::ReadRound(bool lease) {
  const Instant deadline = env_.After(kReadRoundTimeout);
  const NodeId leader = raft_status().leader;
  if (leader == options_.id) return ConfirmHere(deadline);
  if (leader == NodeId()) return absl::UnavailableError("No cluster leader");
  Observer* const observer = options_.observer;
  const uint64_t call =
      observer == nullptr ? 0 : observer->OnCall({PeerCall::Kind::kReadIndex, options_.id, leader});
  const absl::StatusOr<ReadIndexReply> reply =
      transport_->ReadIndex(leader, ReadIndexRequest{lease}, deadline);
  if (observer != nullptr) observer->OnAnswer(call, reply.status(), 0);
  KONSUL_RETURN_IF_ERROR(reply.status());
  return reply->index;
}

absl::StatusOr<Index> ServerImpl::ConfirmHere(Instant deadline) {
  KONSUL_RETURN_IF_ERROR(failure_);
  const uint64_t context = next_read_context_++;
  KONSUL_RETURN_IF_ERROR(driver_.ReadIndex(context));
  PendingRead read(env_.scheduler);
  pending_reads_.emplace(context, &read);
  while (!read.done) {
    const absl::Status status = read.wakes.Wait(deadline);
    if (!status.ok() && !read.done) {
      pending_reads_.erase(context);
      return status;
    }
  }
  return read.result;
}

void ServerImpl::FinishRead(uint64_t context, absl::StatusOr<Index> result) {
  const auto it = pending_reads_.find(context);
  if (it == pending_reads_.end()) return;  // its reader has given up
  it->second->result = std::move(result);
  it->second->done = true;
  it->second->wakes.WakeAll();
  pending_reads_.erase(it);
}

absl::StatusOr<ReadIndexReply> ServerImpl::OnReadIndex(ReadIndexRequest request, Instant deadline) {
  KONSUL_RETURN_IF_ERROR(failure_);
  KONSUL_RETURN_IF_ERROR(CheckFence());
  if (request.lease) {
    if (const absl::StatusOr<Index> index = driver_.LeaseRead(); index.ok()) {
      driver_.ExpediteCommit(*index);
      return ReadIndexReply{*index};
    }
  }
  KONSUL_ASSIGN_OR_RETURN(const Index index, ConfirmHere(deadline));
  driver_.ExpediteCommit(index);
  return ReadIndexReply{index};
}

}  // namespace konsul::server
