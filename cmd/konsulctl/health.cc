// `konsulctl health`: the servers, failing checks and firing alerts on one screen.
#include <algorithm>
#include <set>

#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/listing.h"
#include "cmd/konsulctl/survey.h"
#include "core/base/status.h"
#include "core/base/utf8.h"

namespace konsul::ctl {
namespace {

namespace json = boost::json;
using record::JsonView;

constexpr size_t kHealthRowsShown = 8, kHealthTextBytes = 60;

std::string Shortened(std::string text) {
  if (text.size() <= kHealthTextBytes) return text;
  text.resize(kHealthTextBytes);
  while (!IsUtf8(text)) text.pop_back();
  return text + "...";
}

// A heading with the number of items, and their table. `long_column` is shortened.
std::string HealthSection(const char* title, const std::optional<json::array>& found, bool all,
                          const std::vector<std::string>& columns, const char* long_column) {
  if (!found) return absl::StrCat("\n", title, ": unknown\n");
  if (found->empty()) return absl::StrCat("\n", title, ": none\n");
  json::array shown = *found;
  if (!all && shown.size() > kHealthRowsShown) shown.resize(kHealthRowsShown);
  for (json::value& each : shown) {
    const std::string text = OneLine(JsonView(each)[long_column]);
    each.as_object()[long_column] = all ? text : Shortened(text);
  }
  const size_t omitted = found->size() - shown.size();
  return absl::StrCat(
      "\n", title, ": ", found->size(), "\n", ObjectTable(shown, columns),
      omitted > 0 ? absl::StrCat("And ", omitted, " more; -all lists them.\n") : "");
}

std::string ServersText(const std::string& leader, const std::optional<json::value>& autopilot) {
  if (leader.empty())
    return "Servers: no leader. Writes fail, and the checks and alerts below may be outdated.\n";
  if (!autopilot) return absl::StrCat("Servers: unknown; the leader is ", leader, "\n");
  const JsonView health(*autopilot);
  json::array rows;
  size_t healthy = 0;
  for (const JsonView each : health["Servers"].List()) {
    json::object& row = rows.emplace_back(each.Object()).get_object();
    row["Role"] = each["Leader"].IsTrue()  ? "leader"
                  : each["Voter"].IsTrue() ? "voter"
                                           : "non-voter";
    healthy += each["Healthy"].IsTrue() ? 1 : 0;
  }
  return absl::StrCat(
      "Servers: ", healthy, " of ", rows.size(), " healthy; ",
      health["FailureTolerance"].Unsigned(), " more may fail\n",
      ObjectTable(rows, {"Name", "Address", "Role", "Healthy", "LastContact", "Version"}));
}

// Critical checks first. Maintenance is intended, so it is listed last and is no problem.
json::array FailingChecks(JsonView checks) {
  json::array failing;
  std::set<std::string> of_nodes;  // every namespace reports them
  for (const char* status : {"critical", "warning", "maintenance"}) {
    for (const JsonView each : checks.List()) {
      const std::string id = each["CheckID"].Text();
      const bool intended = id == "_node_maintenance" || id.starts_with("_service_maintenance:");
      if ((intended ? "maintenance" : each["Status"].Text()) != status) continue;
      const bool of_node = each["ServiceID"].IsEmpty();
      if (of_node && !of_nodes.insert(each["Node"].Text() + "/" + id).second) continue;
      json::object& row = failing.emplace_back(each.Object()).get_object();
      row["Status"] = status;
      row["Namespace"] = of_node ? "" : each["Namespace"].Text("default");
      if (intended) row["Output"] = each["Notes"].Text();
    }
  }
  return failing;
}

absl::StatusOr<Outcome> RunHealth(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(ClusterSurvey survey, ClusterSurvey::Begin(api));
  const std::string& name_space = api.options().name_space;
  const http::QueryParameter scope = {"ns", name_space.empty() ? "*" : name_space};
  std::optional<json::value> servers;
  if (!survey.leader().empty()) servers = survey.Read("Servers", "/v1/operator/autopilot/health");
  std::optional<json::array> checks, alerts;
  if (const auto found = survey.Read("Checks", "/v1/health/state/any",
                                     {scope, {"filter", R"(Status != "passing")"}}))
    checks = FailingChecks(JsonView(*found));
  const auto firing = survey.Read("Alerts", "/v1/alerts", {scope});
  if (firing) alerts = JsonView(*firing).Array();

  const auto is_healthy = [](JsonView server) { return server["Healthy"].IsTrue(); };
  const bool servers_fail =
      survey.leader().empty() ||
      (servers && !std::ranges::all_of(JsonView(*servers)["Servers"].List(), is_healthy));
  const bool checks_fail =
      checks && !checks->empty() && JsonView(checks->front())["Status"].Text() != "maintenance";
  const bool all = parsed.GetBool("all");
  std::string text = ServersText(survey.leader(), servers);
  text +=
      HealthSection("Failing checks", checks, all,
                    {"Status", "Namespace", "ServiceID", "Node", "CheckID", "Output"}, "Output");
  text += firing && firing->is_null()
              ? "\nFiring alerts: the feature is disabled\n"
              : HealthSection("Firing alerts", alerts, all,
                              {"Severity", "Namespace", "Rule", "Silenced", "Summary"}, "Summary");
  json::object result = {{"Leader", survey.leader()}};
  result["Servers"] = servers ? JsonView(*servers)["Servers"].Value() : nullptr;
  result["Checks"] = checks ? json::value(*checks) : nullptr;
  result["Alerts"] = firing.value_or(nullptr);
  return survey.Conclude(parsed, servers_fail || checks_fail || (alerts && !alerts->empty()), text,
                         result);
}

}  // namespace

Command HealthCommand() {
  return {"health",
          "",
          "Show the servers, failing checks and firing alerts.\n\n"
          "Covers all namespaces unless one is selected. Needs operator:read, and read access to\n"
          "all nodes and services. Maintenance mode is listed, but is not a problem.\n"
          "Exit codes: 0 healthy, 1 the result is incomplete, 2 usage error, 3 something fails.",
          {{"all", flags::Kind::kBool, "", "List every check and alert, with its whole text."}},
          0,
          0,
          RunHealth};
}

}  // namespace konsul::ctl
