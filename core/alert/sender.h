// Delivers alerts to one destination, on a fiber of its own, so that a slow one delays no other.
// Owned by the leader's evaluator. The destructor cancels a delivery, and suspends until it has
// ended.
#ifndef KONSUL_CORE_ALERT_SENDER_H_
#define KONSUL_CORE_ALERT_SENDER_H_

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/alert/store/records.h"
#include "core/api/node.h"
#include "core/env/backoff.h"
#include "core/telemetry/options.h"

namespace konsul::alert {

// What outlasts a server's terms as leader.
struct Runtime final : api::Runtime {
  Runtime(api::Node&, telemetry::Means means_in) : means(std::move(means_in)) {}
  void AppendMetrics(std::vector<api::Reading>& out) override;
  // Suspends. Errors lack the URL's path, which may be a secret. The response may repeat it.
  absl::StatusOr<http::Response> Post(const Destination& to, http::Request request) const;

  const telemetry::Means means;
  double firing = 0, omitted = 0, sent = 0, failed = 0, dropped = 0;
};

class Sender {
 public:
  Sender(api::Node& node, Destination to)
      : node_(node),
        to_(std::move(to)),
        random_(node.env.random.Fork("alerts " + to_.name)),
        fiber_(node.env.scheduler) {}

  const Destination& to() const { return to_; }
  bool Wants(const Alert& alert) const;

  // Starts a delivery if one is due and `confirm` succeeds. `alerts` are the stored ones, by ID.
  // Suspends, but not for the delivery. Errors: those of `confirm`, and Cancelled.
  absl::Status Dispatch(const std::map<std::string, Alert>& alerts,
                        absl::FunctionRef<absl::Status()> confirm);

  uint64_t failures() const { return backoff_.retries(); }  // in a row
  // Of the last attempt; OK if there is nothing to send. Empty until that is known.
  const std::optional<absl::Status>& result() const { return result_; }

  // The status that the destination has acknowledged, by alert ID. Nothing more is sent until the
  // owner has stored and removed these.
  record::Texts delivered;

 private:
  // An empty message is a heartbeat.
  absl::Status Deliver(const std::vector<std::vector<Alert>>& messages);

  api::Node& node_;
  const Destination to_;
  env::Random random_;
  env::Backoff backoff_{2s, 1min};
  // By alert ID: how often the destination has refused the content of its message. These alerts are
  // sent alone and last, the least refused first, so that none of them blocks the others.
  std::map<std::string, uint64_t> refusals_;
  std::optional<absl::Status> result_;
  Instant retry_ = Instant::Past(), refresh_ = Instant::Past(), heartbeat_ = Instant::Past();
  Instant grouped_ = Instant::Never();  // the end of GroupWait
  bool busy_ = false;
  fiber::Group fiber_;
};

}  // namespace konsul::alert

#endif  // KONSUL_CORE_ALERT_SENDER_H_
