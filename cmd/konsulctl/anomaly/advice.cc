// `konsulctl usage advice`. Its thresholds are in docs/reference/cli.md#usage-advice.
#include <algorithm>
#include <cmath>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/strip.h"
#include "absl/time/time.h"
#include "cmd/konsulctl/anomaly/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/listing.h"
#include "core/alert/store/records.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"

namespace konsul::ctl {
namespace {

using record::JsonView;

class UsageAdvisor {
 public:
  UsageAdvisor(Api& api, const boost::json::object& settings)
      : api_(api), prices_(settings, "Prices"), currency_(Text(settings, "Currency")) {}

  void Idle(const std::string& time) {
    const auto body = Get("idle services", "/v1/usage/idle", {{"for", time}, {"limit", "10000"}});
    const JsonView idle(body);
    name_space_ = idle["Namespace"].Text(
        api_.options().name_space.empty() ? "default" : api_.options().name_space);
    if (idle && !idle["Observed"].IsTrue())
      Skip("idle services",
           "usage has not been observed for " + time + " yet; it is recorded every 5 minutes");
    for (const JsonView each : idle.At("/Services/Items").List()) {
      idle_.insert(absl::AsciiStrToLower(each["Name"].Text()));
      Add("idle", each["Name"].Text(),
          absl::StrCat("No lookup for ", time, " (last: ", each["LastUsed"].Text("not observed"),
                       "); instances: ", each["Instances"].Unsigned()),
          "Deregister it, unless clients reach it without Konsul",
          Saving(each["Instances"].Number(), "InstanceMonth"));
    }
  }

  void Replicas() {
    const auto watches = Get("replicas", "/v1/anomaly/watches"),
               services = Get("replicas", "/v1/catalog/services");
    size_t unsized = 0;
    for (const auto& [name, tags] : JsonView(services).Members()) {
      if (name == "consul" || idle_.contains(absl::AsciiStrToLower(name))) continue;
      std::set<std::string> metrics;
      for (const JsonView watch : JsonView(watches).List()) {
        if (!watch["PerInstance"].IsEmpty() && alert::Matches(watch["Service"].Text(), name))
          metrics.insert(watch["Query"].IsEmpty() ? "lookups" : watch["Name"].Text());
      }
      unsized += metrics.empty();
      ReplicasOf(name, metrics);
    }
    if (unsized > 0)
      Skip("replicas",
           absl::StrCat("services without an anomaly watch that has -per-instance: ", unsized));
  }

  void StorageAndQuotas() {
    const auto rules = Get("KV history", "/v1/history/rules"),
               rates = Get("rate limits", "/v1/quota"),
               stored = Get("KV history and quotas", "/v1/namespace/" + name_space_ + "/usage");
    const JsonView usage(stored);
    for (const JsonView rule : JsonView(rules).List()) {
      const uint64_t bytes = rule["Bytes"].Unsigned(), total = usage["Bytes"].Unsigned();
      if (rule["OldestIndex"].IsEmpty() && bytes == 0)
        Skip("KV history of " + rule["Prefix"].Text(), "needs key:read on the prefix");
      if (!usage || bytes < 1 << 20 || bytes <= total / 2) continue;
      Add("history", rule["Prefix"].Text(),
          absl::StrCat(rule["Changes"].Unsigned(), " changes take ", bytes, " of the namespace's ",
                       total, " bytes"),
          absl::StrCat("Halve it with kv history-rule set -max-bytes=", bytes / 2),
          Saving(rule["Bytes"].Number() / 2 / 0x1p30, "GiBMonth"));
    }
    for (const auto& [name, limit] : usage["Quota"].Members()) {
      const JsonView use = usage[name] ? usage[name] : JsonView(rates)["Use"][name];
      if (limit.IsEmpty() || use.Number() / limit.Number() < 0.8) continue;
      Add("quota", name, OneLine(use) + " of " + OneLine(limit) + " are in use",
          "Use less, or raise the quota with namespace update");
    }
  }

  // Extrapolates as budgets do.
  void Cost() {
    if (std::ranges::all_of(prices_.Members(),
                            [](const auto& each) { return each.second.Number() == 0; }))
      return Skip("cost", "no prices are set; see konsulctl usage settings");
    const auto body = Get("cost", "/v1/usage");
    const JsonView usage(body);
    absl::Time from, now, since;
    const auto read = [&](const char* name, absl::Time* time) {
      return absl::ParseTime(absl::RFC3339_full, usage[name].Text(), time, nullptr);
    };
    if (!usage) return;
    if (!read("From", &from) || !read("To", &now) || !read("ObservedSince", &since))
      return Skip("cost", "no usage has been recorded yet");
    const absl::TimeZone utc = absl::UTCTimeZone();
    const absl::CivilMonth month = absl::ToCivilMonth(from, utc);
    const double hours = absl::ToDoubleHours(now - std::max(from, since)),
                 left = absl::ToDoubleHours(absl::FromCivil(month + 1, utc) - now),
                 spent = usage.At("/Total/Cost").Number();
    forecast_ = spent * (1 + left / std::max(hours, 24.0));
    Add("cost", absl::FormatCivilTime(month),
        absl::StrFormat("%.2f %s in %.0f observed hours", spent, currency_, hours),
        absl::StrFormat("Expect %s%.2f %s for the month", hours < 24 ? "at least " : "",
                        forecast_.get_double(), currency_));
  }

