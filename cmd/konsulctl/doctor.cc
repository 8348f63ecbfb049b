// `konsulctl doctor`: checks a running cluster for the mistakes of a production set-up.
#include <algorithm>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/listing.h"
#include "cmd/konsulctl/survey.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

namespace json = boost::json;
using record::JsonView;

bool IsLocalAddress(const std::string& url) {
  return url.starts_with("tcp://127.") || url.starts_with("tcp://[::1]") ||
         url.starts_with("unix:");
}

bool MatchesAll(JsonView patterns) {
  return patterns.IsEmpty() || std::ranges::count(patterns.Texts(), "*") > 0;
}

class Doctor {
 public:
  Doctor(ClusterSurvey survey, const flags::Parsed& parsed)
      : survey_(std::move(survey)), parsed_(parsed), skipped_(ValuesOf(parsed, "skip")) {}

  Outcome Run() {
    CheckServers();
    if (const auto self = survey_.Read("This agent's settings", "/v1/agent/self")) {
      CheckAccess(JsonView(*self)["DebugConfig"]);
      CheckEncryption(JsonView(*self));
    }
    CheckBackups();
    CheckAlerts();
    CheckSilences();
    if (problems_ > 0) absl::StrAppend(&text_, "\nProblems: ", problems_, ".\n");
    json::object result;
    result["Checks"] = results_;
    return survey_.Conclude(parsed_, problems_ > 0, text_, result);
  }

 private:
  bool Skips(const char* name) const { return std::ranges::count(skipped_, name) > 0; }

  void Judge(const char* name, bool ok, const std::string& good, const std::string& bad,
             const std::string& fix) {
    if (Skips(name)) return;
    problems_ += ok ? 0 : 1;
    absl::StrAppendFormat(&text_, "%-9s%-11s%s\n", ok ? "ok" : "PROBLEM", name, ok ? good : bad);
    if (!ok) absl::StrAppendFormat(&text_, "%20sFix: %s\n", "", fix);
    results_.push_back(
        {{"Name", name}, {"OK", ok}, {"Message", ok ? good : bad}, {"Fix", ok ? "" : fix}});
  }

  void CheckServers() {
    Judge("leader", !survey_.leader().empty(), "The cluster has a leader.",
          "The cluster has no leader.", "Start a majority of the servers, and read their logs.");
    const auto health = survey_.Read("Servers", "/v1/operator/autopilot/health");
    if (!health) return;
    size_t voters = 0;
    std::set<std::string> unhealthy, versions, hosts;
    for (const JsonView each : JsonView(*health)["Servers"].List()) {
      if (!each["Healthy"].IsTrue()) unhealthy.insert(each["Name"].Text());
      if (!each["Version"].IsEmpty()) versions.insert(each["Version"].Text());
      if (!each["Voter"].IsTrue()) continue;
      ++voters;
      const std::string address = each["Address"].Text();
      hosts.insert(address.starts_with("127.") ? "" : address.substr(0, address.rfind(':')));
    }
    Judge("servers", unhealthy.empty(), "All servers are healthy.",
          "These servers are unhealthy: " + absl::StrJoin(unhealthy, ", ") + ".",
          "Start each, or if it is gone for good, run `konsulctl cluster remove NAME`.");
    Judge("voters", voters >= 3 && voters % 2 == 1, absl::StrCat("There are ", voters, " voters."),
          voters < 3
              ? "With fewer than 3 voters, one failure stops the cluster."
              : absl::StrCat(voters, " voters survive no more failures than ", voters - 1, "."),
          "Run 3 or 5 servers. A new server needs -server and -retry-join, or in a -secure "
          "cluster, only -join-token.");
    Judge("machines", hosts.size() == voters, "No two voters share an address.",
          "Several voters run on one machine.", "Give each server a machine of its own.");
    Judge("versions", versions.size() <= 1, "All servers run the same version.",
          "The servers run the versions " + absl::StrJoin(versions, " and ") + ".",
          "Finish the upgrade, one server at a time.");
  }

  void CheckAccess(JsonView config) {
    Judge("storage", !config["DevMode"].IsTrue(), "This agent stores its data on disk.",
          "This agent runs with -dev, and loses all data when it stops.",
          "Start it with -server and -data-dir instead of -dev.");
    const bool denies =
        config["ACLsEnabled"].IsTrue() && config["ACLDefaultPolicy"].Text() == "deny";
    Judge("acls", denies, "ACLs deny by default.",
          "Anyone who reaches an agent may change anything.",
          "Set acl.enabled and acl.default_policy = \"deny\", or create the cluster with -secure.");
    Judge("scripts", !config["EnableRemoteScriptChecks"].IsTrue(),
          "The API cannot register script checks.", "API callers can run commands on this agent.",
          "Replace enable_script_checks with enable_local_script_checks.");
    Judge("chaos", !config["EnableChaos"].IsTrue(), "Fault injection is off.",
          "API callers can inject faults into this agent.", "Start it without -enable-chaos.");
  }

  void CheckEncryption(JsonView self) {
    if (const JsonView tls = self.At("/DebugConfig/TLS/InternalRPC")) {
      const bool verifies_peers =
          tls["VerifyIncoming"].IsTrue() || !self["Config"]["Server"].IsTrue();
      Judge(
          "tls",
          verifies_peers && tls["VerifyOutgoing"].IsTrue() && tls["VerifyServerHostname"].IsTrue(),
          "Connections between nodes use verified TLS.",
          "Connections between nodes are not all encrypted and verified.",
          "Create certificates with `konsulctl tls`, and set verify_incoming, verify_outgoing "
          "and verify_server_hostname in tls.internal_rpc.");
    } else if (!Skips("tls")) {
      survey_.NoteUnknown("TLS: this agent's version does not report its settings.");
    }
    Judge("http", std::ranges::all_of(self["DebugConfig"]["HTTPAddrs"].Texts(), IsLocalAddress),
          "This agent serves no plain HTTP to other machines.",
          "This agent serves plain HTTP to other machines, which exposes tokens.",
          "Set ports.https, and set addresses.http to 127.0.0.1.");
    Judge("gossip", self.At("/Stats/serf_lan/encrypted").Bool(), "Gossip is encrypted.",
          "Gossip is not encrypted.", "Run `konsulctl credentials rotate gossip-key`.");
  }

