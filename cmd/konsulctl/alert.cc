#include "cmd/konsulctl/incidents.h"
#include "cmd/konsulctl/object_commands.h"

namespace konsul::ctl {
namespace {

using flags::Kind;
using flags::Parsed;

NamedObject AlertRules() {
  return {"alert",
          "rule",
          "rules",
          "A rule with the name of a built-in one replaces it.",
          {"Name", "Type", "Service", "Threshold", "For", "Severity", "Disabled"},
          {{"Type", {"type", Kind::kString, "TYPE", "What it checks, such as healthy-instances."}},
           {"Service",
            {"service", Kind::kString, "NAME", "A service, or a prefix with *. Default: all."}},
           {"Threshold", {"threshold", Kind::kString, "N", "The limit, in the unit of the type."}},
           {"For",
            {"for", Kind::kString, "DURATION", "How long the condition must hold. Default: 30s."}},
           {"Severity", {"severity", Kind::kString, "LEVEL", "critical (the default) or warning."}},
           {"Description", {"description", Kind::kString, "TEXT", "Sent with each notification."}},
           {"Disabled", {"disabled", Kind::kBool, "", "Do not evaluate it."}}}};
}

NamedObject AlertSilences() {
  return {"alert",
          "silence",
          "silences",
          "Matching alerts are listed, but are not sent until the silence ends.",
          {"Name", "Rule", "Service", "EndsAt", "Comment"},
          {{"Rule", {"rule", Kind::kString, "NAME", "A rule, or a prefix with *. Default: all."}},
           {"Service",
            {"service", Kind::kString, "NAME", "A service, or a prefix with *. Default: all."}},
           {"Duration", {"duration", Kind::kString, "DURATION", "How long it lasts. Required."}},
           {"Comment", {"comment", Kind::kString, "TEXT", "The reason."}}}};
}

NamedObject AlertDestinations() {
  return {"alert",
          "destination",
          "destinations",
          "Its URL and secret are never shown again.",
          {"Name", "Type", "Host", "Pending", "Error"},
          {{"Type",
            {"type", Kind::kString, "TYPE",
             "alertmanager, slack or webhook for alerts; action or grpc for remediation steps; "
             "prometheus for anomaly watches."}},
           {"URL", {"url", Kind::kString, "URL", "Where to post."}},
           {"URL", {"url-file", Kind::kString, "FILE", "Read a secret URL from this file."}},
           {"Secret",
            {"secret-file", Kind::kString, "FILE",
             "The signing key of a webhook or action, or else a bearer token."}},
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
                     "No alerts.");
}

}  // namespace

std::vector<Command> AlertCommands() {
  std::vector<Command> all = {
      {"alert list", "", "List firing alerts.",
       WithReadFlags({{"all", Kind::kBool, "", "Include those resolved in the last day."}}), 0, 0,
       ListAlerts}};
  AddObjectCommands<AlertRules>(all, "write");
  AddObjectCommands<AlertSilences>(all, "write");
  AddObjectCommands<AlertDestinations>(all, "write");
  return all;
}

}  // namespace konsul::ctl
