#include "core/alert/sender.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "core/agent/url.h"
#include "core/alert/message.h"
#include "core/base/check.h"
#include "core/base/contain.h"
#include "core/base/status.h"
#include "core/record/text.h"

namespace konsul::alert {
namespace {

constexpr char kHeartbeats[] = "~";  // their queue, which sorts after all namespaces

}  // namespace

void Runtime::AppendMetrics(std::vector<api::Reading>& out) {
  if (disabled) return;  // 0 would mean that no alert is firing
  out.push_back({"konsul_alerts_firing", "Firing alerts; on the leader.", {}, firing});
  out.push_back({"konsul_alerts_omitted",
                 "Violations beyond the limits on alerts; on the leader.",
                 {},
                 omitted});
  out.push_back({"konsul_alerts_dropped_total",
                 "Resolved alerts that were deleted before delivery.",
                 {},
                 dropped});
  for (const auto& [result, count] : {std::pair("sent", sent), std::pair("failed", failed)})
    out.push_back({"konsul_alert_notifications_total",
                   "Requests to alert destinations.",
                   {{"result", result}},
                   count});
}

absl::StatusOr<http::Response> Runtime::Post(const Destination& to, http::Request request) const {
  auto response = means.post({.url = to.url, .ca_pem = to.ca_pem}, std::move(request));
  if (response.ok()) return response;
  const std::string target = agent::Url::Parse(to.url).value_or(agent::Url()).target;
  return absl::Status(response.status().code(),
                      absl::StrReplaceAll(response.status().message(), {{target, "/..."}}));
}

bool Sender::Wants(const Alert& alert) const {
  return to_.GetsAlerts() && to_.Covers(alert.name_space, alert.service, alert.owner) &&
         (to_.min_severity == "warning" || alert.severity == "critical") &&
         (alert.subject != to_.name || TypeNamed(alert.type) != Type::kDestination);
}

absl::StatusOr<Sender::Queues> Sender::Plan(const std::map<std::string, Alert>& alerts,
                                            bool refreshes) {
  const Instant now = node_.env.clock.Now();
  const size_t group_max = to_.type == kSlack ? 25 : 100;
  Queues planned;
  std::map<std::string, Message*> groups;  // with their last message
  std::multimap<uint64_t, const Alert*> refused;
  bool waits = false;
  for (const auto& [id, alert] : alerts) {
    KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(0));
    if (queues_.contains(alert.name_space) || delivered.contains(id)) continue;
    if (std::ranges::count(alert.pending, to_.name) > 0) {
      waits = true;
      if (grouped_ == Instant::Never())
        grouped_ = now + record::ParseDuration(to_.group_wait).value_or(0s);
      if (now < grouped_) continue;
    } else if (!refreshes || !alert.fires() || std::ranges::count(alert.routed, to_.name) == 0) {
      continue;
    }
    if (const auto found = refusals_.find(id); found != refusals_.end()) {
      if (now >= retry_) refused.emplace(found->second, &alert);
      continue;
    }
    Message*& message =
        groups[absl::StrCat(alert.name_space, "/", alert.rule, "/", alert.severity)];
    if (message == nullptr || message->size() == group_max)
      message = &planned[alert.name_space].emplace_back();
    message->push_back(alert);
  }
  for (const auto& [count, alert] : refused) planned[alert->name_space].push_back({*alert});
  if (!waits) grouped_ = Instant::Never();
  return planned;
}

absl::Status Sender::Dispatch(const std::map<std::string, Alert>& alerts,
                              absl::FunctionRef<absl::Status()> confirm) {
  const Instant now = node_.env.clock.Now();
  if (unreachable_ && now < retry_) return absl::OkStatus();
  const bool is_idle = !busy_ && delivered.empty() && now >= retry_;
  const bool refreshes = is_idle && to_.type == kAlertmanager && now >= refresh_;
  const uint64_t failed_before = failures();
  std::erase_if(refusals_, [&](const auto& each) { return !alerts.contains(each.first); });
  KONSUL_ASSIGN_OR_RETURN(Queues planned, Plan(alerts, refreshes));
  // The heartbeat also stops if only the alerts fail.
  const bool may_beat = failures() == 0 || (is_idle && planned.empty());
  if (may_beat && now >= heartbeat_ && record::ParseDuration(to_.heartbeat) > 0s &&
      !queues_.contains(kHeartbeats))
    planned[kHeartbeats].emplace_back();
  if (planned.empty()) {
    if (!is_idle || grouped_ != Instant::Never()) return absl::OkStatus();
    result_ = absl::OkStatus();
    backoff_.Reset();
    return absl::OkStatus();
  }
  KONSUL_RETURN_IF_ERROR(confirm());
  if (failures() > failed_before) return absl::OkStatus();  // meanwhile, so the backoff applies
  if (refreshes) refresh_ = now + kRefreshInterval;
  if (now >= grouped_) grouped_ = Instant::Never();
  queues_.merge(planned);
  KONSUL_CHECK(planned.empty(), "a namespace's alerts are queued twice");
  if (!busy_) fiber_.Spawn("alert-sender", [this] { Deliver(); });
  busy_ = true;
  return absl::OkStatus();
}

void Sender::Deliver() {
  while (!queues_.empty() && node_.env.scheduler.SleepUntil(next_post_).ok()) {
    auto queue = queues_.upper_bound(last_);
    if (queue == queues_.end()) queue = queues_.begin();
    last_ = queue->first;
    const absl::Status status =
        Contain(node_.env.logger, "notification", [&] { return Send(queue->second.front()); });
    if (absl::IsCancelled(status)) break;
    queue->second.pop_front();
    if (!status.ok() || queue->second.empty()) queues_.erase(queue);
    unreachable_ = !status.ok() && !absl::IsInvalidArgument(status);
    if (status.ok()) {
      if (!refusals_.empty()) continue;
      result_ = status;
      backoff_.Reset();
      continue;
    }
    if (unreachable_) queues_.clear();
    result_ = status;
    refresh_ = Instant::Past();
    grouped_ = Instant::Past();
    retry_ = node_.env.After(backoff_.Next(random_));
    ++node_.Get<Runtime>().failed;
    node_.env.logger.Warn("alerts", "notification failed",
                          {{"destination", to_.name}, {"error", status.message()}});
  }
  busy_ = false;
}

absl::Status Sender::Send(const Message& message) {
  auto& runtime = node_.Get<Runtime>();
  const auto response = runtime.Post(
      to_, MessageFor(to_, message, node_.options.datacenter, node_.env.clock.WallNow()));
  // Slack accepts one message a second.
  if (to_.type == kSlack) next_post_ = node_.env.After(1s);
  if (absl::IsCancelled(response.status())) return response.status();
  if (!response.ok()) return absl::UnavailableError(response.status().message());
  const int code = response->status;
  if (code == 400 || code == 413 || code == 422) {
    for (const Alert& each : message) ++refusals_[each.id];
    return absl::InvalidArgumentError(absl::StrCat("HTTP status ", code));
  }
  if (code / 100 != 2) return absl::UnavailableError(absl::StrCat("HTTP status ", code));
  ++runtime.sent;
  for (const Alert& each : message) {
    delivered[each.id] = each.status;
    refusals_.erase(each.id);
  }
  if (message.empty())
    heartbeat_ = node_.env.After(record::ParseDuration(to_.heartbeat).value_or(0s));
  return absl::OkStatus();
}

}  // namespace konsul::alert
