#include "absl/strings/str_cat.h"
#include "cmd/flags/nearest.h"
#include "cmd/konsulctl/incidents.h"
#include "cmd/konsulctl/object_commands.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

using flags::Kind;
using flags::Parsed;

ObjectKind AlertRules() {
  return {
      .words = "alert rule",
      .noun = "alert rule",
      .plural = "alert rules",
      .short_noun = "rule",
      .list_path = "/v1/alert/rules",
      .path = "/v1/alert/rule",
      .columns = {"Name", "Type", "Service", "Threshold", "For", "Severity", "Disabled"},
      .write_help = "A rule with the name of a built-in one replaces it.",
      .members = {
          {"Type", {"type", Kind::kString, "TYPE", "What it checks, such as healthy-instances."}},
          {"Service",
           {"service", Kind::kString, "NAME", "A service, or a prefix with *. Default: all."}},
          {"Threshold", {"threshold", Kind::kString, "N", "The limit, in the unit of the type."}},
          {"For",
           {"for", Kind::kString, "DURATION", "How long the condition must hold. Default: 30s."}},
          {"Severity", {"severity", Kind::kString, "LEVEL", "critical (the default) or warning."}},
          {"Description", {"description", Kind::kString, "TEXT", "Sent with each notification."}},
          {"Disabled", {"disabled", Kind::kBool, "", "Do not evaluate it."}}}};
}

// A silence without a scope covers every alert. If it is named like a rule or a service, the user
// meant to silence only that.
absl::Status CheckSilenceScope(Api& api, const Parsed& parsed, boost::json::object&,
                               Outcome& outcome) {
  if (!parsed.Get("rule").empty() || !parsed.Get("service").empty()) return absl::OkStatus();
  if (parsed.Has("rule") || parsed.Has("service"))
    return absl::InvalidArgumentError(
        "-rule and -service are empty; -rule='*' silences all alerts");
  KONSUL_ASSIGN_OR_RETURN(const auto rules, GetJson(api, "/v1/alert/rules"));
  KONSUL_ASSIGN_OR_RETURN(const auto services, GetJson(api, "/v1/catalog/services"));
  std::vector<std::string> scopes;
  for (const record::JsonView each : record::JsonView(rules).List())
    scopes.push_back("-rule=" + each["Name"].Text());
  for (const auto& [name, tags] : record::JsonView(services).Members())
    scopes.push_back("-service=" + name);
  for (const std::string& scope : scopes) {
    const std::string name = scope.substr(scope.find('=') + 1);
    if (name != parsed.positional[0] && flags::DidYouMean(parsed.positional[0], {name}).empty())
      continue;
    return absl::InvalidArgumentError(
        absl::StrCat("this would silence all alerts, because NAME is only a label; add ", scope,
                     ", or -rule='*' for all"));
  }
  outcome.AddNote("Warning: without -rule or -service, it silences all alerts of the namespace.");
  return absl::OkStatus();
}

ObjectKind AlertSilences() {
  return {
      .words = "alert silence",
      .noun = "alert silence",
      .plural = "alert silences",
      .short_noun = "silence",
      .list_path = "/v1/alert/silences",
      .path = "/v1/alert/silence",
      .found_in_list = true,
      .columns = {"Name", "Rule", "Service", "EndsAt", "Comment"},
      .write_help =
          "NAME is only a label: -rule and -service select the alerts, and -rule='*' all of them.\n"
          "They are still listed, but are not sent until the silence ends.",
      .members =
          {{"Rule", {"rule", Kind::kString, "NAME", "A rule, or a prefix with *. Default: all."}},
           {"Service",
            {"service", Kind::kString, "NAME", "A service, or a prefix with *. Default: all."}},
           {"Duration", {"duration", Kind::kString, "DURATION", "How long it lasts. Required."}},
           {"Comment", {"comment", Kind::kString, "TEXT", "The reason."}}},
      .prepare = CheckSilenceScope};
}

ObjectKind AlertDestinations() {
  return {
      .words = "alert destination",
      .noun = "alert destination",
      .plural = "alert destinations",
      .short_noun = "destination",
      .list_path = "/v1/alert/destinations",
      .path = "/v1/alert/destination",
      .found_in_list = true,
      .columns = {"Name", "Type", "Host", "Pending", "Error"},
      .write_help = "Its URL and secret are never shown again.",
      .members = {
          {"Type",
           {"type", Kind::kString, "TYPE",
            "alertmanager, slack or webhook for alerts; action or grpc for remediation steps; "
            "prometheus for anomaly watches."}},
          {"URL", {"url", Kind::kString, "URL", "Where to post."}},
          {"URL", {"url-file", Kind::kString, "FILE", "Read a secret URL from this file."}},
          {"Secret",
           {"secret-file", Kind::kString, "FILE",
            "The signing key of a webhook or action, from `konsulctl keygen`, or else a bearer "
            "token."}},
          {"CACert",
           {"url-ca-file", Kind::kString, "FILE",
            "CA of the URL. Default: those of the servers' systems."}},
          {"Namespaces",
           {"match-namespace", Kind::kList, "NAME",
            "Send only this namespace's alerts. May be repeated."}},
          {"Services",
           {"match-service", Kind::kList, "NAME",
            "Send only this service's alerts. May be repeated."}},
          {"Owners",
           {"match-owner", Kind::kList, "TEAM",
            "Send only the alerts of this owner's services. May be repeated."}},
          {"MinSeverity",
           {"min-severity", Kind::kString, "LEVEL", "warning (the default) or critical."}},
          {"GroupWait",
           {"group-wait", Kind::kString, "DURATION", "How long to collect alerts. Default: 5s."}},
          {"Heartbeat",
           {"heartbeat", Kind::kString, "DURATION", "Send a heartbeat at this interval."}}}};
}

absl::StatusOr<Outcome> ListAlerts(Api& api, const Parsed& parsed) {
  return ShowListing(api, parsed, "/v1/alerts", {{"all", parsed.GetBool("all") ? "true" : "false"}},
                     {"StartsAt", "Status", "Severity", "Namespace", "Rule", "Silenced", "Summary"},
                     "alerts");
}

absl::StatusOr<Outcome> RetireService(Api& api, const Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                          api.Call("PUT", "/v1/alert/retire/" + parsed.positional[0]));
  if (reply.status != 200) return UnexpectedReply(reply);
  return Outcome::Ok(absl::StrCat("Retired service ", parsed.positional[0], "\n"));
}

}  // namespace

std::vector<Command> AlertCommands() {
  std::vector<Command> all = {
      {"alert list", "", "List firing alerts.",
       WithReadFlags({{"all", Kind::kBool, "", "Include those resolved in the last day."}}), 0, 0,
       ListAlerts},
      {"alert retire",
       "SERVICE",
       "Resolve the alerts of a service that was deregistered on purpose.",
       {},
       1,
       1,
       RetireService}};
  AddObjectCommands<AlertRules>(all);
  AddObjectCommands<AlertSilences>(all);
  AddObjectCommands<AlertDestinations>(all);
  return all;
}

}  // namespace konsul::ctl
