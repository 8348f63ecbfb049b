#include "core/alert/message.h"

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "core/agent/url.h"
#include "core/agent/webhook.h"
#include "core/base/hash.h"
#include "core/record/json_writer.h"
#include "core/record/text.h"

namespace konsul::alert {
namespace {

using Alerts = absl::Span<const Alert>;
using record::JsonWriter;

// Alertmanager takes an empty label for a missing one.
void WriteTexts(const char* key, const record::Texts& texts, JsonWriter& json) {
  json.Key(key);
  json.BeginObject();
  for (const auto& [name, text] : texts) {
    if (!text.empty()) json.Add(name, text);
  }
  json.EndObject();
}

// https://prometheus.io/docs/alerting/latest/alerts_api/
void WriteForAlertmanager(Alerts alerts, const std::string& datacenter, WallTime lease,
                          JsonWriter& json) {
  json.BeginArray();
  for (const Alert& each : alerts) {
    json.BeginObject();
    WriteTexts("labels",
               {{"alertname", each.rule},
                {"datacenter", datacenter},
                {"namespace", each.name_space},
                {"service", each.service},
                {"owner", each.owner},
                {"subject", each.subject},
                {"severity", each.severity}},
               json);
    WriteTexts("annotations",
               {{"summary", each.summary},
                {"description", each.description},
                {"output", each.output},
                {"causes", absl::StrJoin(each.causes, "\n")}},
               json);
    json.Add("startsAt", each.starts);
    // It refuses an end before the start, which another leader's clock could give.
    json.Add("endsAt",
             each.fires() ? std::max(record::FormatRfc3339(lease), each.starts) : each.ends);
    json.EndObject();
  }
  json.EndArray();
}

// All text of users is in a code block, because Slack's imitations ignore "mrkdwn" and turn a plain
// @channel into a mention. https://api.slack.com/reference/surfaces/formatting#escaping
void WriteForSlack(Alerts alerts, const std::string& datacenter, JsonWriter& json) {
  constexpr size_t kTextMax = 3000;  // Slack splits longer messages, which would end the block
  std::string text;
  const auto line = [&](const char* lead, absl::string_view content) {
    if (content.empty()) return true;
    std::string plain = absl::StrReplaceAll(
        content, {{"&", "&amp;"}, {"<", "&lt;"}, {">", "&gt;"}, {"``", "` ` "}});
    std::ranges::replace_if(plain, &absl::ascii_iscntrl, ' ');
    if (text.size() + plain.size() > kTextMax) return false;
    absl::StrAppend(&text, lead, plain, "\n");
    return true;
  };
  size_t omitted = 0;
  for (const Alert& each : alerts) {
    if (!line(each.fires() ? "FIRING: " : "RESOLVED: ", each.summary)) {
      ++omitted;
    } else if (each.fires() && text.size() < kTextMax / 2) {
      line("  Output: ", each.output);
      for (const std::string& cause : each.causes) line("  Likely cause: ", cause);
    }
  }
  json.BeginObject();
  if (alerts.empty()) {
    json.Add("text", "Konsul heartbeat from " + datacenter);
  } else {
    line("", alerts[0].description);
    json.Add("text", absl::StrCat("`", alerts[0].rule, "` (", alerts[0].severity, ") in ",
                                  datacenter, "/", alerts[0].name_space, "\n```\n", text, "```",
                                  omitted == 0 ? "" : absl::StrCat("\nand ", omitted, " more")));
  }
  json.Add("unfurl_links", false);
  json.Add("unfurl_media", false);
  json.EndObject();
}

void WriteForWebhook(Alerts alerts, const std::string& datacenter, JsonWriter& json) {
  json.BeginObject();
  json.Add("Type", alerts.empty() ? "heartbeat" : "alerts");
  json.Add("Datacenter", datacenter);
  json.Key("Alerts");
  json.BeginArray();
  for (const Alert& each : alerts) {
    json.BeginObject();
    record::ForEach<Alert>([&]<typename Field>(const Field& field) {
      if constexpr (std::is_same_v<typename Field::Value, std::string>) {
        if (!field.name.empty()) json.Add(field.name, each.*field.member);
      }
    });
    json.Add("Description", each.description);
    json.Add("Output", each.output);
    json.Key("Causes");
    json.BeginArray();
    for (const std::string& cause : each.causes) json.String(cause);
    json.EndArray();
    json.EndObject();
  }
  json.EndArray();
  json.EndObject();
}

}  // namespace

http::Request MessageFor(const Destination& to, absl::Span<const Alert> alerts,
                         const std::string& datacenter, WallTime now) {
  JsonWriter json(false);
  if (to.type == kSlack) {
    WriteForSlack(alerts, datacenter, json);
  } else if (to.type == kWebhook) {
    WriteForWebhook(alerts, datacenter, json);
  } else if (alerts.empty()) {
    const Duration lease = 3 * record::ParseDuration(to.heartbeat).value_or(0s) + 30s;
    WriteForAlertmanager({{.rule = "KonsulHeartbeat",
                           .severity = "none",
                           .summary = "Konsul is evaluating its alert rules",
                           .starts = record::FormatRfc3339(now)}},
                         datacenter, {now.ns + lease.count()}, json);
  } else {
    WriteForAlertmanager(alerts, datacenter, {now.ns + 10 * kRefreshInterval.count()}, json);
  }
  return RequestTo(to, "application/json", json.Take(), now, alerts.empty());
}

http::Request RequestTo(const Destination& to, const char* content_type, std::string body,
                        WallTime now, bool unique) {
  http::Request request = http::Request::Make("POST", "/", std::move(body));
  request.headers.Set("Content-Type", content_type);
  if (const auto url = agent::Url::Parse(to.url); url.ok() && !url->credentials.empty())
    request.headers.Set("Authorization", "Basic " + absl::Base64Escape(url->credentials));
  if (to.IsSigned()) {
    const uint64_t id = HashContent(request.body, unique ? static_cast<uint64_t>(now.ns) : 0);
    agent::SignWebhook(to.SigningKey(), ToHex(id), now, request);
  } else if (!to.secret.empty()) {
    request.headers.Set("Authorization", "Bearer " + to.secret);
  }
  return request;
}

}  // namespace konsul::alert