  void CheckBackups() {
    if (Skips("backups")) return;
    const std::string service = parsed_.Get("backup-service", "konsul-backup");
    const auto instances = survey_.Read("Backups", "/v1/health/service/" + service);
    if (!instances) return;
    if (JsonView(*instances).IsEmpty() && survey_.MayBeHidden())
      return survey_.NoteUnknown("Backups: the token may not see the service " + service + ".");
    bool works = false;
    std::string failure;
    for (const JsonView instance : JsonView(*instances).List()) {
      const std::vector<JsonView> checks = instance["Checks"].List();
      const auto failed = std::ranges::find_if(
          checks, [](JsonView check) { return check["Status"].Text() != "passing"; });
      works |= failed == checks.end();
      if (failed != checks.end()) failure = OneLine((*failed)["Output"]);
    }
    Judge("backups", works, "Scheduled backups succeed.",
          failure.empty() ? "No scheduled backup is registered as " + service + "."
                          : "Scheduled backups fail: " + failure,
          "Run `konsulctl backup run -interval=1h DESTINATION` as a service, and read its log.");
  }

  void CheckAlerts() {
    if (Skips("alerts")) return;
    const auto destinations = survey_.Read("Alert destinations", "/v1/alert/destinations");
    if (!destinations) return;
    bool notifies = false, beats = false;
    std::string failure;
    for (const JsonView each : JsonView(*destinations).List()) {
      const std::string type = each["Type"].Text();
      if (type != "alertmanager" && type != "slack" && type != "webhook") continue;
      notifies |= MatchesAll(each["Namespaces"]) && MatchesAll(each["Services"]) &&
                  MatchesAll(each["Owners"]);
      beats |= each["Heartbeat"].Time() > 0s && each["Error"].IsEmpty();
      if (!each["Error"].IsEmpty()) failure = OneLine(each["Error"]);
    }
    Judge("alerts", notifies && failure.empty(), "Every alert has a destination.",
          destinations->is_null() ? "Alerts are disabled by disable_features."
          : failure.empty()       ? "No destination receives all alerts, so some may reach nobody."
                                  : "An alert destination fails: " + failure,
          "Add or correct one without -match flags; see `konsulctl alert destination write -h`.");
    if (!notifies) return;
    Judge("heartbeat", beats, "A destination receives heartbeats.",
          "Without a leader, the cluster sends no alerts, and nothing would notice.",
          "Write a destination with -heartbeat=1m, and page someone when it stops.");
  }

  void CheckSilences() {
    if (Skips("silences")) return;
    const auto silences = survey_.Read("Silences", "/v1/alert/silences", {{"ns", "default"}});
    if (!silences) return;
    std::string name;
    for (const JsonView each : JsonView(*silences).List()) {
      if (each["Rule"].Text("*") == "*" && each["Service"].Text("*") == "*")
        name = each["Name"].Text();
    }
    Judge("silences", name.empty(), "No silence covers all alerts.",
          "The silence " + name + " covers all alerts of the default namespace.",
          "When it is no longer needed, run `konsulctl alert silence delete " + name + "`.");
  }

  ClusterSurvey survey_;
  const flags::Parsed& parsed_;
  const std::vector<std::string> skipped_;
  std::string text_;
  json::array results_;
  size_t problems_ = 0;
};

std::vector<std::string> DoctorChecks() {
  return {"leader",  "servers", "voters",    "machines", "versions", "storage",
          "acls",    "scripts", "chaos",     "tls",      "http",     "gossip",
          "backups", "alerts",  "heartbeat", "silences"};
}

absl::StatusOr<Outcome> RunDoctor(Api& api, const flags::Parsed& parsed) {
  const std::vector<std::string> names = DoctorChecks();
  for (const std::string& name : ValuesOf(parsed, "skip")) {
    if (std::ranges::count(names, name) == 0)
      return absl::InvalidArgumentError("-skip is one of " + absl::StrJoin(names, ", "));
  }
  // The agent's own settings would be mistaken for those of the other datacenter.
  if (parsed.Has("datacenter"))
    return absl::InvalidArgumentError(
        "instead of -datacenter, give the -http-addr of an agent there");
  KONSUL_ASSIGN_OR_RETURN(ClusterSurvey survey, ClusterSurvey::Begin(api));
  return Doctor(std::move(survey), parsed).Run();
}

}  // namespace

Command DoctorCommand() {
  using flags::Kind;
  return {
      "doctor",
      "",
      "Check a running cluster for the mistakes of a production set-up.\n\n"
      "Says how to fix each, and changes nothing. Settings such as TLS are those of the agent at\n"
      "-http-addr, so run it against each server. Needs operator:read, and read access to the\n"
      "agent, nodes and services.\n"
      "Exit codes: 0 no problem, 1 the result is incomplete, 2 usage error, 3 problems.",
      {{"skip", Kind::kList, "CHECK", "Leave out this check. May be repeated.", DoctorChecks()},
       {"backup-service", Kind::kString, "NAME",
        "The -service of `backup run`. Default: konsul-backup."}},
      0,
      0,
      RunDoctor};
}

}  // namespace konsul::ctl
