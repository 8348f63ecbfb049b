#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "absl/time/time.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/incidents.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/listing.h"
#include "cmd/konsulctl/outside.h"
#include "cmd/konsulctl/table.h"
#include "core/agent/url.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"

namespace konsul::ctl {
namespace {

using record::JsonView;

std::string TimelineText(JsonView timeline) {
  const auto line = [](const char* lead, JsonView text) {
    return text.IsEmpty() ? "" : absl::StrCat(lead, OneLine(text), "\n");
  };
  std::vector<std::vector<std::string>> rows = {{"Index", "Time", "Kind", "Service", "Change"}};
  for (const JsonView each : timeline["Changes"].List()) {
    rows.push_back({OneLine(each["Index"]), OneLine(each["Time"]), OneLine(each["Kind"]),
                    OneLine(each["Service"]), OneLine(each["Summary"])});
    if (!each["Detail"].IsEmpty() && each["Kind"].Text() != "health")
      rows.back().back() += " (" + OneLine(each["Detail"]) + ")";
  }
  std::string out =
      absl::StrCat(timeline["Truncated"].IsTrue() ? "Some changes are left out; see -limit.\n" : "",
                   rows.size() == 1 ? "No changes in this period.\n" : Table(rows), "\n",
                   OneLine(timeline["Service"]), ": ", OneLine(timeline["Healthy"]), " of ",
                   OneLine(timeline["Instances"]), " instances healthy\n",
                   line("Dependencies: ", timeline["Dependencies"]),
                   line("KV prefixes: ", timeline["Prefixes"]));
  const JsonView failure = timeline["Failure"];
  if (!failure["Index"].IsEmpty()) {
    absl::StrAppend(
        &out, failure["Ongoing"].IsTrue() ? "\nFailing since " : "\nRecovered from a failure at ",
        OneLine(failure["Time"]), line(": ", failure["Summary"]), line("  ", failure["Detail"]),
        timeline["Causes"].IsEmpty() ? "\nNo change in the hour before it is a likely cause.\n"
                                     : "");
  }
  int rank = 0;
  for (const JsonView cause : timeline["Causes"].List()) {
    if (++rank == 1) out += "\nLikely causes:\n";
    absl::StrAppend(&out, "  ", rank, ". ", OneLine(cause["Summary"]), line(", ", cause["Why"]),
                    line("     ", cause["Detail"]), line("     Undo: ", cause["Undo"]),
                    line("     ", cause["Hint"]));
  }
  return out;
}

// https://grafana.com/docs/grafana/latest/developers/http_api/annotations/
absl::StatusOr<Outcome> PostDeployments(Api& api, absl::string_view grafana, JsonView timeline) {
  KONSUL_ASSIGN_OR_RETURN(const auto outside, Outside::Open(api.env(), "", "GRAFANA_CACERT"));
  KONSUL_ASSIGN_OR_RETURN(
      const auto url,
      agent::Url::Parse(absl::StrCat(absl::StripSuffix(grafana, "/"), "/api/annotations")));
  if (!url.credentials.empty())
    return absl::InvalidArgumentError("set GRAFANA_TOKEN instead of a password in the URL");
  const auto call = [&](const char* method, const std::string& query, std::string body) {
    http::Request request = http::Request::Make(method, url.target + query, std::move(body));
    request.headers.Set("Content-Type", "application/json");
    if (const std::string token = outside->web.Variable("GRAFANA_TOKEN"); !token.empty())
      request.headers.Set("Authorization", "Bearer " + token);
    const Instant deadline = api.env().After(30s);
    return outside->web.Retry("Grafana", deadline,
                              [&] { return outside->web.Send(url.ToString(), request, deadline); });
  };
  int posted = 0;
  for (const JsonView change : timeline["Changes"].List()) {
    absl::Time time;
    if (change["Service"].Text() != timeline["Service"].Text() ||
        !absl::ParseTime(absl::RFC3339_full, change["Time"].Text(), &time, nullptr))
      continue;
    const int64_t at = absl::ToUnixMillis(time);
    // Grafana renders the text as HTML.
    const std::string text = absl::StrReplaceAll(change["Summary"].Text(),
                                                 {{"&", "&amp;"}, {"<", "&lt;"}, {">", "&gt;"}});
    KONSUL_ASSIGN_OR_RETURN(
        const std::string listed,
        call("GET", absl::StrCat("?tags=konsul&limit=1000&from=", at, "&to=", at + 1), ""));
    const boost::json::value known = record::ParseJson(listed).value_or(nullptr);
    if (!known.is_array()) return absl::UnavailableError(url.ToString() + " is not Grafana's API");
    if (std::ranges::any_of(JsonView(known).List(),
                            [&](JsonView each) { return each["text"].Text() == text; }))
      continue;
    const boost::json::object annotation = {
        {"time", at},
        {"text", text},
        {"tags",
         boost::json::array{"konsul", "deployment", "service:" + change["Service"].Text()}}};
    KONSUL_RETURN_IF_ERROR(call("POST", "", boost::json::serialize(annotation)).status());
    ++posted;
  }
  return Outcome::Ok(absl::StrCat("Deployments posted to Grafana: ", posted, "\n"));
}

absl::StatusOr<Outcome> RunTimeline(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(auto query, WithMode(parsed, {}));
  for (const char* flag : {"since", "limit", "at", "kind"}) {
    if (parsed.Has(flag)) query.push_back({flag, parsed.Get(flag)});
  }
  if (parsed.Has("grafana")) {
    if (parsed.Has("kind") || parsed.Has("at"))
      return absl::InvalidArgumentError("-grafana takes neither -kind nor -at");
    query.push_back({"kind", "deployment"});
  }
  KONSUL_ASSIGN_OR_RETURN(const std::string body,
                          RequestBody(api, "GET", "/v1/timeline/" + parsed.positional[0], query));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value timeline, ParseObject(body));
  if (parsed.Has("grafana")) return PostDeployments(api, parsed.Get("grafana"), JsonView(timeline));
  return Outcome::Ok(WantsJson(parsed) ? body + "\n" : TimelineText(JsonView(timeline)));
}

}  // namespace

Command TimelineCommand() {
  constexpr auto kText = flags::Kind::kString;
  return {"timeline",
          "SERVICE",
          "Show what changed around a service, and the likely causes of its last failure.",
          WithReadFlags({{"since", kText, "DURATION", "How far to look back. Default: 24h."},
                         {"limit", kText, "N", "Show the newest N changes. Default: 100."},
                         {"kind", kText, "KIND", "Show only changes of this kind, such as kv."},
                         {"at", kText, "INDEX", "Rank the changes up to this index, or \"now\"."},
                         {"grafana", kText, "URL",
                          "Post its deployments as annotations, with $GRAFANA_TOKEN."}}),
          1,
          1,
          RunTimeline};
}

}  // namespace konsul::ctl
