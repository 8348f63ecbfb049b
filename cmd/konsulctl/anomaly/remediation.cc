// `konsulctl remediation`.
#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "cmd/konsulctl/anomaly/commands.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/object_commands.h"
#include "cmd/konsulctl/table.h"
#include "cmd/konsulctl/usage.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

using flags::Kind;
using flags::Parsed;
using record::JsonView;

std::pair<std::string, std::string> SplitOnceAt(const std::string& text, char mark) {
  return absl::StrSplit(text, absl::MaxSplits(mark, 1));
}

// The server validates it.
boost::json::object StepOfFlag(const std::string& text) {
  const auto [action, rest] = SplitOnceAt(text, ':');
  const auto [number, time] = SplitOnceAt(rest, ':');
  if (uint64_t weight = 0; action == "weight")
    return {{"Action", action},
            {"Weight", absl::SimpleAtoi(number, &weight) ? weight : 0},
            {"For", time}};
  return {{"Action", action}, {action == "call" ? "Destination" : "For", rest}};
}

MemberFlag StepsFlag() {
  return {"Steps",
          {"step", Kind::kList, "STEP",
           "ACTION[:DURATION], weight:N[:DURATION] or call:DESTINATION. Repeat it for each step."},
          StepOfFlag};
}

ObjectKind RemediationPolicies() {
  return {
      .words = "remediation policy",
      .noun = "remediation policy",
      .plural = "remediation policies",
      .short_noun = "policy",
      .list_path = "/v1/remediation/policies",
      .path = "/v1/remediation/policy",
      .columns = {"Name", "Service", "Rule", "DryRun", "Cooldown", "Blocked"},
      .write_help = "It only reports what it would do, unless it has -dry-run=false.",
      .members = {
          {"Service",
           {"service", Kind::kString, "NAME", "A service, or a prefix with *. Required."}},
          {"Rule", {"rule", Kind::kString, "NAME", "The alert rule. Default: service-down."}},
          {"Metric", {"metric", Kind::kString, "NAME", "Act only on anomalies of this metric."}},
          StepsFlag(),
          {"DryRun", {"dry-run", Kind::kBool, "", "Only report the steps. Default: true."}},
          {"Token",
           {"accessor-id", Kind::kString, "ID", "The ACL token that the policy acts with."}},
          {"Within",
           {"within", Kind::kString, "DURATION",
            "Roll back changes this long before the failure. Default: 5m."}},
          {"Cooldown", {"cooldown", Kind::kString, "DURATION", "Time between runs. Default: 10m."}},
          {"MaxInstances", {"max-instances", Kind::kString, "N", "Instances per run. Default: 1."}},
          {"MaxFailures",
           {"max-failures", Kind::kString, "N",
            "Failed runs in a row that open the circuit breaker. Default: 3."}}}};
}

std::vector<MemberFlag> ManualRunFlags() {
  const auto target = [](const std::string& text) {
    const auto [node, id] = SplitOnceAt(text, '/');
    return boost::json::object{{"Node", node}, {"ID", id}};
  };
  return {StepsFlag(),
          {"Policy", {"policy", Kind::kString, "NAME", "Use this policy's steps instead."}},
          {"Instances",
           {"instance", Kind::kList, "NODE/ID", "Act on this instance. May be repeated."},
           target},
          {"Trigger", {"preview", Kind::kString, "TOKEN", "The token that -dry-run printed."}}};
}

std::string RemediationText(const boost::json::object& run) {
  std::vector<std::vector<std::string>> rows;
  for (const std::string name : {"ID", "Policy", "Service", "Status", "Reason", "Cause", "Entry"}) {
    if (!JsonView(run, name).IsEmpty()) rows.push_back({name + ":", OneLine({run, name})});
  }
  for (const std::string& key : JsonView(run, "Keys").Texts()) rows.push_back({"Key:", key});
  for (const auto& each : Objects(run, "Instances"))
    rows.push_back({"Instance:", Text(each, "Node") + "/" + Text(each, "ID")});
  for (int number = 0; const JsonView step : JsonView(run, "Steps").List()) {
    rows.push_back({absl::StrCat("Step ", ++number, ":"), step["Action"].Text()});
    for (const char* name : {"Destination", "Weight", "For"}) {
      if (step[name]) rows.back()[1] += ":" + OneLine(step[name]);
    }
  }
  const JsonView events(run, "Events");
  return Table(rows) +
         (events.IsEmpty()
              ? ""
              : "\n" + ObjectTable(events.Array(), {"Time", "Step", "Status", "Message"}));
}

// Repeats the preview's command line, except for a secret.
std::string StartCommandLine(const Parsed& parsed, const std::string& trigger) {
  Words words = {"remediation", "start"};
  for (const auto& [name, values] : parsed.values) {
    if (name == "token" || name == "dry-run" || name == "preview") continue;
    for (const std::string& value : values) words.push_back(absl::StrCat("-", name, "=", value));
  }
  words.push_back("-preview=" + trigger);
  if (parsed.positional[0].starts_with('-')) words.push_back("--");
  words.push_back(parsed.positional[0]);
  return CommandLine(words);
}