  std::string Report(bool json) const {
    if (json)
      return boost::json::serialize(
                 boost::json::object{{"Namespace", name_space_},
                                     {"Currency", currency_},
                                     {"Forecast", forecast_},
                                     {"Advice", advice_},
                                     {"NotJudged", boost::json::value_from(skipped_)}}) +
             "\n";
    std::string out = advice_.empty() ? "No advice.\n" : "";
    for (const boost::json::value& item : advice_) {
      const JsonView each(item), saving = each["MonthlySaving"];
      absl::StrAppend(&out, each["Kind"].Text(), ": ", OneLine(each["Subject"]), "\n  ",
                      OneLine(each["Evidence"]), ".\n  ", each["Action"].Text(), ".\n");
      if (saving)
        absl::StrAppendFormat(&out, "  Saves about %.2f %s a month.\n", saving.Number(), currency_);
    }
    if (!skipped_.empty()) out += "\nNot judged:\n";
    for (const std::string& each : skipped_)
      out += "  " + OneLine(JsonView(boost::json::value(each))) + "\n";
    return out;
  }

 private:
  // The metric that needs the most replicas decides, so each must have a forecast.
  void ReplicasOf(const std::string& name, const std::set<std::string>& metrics) {
    boost::json::value most;
    const JsonView plan(most);
    for (const std::string& metric : metrics) {
      const auto body = Get("replicas of " + name, "/v1/capacity/" + name,
                            {{"horizon", "168h"}, {"metric", metric}});
      const JsonView each(body);
      if (!each) return;
      if (each["Status"].Text() != "ok") return Skip("replicas of " + name, each["Note"].Text());
      if (each["Replicas"].Number() >= plan["Replicas"].Number()) most = body;
    }
    const double spare = plan["Instances"].Number() - plan["Replicas"].Number();
    if (spare <= 0) return;
    Add("over-provisioned", name,
        absl::StrCat("The next week's peak of ", plan["Metric"].Text(), " is up to ",
                     OneLine(plan["Peak"]), ", and an instance takes ",
                     OneLine(plan["PerInstance"])),
        absl::StrCat("Scale from ", OneLine(plan["Instances"]), " instances to ",
                     OneLine(plan["Replicas"])),
        Saving(spare, "InstanceMonth"));
  }

  // Null after an error, which the report lists under `topic`.
  boost::json::value Get(const std::string& topic, const std::string& path,
                         std::vector<http::QueryParameter> query = {}) {
    auto reply = api_.Call("GET", path, std::move(query));
    if (reply.ok() && reply->status != 200) reply = UnexpectedReply(*reply);
    const auto body = reply.ok() ? record::ParseJson(reply->body) : reply.status();
    if (!body.ok()) Skip(topic, absl::StripPrefix(body.status().message(), "Error! "));
    if (reply.ok() && reply->headers.Get("X-Consul-Results-Filtered-By-ACLs") == "true")
      Skip(topic, "ACLs hide some results from this token");
    return body.value_or(nullptr);
  }
  boost::json::value Saving(double amount, const std::string& price) {
    if (prices_[price].Number() > 0) return amount * prices_[price].Number();
    Skip("savings", "the price " + price + " is not set; see konsulctl usage settings");
    return nullptr;
  }
  void Add(const char* kind, const std::string& subject, const std::string& evidence,
           const std::string& action, const boost::json::value& saving = nullptr) {
    advice_.push_back(boost::json::object{{"Kind", kind},
                                          {"Subject", subject},
                                          {"Evidence", evidence},
                                          {"Action", action},
                                          {"MonthlySaving", saving}});
  }
  void Skip(absl::string_view topic, absl::string_view why) {
    skipped_.insert(absl::StrCat(topic, ": ", why));
  }

  Api& api_;
  JsonView prices_;
  std::string currency_, name_space_;
  std::set<std::string> idle_, skipped_;
  boost::json::array advice_;
  boost::json::value forecast_;
};

absl::StatusOr<Outcome> AdviseOnUsage(Api& api, const flags::Parsed& parsed) {
  const std::string time = parsed.Get("for", "168h");
  if (flags::ParseDuration(time) < 1s)
    return absl::InvalidArgumentError("-for must be at least 1s, such as 720h");
  if (api.options().name_space == "*") return absl::InvalidArgumentError("name one -namespace");
  KONSUL_ASSIGN_OR_RETURN(const std::string body,
                          RequestBody(api, "GET", "/v1/usage/settings", {}));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object settings, ParseObject(body));
  // A missing namespace is one error, not one for each topic.
  KONSUL_RETURN_IF_ERROR(RequestBody(api, "GET", "/v1/catalog/services", {}).status());
  UsageAdvisor advisor(api, settings);
  advisor.Idle(time);
  advisor.Replicas();
  advisor.StorageAndQuotas();
  advisor.Cost();
  return Outcome::Ok(advisor.Report(WantsJson(parsed)));
}

}  // namespace

Command UsageAdvice() {
  const std::vector<flags::Flag> own = {{"for", flags::Kind::kString, "DURATION",
                                         "Time without use of an idle service. Default: 168h."}};
  return {
      "usage advice", "", "Find savings and nearly full quotas, and forecast the cost.", own, 0, 0,
      AdviseOnUsage};
}

}  // namespace konsul::ctl
