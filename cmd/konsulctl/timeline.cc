#include <algorithm>
#include <map>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "absl/time/time.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/incidents.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/listing.h"
#include "cmd/konsulctl/no_such_service.h"
#include "cmd/konsulctl/outside.h"
#include "cmd/konsulctl/pretty_json.h"
#include "cmd/konsulctl/table.h"
#include "core/agent/url.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"

namespace konsul::ctl {
namespace {

using record::JsonView;

std::string ChangesText(JsonView timeline) {
  std::vector<std::vector<std::string>> rows = {{"Index", "Time", "Kind", "Service", "Change"}};
  for (const JsonView each : timeline["Changes"].List()) {
    rows.push_back({OneLine(each["Index"]), OneLine(each["Time"]), OneLine(each["Kind"]),
                    OneLine(each["Service"]), OneLine(each["Summary"])});
    if (each["Namespace"]) rows.back().back().insert(0, "[" + OneLine(each["Namespace"]) + "] ");
    if (!each["Detail"].IsEmpty() && each["Kind"].Text() != "health")
      rows.back().back() += " (" + OneLine(each["Detail"]) + ")";
  }
  return absl::StrCat(
      timeline["Truncated"].IsTrue() ? "Some changes are left out; see -limit.\n" : "",
      rows.size() == 1 ? "No changes in this period.\n" : Table(rows));
}

std::string TimelineText(JsonView timeline) {
  const auto line = [](const char* lead, JsonView text) {
    return text.IsEmpty() ? "" : absl::StrCat(lead, OneLine(text), "\n");
  };
  std::string out =
      absl::StrCat(ChangesText(timeline), "\n", OneLine(timeline["Service"]), ": ",
                   OneLine(timeline["Healthy"]), " of ", OneLine(timeline["Instances"]),
                   " instances healthy\n", line("Dependencies: ", timeline["Dependencies"]),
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

// The selected namespace, or else all that the token can see.
absl::StatusOr<std::vector<std::string>> TimelineNamespaces(Api& api) {
  const std::string& selected = api.options().name_space;
  if (!selected.empty() && selected != "*") return std::vector{selected};
  KONSUL_ASSIGN_OR_RETURN(const auto list, GetJson(api, "/v1/namespaces", {{"ns", "default"}}));
  std::vector<std::string> names;
  for (const JsonView each : JsonView(list).List()) names.push_back(each["Name"].Text());
  if (names.empty()) names.emplace_back("default");
  return names;
}

absl::StatusOr<Outcome> DatacenterTimeline(Api& api, const flags::Parsed& parsed,
                                           std::vector<http::QueryParameter> query) {
  if (parsed.Has("grafana") || parsed.Has("at"))
    return absl::InvalidArgumentError("-grafana and -at need a SERVICE");
  KONSUL_ASSIGN_OR_RETURN(const std::vector<std::string> names, TimelineNamespaces(api));
  const uint64_t limit = flags::ParseNumber(parsed.Get("limit"), 1, UINT32_MAX).value_or(100);
  // By index and summary, because every namespace reports elections and the changes of nodes.
  std::map<std::tuple<uint64_t, std::string, std::string>, boost::json::object> changes;
  bool truncated = false;
  size_t denied = 0;
  query.push_back({"ns", ""});
  for (const std::string& name : names) {
    query.back().value = name;
    const absl::StatusOr<boost::json::value> found = GetJson(api, "/v1/timeline/*", query);
    if (absl::IsPermissionDenied(found.status()) && ++denied < names.size()) continue;
    KONSUL_RETURN_IF_ERROR(found.status());
    const JsonView timeline(*found);
    if (!timeline["Service"].IsEmpty())
      return absl::UnimplementedError("This cluster has only timelines of services; upgrade it");
    truncated |= timeline["Truncated"].IsTrue();
    for (const JsonView each : timeline["Changes"].List()) {
      const std::string kind = each["Kind"].Text();
      const bool is_shared = each["Service"].IsEmpty() && kind != "kv" && kind != "event" &&
                             kind != "config" && kind != "intention";
      boost::json::object change = each.Object();
      if (!is_shared && name != "default") change["Namespace"] = name;
      changes.emplace(
          std::tuple(each["Index"].Unsigned(), Text(change, "Namespace"), each["Summary"].Text()),
          change);
    }
    truncated |= changes.size() > limit;
    while (changes.size() > limit) changes.erase(changes.begin());
  }
  boost::json::array list;
  for (const auto& [order, change] : changes) list.emplace_back(change);
  const boost::json::value merged =
      boost::json::object{{"Changes", list}, {"Truncated", truncated}};
  api.options().observed->filtered |= denied > 0;
  return Outcome::Ok(WantsJson(parsed) ? PrettyJson(merged) : ChangesText(JsonView(merged)));
}

// Elections and events are in the timeline of any name.
bool KnowsService(JsonView timeline) {
  const auto is_of_a_service = [](JsonView change) { return !change["Service"].IsEmpty(); };
  return timeline["Instances"].Unsigned() > 0 || !timeline["Failure"]["Index"].IsEmpty() ||
         std::ranges::any_of(timeline["Changes"].List(), is_of_a_service);
}

absl::StatusOr<Outcome> RunTimeline(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(auto query, WithMode(parsed, {}));
  for (const char* flag : {"since", "limit", "at", "kind"}) {
    if (parsed.Has(flag)) query.push_back({flag, parsed.Get(flag)});
  }
  if (parsed.positional.empty() || parsed.positional[0] == "*")
    return DatacenterTimeline(api, parsed, std::move(query));
  const std::string& service = parsed.positional[0];
  if (parsed.Has("grafana")) {
    if (parsed.Has("kind") || parsed.Has("at"))
      return absl::InvalidArgumentError("-grafana takes neither -kind nor -at");
    query.push_back({"kind", "deployment"});
  }
  KONSUL_ASSIGN_OR_RETURN(const std::string body,
                          RequestBody(api, "GET", "/v1/timeline/" + service, query));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value timeline, ParseObject(body));
  if (!KnowsService(JsonView(timeline))) {
    return absl::NotFoundError(absl::StrCat("The service ", JsonString(service),
                                            " has no instances, and no changes in this period",
                                            SuggestService(api, service)));
  }
  if (parsed.Has("grafana")) return PostDeployments(api, parsed.Get("grafana"), JsonView(timeline));
  return Outcome::Ok(WantsJson(parsed) ? body + "\n" : TimelineText(JsonView(timeline)));
}

}  // namespace

Command TimelineCommand() {
  constexpr auto kText = flags::Kind::kString;
  return {"timeline",
          "[SERVICE]",
          "Show what changed around a service, and the likely causes of its last failure.\n\n"
          "Without SERVICE, lists the changes of the datacenter, or of the selected namespace.",
          WithReadFlags({{"since", kText, "DURATION", "How far to look back. Default: 24h."},
                         {"limit", kText, "N", "Show the newest N changes. Default: 100."},
                         {"kind", kText, "KIND", "Show only changes of this kind, such as kv."},
                         {"at", kText, "INDEX", "Rank the changes up to this index, or \"now\"."},
                         {"grafana", kText, "URL",
                          "Post its deployments as annotations, with $GRAFANA_TOKEN."}}),
          0,
          1,
          RunTimeline};
}

}  // namespace konsul::ctl
