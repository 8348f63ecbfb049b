// How the servers are, and by what it is decided who of them votes.
#include <boost/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/table.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

using flags::Kind;

constexpr char kConfiguration[] = "/v1/operator/autopilot/configuration";

// The flag and the member of the configuration that it changes.
const std::vector<std::pair<flags::Flag, const char*>>& Settings() {
  static const auto* const all = new std::vector<std::pair<flags::Flag, const char*>>{
      {{"cleanup-dead-servers",
        Kind::kBool,
        "",
        "Demote and eventually remove failed servers.",
        {}},
       "CleanupDeadServers"},
      {{"last-contact-threshold",
        Kind::kString,
        "DURATION",
        "Time without contact before a server is unhealthy.",
        {}},
       "LastContactThreshold"},
      {{"max-trailing-logs",
        Kind::kString,
        "N",
        "Maximum log entries a healthy server may lag.",
        {}},
       "MaxTrailingLogs"},
      {{"min-quorum", Kind::kString, "N", "Minimum number of voters to keep, even if failed.", {}},
       "MinQuorum"},
      {{"server-stabilization-time",
        Kind::kString,
        "DURATION",
        "Time a new server must be healthy before it votes.",
        {}},
       "ServerStabilizationTime"},
      {{"redundancy-zone-tag",
        Kind::kString,
        "KEY",
        "Node metadata key that names a server's zone; one server per zone votes. Empty disables "
        "zones.",
        {}},
       "RedundancyZoneTag"},
      {{"disable-upgrade-migration",
        Kind::kBool,
        "",
        "No effect: there are no upgrade migrations.",
        {}},
       "DisableUpgradeMigration"},
      {{"upgrade-version-tag",
        Kind::kString,
        "KEY",
        "No effect: there are no upgrade migrations.",
        {}},
       "UpgradeVersionTag"}};
  return *all;
}

absl::StatusOr<Outcome> RunGetConfig(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply, api.Call("GET", kConfiguration));
  if (WantsJson(parsed)) return Outcome::Ok(absl::StrCat(reply.body, "\n"));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object configuration, ParseObject(reply.body));
  std::string out;
  for (const auto& [name, value] : configuration) {
    const std::string key(name);
    if (key == "CreateIndex" || key == "ModifyIndex") continue;
    const std::string text = value.is_string() && !Text(configuration, key).empty()
                                 ? Text(configuration, key)
                                 : boost::json::serialize(value);
    absl::StrAppend(&out, key, " = ", text, "\n");
  }
  return Outcome::Ok(std::move(out));
}

absl::StatusOr<Outcome> RunSetConfig(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response now, api.Call("GET", kConfiguration));
  KONSUL_ASSIGN_OR_RETURN(boost::json::object configuration, ParseObject(now.body));
  for (const auto& [flag, member] : Settings()) {
    if (!parsed.Has(flag.name)) continue;
    const std::string text = parsed.Get(flag.name);
    const auto number = flags::ParseNumber(text, 0, UINT64_MAX);
    if (flag.kind == Kind::kBool) {
      configuration[member] = parsed.GetBool(flag.name);
    } else if (number && flag.placeholder != "KEY") {
      configuration[member] = *number;
    } else {
      configuration[member] = text;
    }
  }
  const std::string before = absl::StrCat(Number(configuration, "ModifyIndex"));
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                          api.Call("PUT", kConfiguration, {{"cas", before}},
                                   boost::json::serialize(boost::json::value(configuration))));
  if (!absl::StartsWith(reply.body, "true")) {
    return Outcome::Failed("Error! The configuration was changed concurrently; try again");
  }
  const bool migrates = !parsed.Get("upgrade-version-tag").empty();
  return Outcome{
      "Configuration updated!\n",
      migrates ? "Warning: -upgrade-version-tag has no effect; upgrade by rolling restart" : "",
      kExitOk};
}

absl::StatusOr<Outcome> RunState(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                          api.Call("GET", "/v1/operator/autopilot/state"));
  if (WantsJson(parsed)) return Outcome::Ok(absl::StrCat(reply.body, "\n"));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object state, ParseObject(reply.body));
  std::vector<std::vector<std::string>> rows = {{"Name", "Address", "Status", "Node Status",
                                                 "Healthy", "Last Contact", "Last Index", "Type",
                                                 "Zone"}};
  const auto* servers = state.if_contains("Servers");
  if (servers == nullptr || !servers->is_object()) return NotUnderstood();
  for (const auto& [id, value] : servers->get_object()) {
    const auto* server = value.if_object();
    if (server == nullptr) return NotUnderstood();
    rows.push_back({Text(*server, "Name"), Text(*server, "Address"), Text(*server, "Status"),
                    Text(*server, "NodeStatus"), Bool(*server, "Healthy") ? "true" : "false",
                    Text(*server, "LastContact"), absl::StrCat(Number(*server, "LastIndex")),
                    Text(*server, "NodeType"), Text(*server, "RedundancyZone")});
  }
  return Outcome::Ok(absl::StrCat("Healthy:           ", Bool(state, "Healthy") ? "true" : "false",
                                  "\nFailure Tolerance: ", Number(state, "FailureTolerance"),
                                  "\n\n", Table(rows)));
}

}  // namespace

Command AutopilotGetConfig() {
  return {"operator autopilot get-config",
          "",
          "Show the Autopilot configuration.",
          {{"stale", Kind::kBool, "", "Read this server's local state; works without a leader."}},
          0,
          0,
          RunGetConfig};
}

Command AutopilotSetConfig() {
  std::vector<flags::Flag> flags;
  for (const auto& [flag, member] : Settings()) flags.push_back(flag);
  return {"operator autopilot set-config",
          "",
          "Update the Autopilot configuration.\n\n"
          "Omitted settings are unchanged.",
          std::move(flags),
          0,
          0,
          RunSetConfig};
}

Command AutopilotState() {
  return {"operator autopilot state",
          "",
          "Show server health and failure tolerance.",
          {},
          0,
          0,
          RunState};
}

}  // namespace konsul::ctl
