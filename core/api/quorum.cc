#include "core/api/quorum.h"

#include <algorithm>
#include <string>
#include <utility>

#include "core/base/status.h"

namespace konsul::api {
namespace {

constexpr Duration kQuorumInterval = 250ms;
// A process that was paused gets two intervals to hear from the leader again.
constexpr int kQuorumFailuresMax = 3;
// Longer than an election with a split vote.
constexpr Duration kQuorumSilenceMin = 2500ms;
constexpr int kElectionTimeoutsMax = 4;
// Longer than a slow sync or a large transaction, and shorter than a session's minimum TTL.
constexpr Duration kStateLagMax = 7s;

class QuorumStream final : public http::BodyStream {
 public:
  QuorumStream(Quorum& quorum, std::shared_ptr<BodyStream> inner)
      : quorum_(quorum), inner_(std::move(inner)) {}
  ~QuorumStream() override { wakes.reset(); }
  QuorumStream(const QuorumStream&) = delete;
  QuorumStream& operator=(const QuorumStream&) = delete;

  absl::StatusOr<Step> Next(std::string& out) override {
    wakes.reset();
    inner_->answer_now = answer_now;
    KONSUL_ASSIGN_OR_RETURN(const Step step, inner_->Next(out));
    if (step != Step::kWaits) return step;
    KONSUL_RETURN_IF_ERROR(quorum_.Check());
    wakes = std::move(inner_->wakes);
    wakes->WaitIn(quorum_.lost());
    deadline = inner_->deadline;
    return step;
  }

 private:
  Quorum& quorum_;
  const std::shared_ptr<BodyStream> inner_;
};

}  // namespace

Quorum::Quorum(Node& node, Duration election_timeout, std::function<server::Contact()> contact)
    : node_(node),
      silence_max_(std::max(kQuorumSilenceMin, kElectionTimeoutsMax * election_timeout)),
      lag_max_(std::max(kStateLagMax, silence_max_)),
      contact_(std::move(contact)),
      started_(node.env.clock.Now()),
      last_cut_off_(started_),
      lost_(node.env.scheduler) {}

void Quorum::Start(fiber::Group& fibers) {
  fibers.Spawn("quorum", [this] { Run(); });
}

void Quorum::Run() {
  while (node_.env.Sleep(kQuorumInterval).ok()) {
    if (Silence() > silence_max_) last_cut_off_ = node_.env.clock.Now();
    failures_ = Measure().ok() ? 0 : std::min(failures_ + 1, kQuorumFailuresMax);
    if (failures_ == kQuorumFailuresMax) lost_.WakeAll();
  }
}

Duration Quorum::Silence() const {
  return node_.env.clock.Now() - std::max(contact_().quorum, started_);
}

Duration Quorum::Lag() const {
  return node_.env.clock.Now() - std::max(contact_().state, last_cut_off_);
}

absl::Status Quorum::Measure() const {
  if (Silence() > silence_max_) return absl::UnavailableError("No cluster leader");
  if (Lag() <= lag_max_) return absl::OkStatus();
  return absl::UnavailableError(
      "Not ready to serve reads: this server is too far behind the cluster; ask another");
}

absl::Status Quorum::Check() const {
  return failures_ < kQuorumFailuresMax ? absl::OkStatus() : Measure();
}

bool Quorum::IsBehind() const { return std::max(Silence(), Lag()) > silence_max_; }

absl::StatusOr<server::ReadPoint> Quorum::Barrier(server::Consistency consistency,
                                                  Instant deadline) {
  while (true) {
    KONSUL_RETURN_IF_ERROR(Check());
    // The earliest time at which the quorum can count as lost.
    const Duration slack = std::min(silence_max_ - Silence(), lag_max_ - Lag());
    const Duration left = std::max(slack, Duration::zero()) +
                          std::max(kQuorumFailuresMax - failures_, 1) * kQuorumInterval;
    const Instant end = std::min(deadline, node_.env.After(left));
    absl::StatusOr<server::ReadPoint> point = node_.consensus.ReadBarrier(consistency, end);
    const bool timed_out =
        absl::IsUnavailable(point.status()) && node_.env.After(kQuorumInterval / 2) >= end;
    if (!timed_out || end == deadline) return point;
  }
}

std::shared_ptr<http::BodyStream> Quorum::Guard(std::shared_ptr<http::BodyStream> stream) {
  return std::make_shared<QuorumStream>(*this, std::move(stream));
}

}  // namespace konsul::api
