#include "core/alert/sender.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "core/agent/url.h"
#include "core/alert/message.h"
#include "core/base/contain.h"
#include "core/base/status.h"
#include "core/record/text.h"

namespace konsul::alert {

void Runtime::AppendMetrics(std::vector<api::Reading>& out) {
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

absl::Status Sender::Dispatch(const std::map<std::string, Alert>& alerts,
                              absl::FunctionRef<absl::Status()> confirm) {
  const Instant now = node_.env.clock.Now();
  if (busy_ || !delivered.empty() || now < retry_) return absl::OkStatus();
  const bool refreshes = to_.type == kAlertmanager && now >= refresh_;
  const size_t group_max = to_.type == kSlack ? 25 : 100;
  std::vector<std::vector<Alert>> messages;
  std::map<std::string, size_t> groups;  // with their last message
  std::multimap<uint64_t, Alert> refused;
  std::erase_if(refusals_, [&](const auto& each) { return !alerts.contains(each.first); });
  bool waits = false;
  for (const auto& [id, alert] : alerts) {
    KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(0));
    if (std::ranges::count(alert.pending, to_.name) > 0) {
      if (!std::exchange(waits, true))
        grouped_ = std::min(grouped_, now + record::ParseDuration(to_.group_wait).value_or(0s));
      if (now < grouped_) continue;
    } else if (!refreshes || !alert.fires() || std::ranges::count(alert.routed, to_.name) == 0) {
      continue;
    }
    if (const auto found = refusals_.find(id); found != refusals_.end()) {
      refused.emplace(found->second, alert);
      continue;
    }
    const auto [group, is_new] =
        groups.try_emplace(absl::StrCat(alert.name_space, "/", alert.rule, "/", alert.severity));
    if (is_new || messages[group->second].size() == group_max) {
      group->second = messages.size();
      messages.emplace_back();
    }
    messages[group->second].push_back(alert);
  }
  for (auto& each : refused) messages.emplace_back().push_back(std::move(each.second));
  if (!waits) grouped_ = Instant::Never();
  // It comes last, so that it also stops if only the alerts are refused.
  if (now >= heartbeat_ && record::ParseDuration(to_.heartbeat) > 0s) messages.emplace_back();
  if (messages.empty()) {
    if (waits) return absl::OkStatus();
    result_ = absl::OkStatus();
    backoff_.Reset();
    return absl::OkStatus();
  }
  KONSUL_RETURN_IF_ERROR(confirm());
  busy_ = true;
  fiber_.Spawn("alert-sender", [this, now, refreshes, messages = std::move(messages)] {
    result_ = Contain(node_.env.logger, "notification", [&] { return Deliver(messages); });
    busy_ = false;
    if (result_->ok()) {
      if (refreshes) refresh_ = now + kRefreshInterval;
      if (now >= grouped_) grouped_ = Instant::Never();
    } else if (!absl::IsCancelled(*result_)) {
      ++node_.Get<Runtime>().failed;
      retry_ = node_.env.After(backoff_.Next(random_));
      node_.env.logger.Warn("alerts", "notification failed",
                            {{"destination", to_.name}, {"error", result_->message()}});
    }
  });
  return absl::OkStatus();
}

absl::Status Sender::Deliver(const std::vector<std::vector<Alert>>& messages) {
  auto& runtime = node_.Get<Runtime>();
  for (const std::vector<Alert>& alerts : messages) {
    // Slack accepts one message a second.
    if (to_.type == kSlack && &alerts != messages.data())
      KONSUL_RETURN_IF_ERROR(node_.env.Sleep(1s));
    KONSUL_ASSIGN_OR_RETURN(const http::Response response,
                            runtime.Post(to_, MessageFor(to_, alerts, node_.options.datacenter,
                                                         node_.env.clock.WallNow())));
    if (response.status == 400 || response.status == 413 || response.status == 422) {
      for (const Alert& each : alerts) ++refusals_[each.id];
    }
    if (response.status / 100 != 2)
      return absl::UnavailableError(absl::StrCat("HTTP status ", response.status));
    ++runtime.sent;
    for (const Alert& each : alerts) {
      delivered[each.id] = each.status;
      refusals_.erase(each.id);
    }
    if (refusals_.empty()) backoff_.Reset();
    if (alerts.empty())
      heartbeat_ = node_.env.After(record::ParseDuration(to_.heartbeat).value_or(0s));
  }
  return absl::OkStatus();
}

}  // namespace konsul::alert