absl::StatusOr<Outcome> RunByHand(Api& api, const Parsed& parsed) {
  const bool starts = !parsed.GetBool("dry-run");
  if (starts && !parsed.Has("preview"))
    return absl::InvalidArgumentError("needs -preview; run it with -dry-run first");
  KONSUL_ASSIGN_OR_RETURN(boost::json::object request, BodyOfFlags(parsed, ManualRunFlags()));
  request["Service"] = parsed.positional[0];
  const char* path = starts ? "/v1/remediation/start" : "/v1/remediation/preview";
  KONSUL_ASSIGN_OR_RETURN(const std::string body,
                          RequestBody(api, "PUT", path, {}, boost::json::serialize(request)));
  if (WantsJson(parsed)) return Outcome::Ok(body + "\n");
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object run, ParseObject(body));
  if (starts) return Outcome::Ok(absl::StrCat("Started run ", Number(run, "ID"), "\n"));
  return Outcome::Ok(absl::StrCat(RemediationText(run),
                                  "\nNothing was changed. To start it, run this within ten minutes",
                                  parsed.Has("token") ? ", with the same -token" : "", ":\n  ",
                                  StartCommandLine(parsed, Text(run, "Trigger")), "\n"));
}

template <bool kOfRun>
absl::StatusOr<Outcome> ShowRemediation(Api& api, const Parsed& parsed) {
  const std::string path = "/v1/remediation/" + (kOfRun ? "run/" + parsed.positional[0] : "status");
  KONSUL_ASSIGN_OR_RETURN(const std::string body, RequestBody(api, "GET", path, {}));
  if (WantsJson(parsed)) return Outcome::Ok(body + "\n");
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object found, ParseObject(body));
  if (kOfRun) return Outcome::Ok(RemediationText(found));
  if (!Bool(found, "Stopped")) return Outcome::Ok("Remediation is enabled.\n");
  return Outcome::Ok("Remediation is stopped. Reason: " + OneLine({found, "Reason"}) + "\n");
}

absl::StatusOr<Outcome> Steer(Api& api, const Parsed& parsed, const char* path, const char* done) {
  const std::string name = parsed.positional.empty() ? "" : parsed.positional[0];
  std::vector<http::QueryParameter> query;
  if (parsed.Has("reason")) query.push_back({"reason", parsed.Get("reason")});
  KONSUL_ASSIGN_OR_RETURN(
      const std::string body,
      RequestBody(api, "PUT", absl::StrCat("/v1/remediation/", path, name), query));
  if (body.starts_with("false"))
    return Outcome::Failed("Error! It changed meanwhile; check its status and try again.");
  return Outcome::Ok(done + name + "\n");
}

}  // namespace

std::vector<Command> RemediationCommands() {
  std::vector<flags::Flag> none, start = FlagsOf(ManualRunFlags());
  start.push_back(
      {"dry-run", Kind::kBool, "", "Only print the plan, and the command that starts it."});
  const std::vector<flags::Flag> reason = {
      {"reason", Kind::kString, "TEXT", "Shown by remediation status."}};
  const auto actions = [](Api& api, const Parsed& parsed) {
    return ShowListing(api, parsed, "/v1/remediation/actions", {}, {"Action", "For", "Description"},
                       "actions");
  };
  const auto list = [](Api& api, const Parsed& parsed) {
    return ShowListing(api, parsed, "/v1/remediation/runs", {{"service", parsed.Get("service")}},
                       {"ID", "Policy", "Service", "Status", "Reason"}, "runs");
  };
  std::vector<Command> all = {
      {"remediation actions", "", "List the actions that a step can take.", none, 0, 0, +actions},
      {"remediation status", "", "Show whether remediation is stopped.", none, 0, 0,
       ShowRemediation<false>},
      {"remediation stop", "", "Stop all remediation in the datacenter.", reason, 0, 0,
       +[](Api& api, const Parsed& args) { return Steer(api, args, "stop", "Stopped"); }},
      {"remediation resume", "", "Allow remediation again.", none, 0, 0,
       +[](Api& api, const Parsed& args) { return Steer(api, args, "resume", "Resumed"); }},
      {"remediation list", "", "List remediation runs.",
       WithReadFlags({{"service", Kind::kString, "NAME", "List only this service's."}}), 0, 0,
       +list},
      {"remediation read", "ID", "Show a run's plan and events.", none, 1, 1,
       ShowRemediation<true>},
      {"remediation approve", "ID", "Approve a waiting run.", none, 1, 1,
       +[](Api& api, const Parsed& args) { return Steer(api, args, "approve/", "Approved run "); }},
      {"remediation cancel", "ID", "Stop an active run.", none, 1, 1,
       +[](Api& api, const Parsed& args) { return Steer(api, args, "cancel/", "Cancelled run "); }},
      {"remediation start", "SERVICE", "Run steps by hand, after a preview with -dry-run.", start,
       1, 1, RunByHand}};
  AddObjectCommands<RemediationPolicies>(all);
  all.push_back(
      {"remediation policy reset", "NAME",
       "Close a policy's circuit breaker, and end its cooldown.", none, 1, 1,
       +[](Api& api, const Parsed& args) { return Steer(api, args, "reset/", "Reset policy "); }});
  return all;
}

}  // namespace konsul::ctl
