#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/incidents.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/listing.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

using flags::Kind;
using flags::Parsed;

// A kind of object below /v1/alert/, with the member that each flag sets.
struct AlertObject {
  std::string noun, help;
  std::vector<std::string> columns;
  std::vector<std::pair<const char*, flags::Flag>> members;
};

AlertObject AlertRules() {
  return {"rule",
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

AlertObject AlertSilences() {
  return {"silence",
          "Matching alerts are listed, but are not sent until the silence ends.",
          {"Name", "Rule", "Service", "EndsAt", "Comment"},
          {{"Rule", {"rule", Kind::kString, "NAME", "A rule, or a prefix with *. Default: all."}},
           {"Service",
            {"service", Kind::kString, "NAME", "A service, or a prefix with *. Default: all."}},
           {"Duration", {"duration", Kind::kString, "DURATION", "How long it lasts. Required."}},
           {"Comment", {"comment", Kind::kString, "TEXT", "The reason."}}}};
}

AlertObject AlertDestinations() {
  return {
      "destination",
      "Its URL and secret are never shown again.",
      {"Name", "Type", "Host", "Pending", "Error"},
      {{"Type", {"type", Kind::kString, "TYPE", "alertmanager, slack or webhook."}},
       {"URL", {"url", Kind::kString, "URL", "Where to post."}},
       {"URL", {"url-file", Kind::kString, "FILE", "Read a secret URL from this file."}},
       {"Secret",
        {"secret-file", Kind::kString, "FILE", "A webhook's signing key, or else a bearer token."}},
       {"CACert",
        {"url-ca-file", Kind::kString, "FILE",
         "CA of the URL. Default: those of the servers' systems."}},
       {"Namespaces",
        {"match-namespace", Kind::kList, "NAME",
         "Send only this namespace's alerts. May be repeated."}},
       {"Services",
        {"match-service", Kind::kList, "NAME",
         "Send only this service's alerts. May be repeated."}},
       {"MinSeverity",
        {"min-severity", Kind::kString, "LEVEL", "warning (the default) or critical."}},
       {"GroupWait",
        {"group-wait", Kind::kString, "DURATION", "How long to collect alerts. Default: 5s."}},
       {"Heartbeat",
        {"heartbeat", Kind::kString, "DURATION", "Send a heartbeat at this interval."}}}};
}

absl::StatusOr<Outcome> ChangeAlertObject(Api& api, const Parsed& parsed, const AlertObject& object,
                                          bool remove) {
  boost::json::object body;
  for (const auto& [member, flag] : object.members) {
    if (!parsed.Has(flag.name)) continue;
    if (body.contains(member)) return absl::InvalidArgumentError("use either -url or -url-file");
    if (flag.kind == Kind::kBool) {
      body[member] = parsed.GetBool(flag.name);
    } else if (flag.kind == Kind::kList) {
      body[member] = boost::json::value_from(ValuesOf(parsed, flag.name));
    } else if (flag.name.ends_with("-file")) {
      KONSUL_ASSIGN_OR_RETURN(const std::string text, ReadFile(parsed.Get(flag.name)));
      body[member] =
          std::string(absl::StripAsciiWhitespace(absl::StripPrefix(text, "\xEF\xBB\xBF")));
      if (body[member] == "")
        return absl::InvalidArgumentError("the file of -" + flag.name + " is empty");
    } else if (uint64_t number = 0;
               flag.name == "threshold" && absl::SimpleAtoi(parsed.Get(flag.name), &number)) {
      body[member] = number;
    } else {
      body[member] = parsed.Get(flag.name);
    }
  }
  const std::string& name = parsed.positional[0];
  KONSUL_RETURN_IF_ERROR(RequestBody(api, remove ? "DELETE" : "PUT",
                                     absl::StrCat("/v1/alert/", object.noun, "/", name), {},
                                     remove ? "" : boost::json::serialize(body))
                             .status());
  return Outcome::Ok(absl::StrCat(remove ? "Deleted " : "Wrote ", object.noun, " ", name, "\n"));
}

template <AlertObject (*kObject)()>
void AddAlertCommands(std::vector<Command>& all) {
  const AlertObject object = kObject();
  const std::string words = "alert " + object.noun;
  const auto list = [](Api& api, const Parsed& parsed) {
    return ShowListing(api, parsed, "/v1/alert/" + kObject().noun + "s", {}, kObject().columns,
                       "None.");
  };
  const auto write = [](Api& api, const Parsed& parsed) {
    return ChangeAlertObject(api, parsed, kObject(), false);
  };
  const auto remove = [](Api& api, const Parsed& parsed) {
    return ChangeAlertObject(api, parsed, kObject(), true);
  };
  all.push_back({words + " list", "", "List " + words + "s.", WithReadFlags({}), 0, 0, +list});
  all.push_back({words + " write",
                 "NAME",
                 "Create or replace an " + words + ".\n\n" + object.help,
                 {},
                 1,
                 1,
                 +write});
  for (const auto& [member, flag] : object.members) all.back().flags.push_back(flag);
  all.push_back({words + " delete", "NAME", "Delete an " + words + ".", {}, 1, 1, +remove});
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
  AddAlertCommands<AlertRules>(all);
  AddAlertCommands<AlertSilences>(all);
  AddAlertCommands<AlertDestinations>(all);
  return all;
}

}  // namespace konsul::ctl
