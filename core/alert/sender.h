// Delivers alerts to one destination, on a fiber of its own, so that a slow one delays no other.
// The namespaces take turns, one message each. Owned by the leader's evaluator. The destructor
// cancels a delivery, and suspends until it has ended.
#ifndef KONSUL_CORE_ALERT_SENDER_H_
#define KONSUL_CORE_ALERT_SENDER_H_

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/alert/store/records.h"
#include "core/api/node.h"
#include "core/api/optional.h"
#include "core/env/backoff.h"
#include "core/telemetry/options.h"

namespace konsul::alert {

// What outlasts a server's terms as leader.
struct Runtime final : api::Runtime {
  Runtime(api::Node& node, telemetry::Means means_in)
      : means(std::move(means_in)), disabled(api::IsDisabled(node, kFeatureName)) {}
  void AppendMetrics(std::vector<api::Reading>& out) override;
  // Suspends. Errors lack the URL's path, which may be a secret. The response may repeat it.
  absl::StatusOr<http::Response> Post(const Destination& to, http::Request request) const;

  const telemetry::Means means;
  const bool disabled;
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

  // Queues the messages that are due, if `confirm` succeeds. `alerts` are the stored ones, by ID.
  // Suspends, but not for the delivery. Errors: those of `confirm`, and Cancelled.
  absl::Status Dispatch(const std::map<std::string, Alert>& alerts,
                        absl::FunctionRef<absl::Status()> confirm);

  uint64_t failures() const { return backoff_.retries(); }  // in a row
  // Of the last attempt; OK if there is nothing to send. Empty until that is known.
  const std::optional<absl::Status>& result() const { return result_; }

  // The status that the destination has acknowledged, by alert ID. These alerts are not sent
  // again until the owner has stored and removed them.
  record::Texts delivered;

 private:
  using Message = std::vector<Alert>;                         // empty: a heartbeat
  using Queues = std::map<std::string, std::deque<Message>>;  // by namespace

  // The due messages of the namespaces that have none queued.
  absl::StatusOr<Queues> Plan(const std::map<std::string, Alert>& alerts, bool refreshes);
  // Until the queues are empty.
  void Deliver();
  // InvalidArgument if the destination refuses the message's content.
  absl::Status Send(const Message& message);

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
  Instant next_post_ = Instant::Past();
  bool unreachable_ = false;  // retry_ holds for all alerts, not only for refused ones
  bool busy_ = false;
  Queues queues_;     // a message stays until it is sent
  std::string last_;  // the namespace that has had its turn
  fiber::Group fiber_;
};

}  // namespace konsul::alert

#endif  // KONSUL_CORE_ALERT_SENDER_H_
