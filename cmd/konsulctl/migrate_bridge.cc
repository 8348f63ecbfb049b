// `migrate bridge`, `status`, `finish` and `abort`.
#include <boost/json.hpp>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/bridge/bridge.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/migrate.h"
#include "cmd/konsulctl/sync/loop.h"
#include "cmd/konsulctl/table.h"
#include "core/base/status.h"
#include "core/migration/names.h"

namespace konsul::ctl {
namespace {

using bridge::Bridge;
using bridge::Origin;
using bridge::Progress;
using bridge::Some;
using record::JsonView;

// The migration, as Konsul has stored it and as both catalogs show it.
struct Survey {
  std::string phase;
  Progress progress;
};

absl::StatusOr<Survey> TakeSurvey(Bridge& bridge) {
  KONSUL_RETURN_IF_ERROR(bridge.Verify());
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value stored,
                          bridge.konsul().Get(bridge::kMigrationPath, {{"consistent", ""}}));
  const JsonView state(stored);
  Survey survey = {state["Phase"].Text(), {.has_bridge = state["BridgeActive"].IsTrue()}};
  Progress& progress = survey.progress;
  if (progress.has_bridge) {
    progress.problems = state.At("/Report/Problems/Names").Texts();
    progress.lag = state.At("/Report/Lag").Time();
  }
  KONSUL_ASSIGN_OR_RETURN(const auto names, bridge.ListNodes());
  for (const std::string& name : names) {
    KONSUL_ASSIGN_OR_RETURN(const bridge::Comparison both, bridge.Compare(name));
    progress.Take(name, both);
    if (!both.for_consul.is_empty() || !both.for_konsul.is_empty()) progress.behind.insert(name);
  }
  KONSUL_ASSIGN_OR_RETURN(const auto left, bridge.consul().LeftMembers());
  for (const std::string& name : left) {
    if (!names.contains(name)) progress.failed.insert(name);
  }
  return survey;
}

absl::StatusOr<Outcome> RunStatus(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const Clusters clusters, OpenClusters(api, parsed));
  Bridge bridge(*clusters.consul, *clusters.konsul);
  KONSUL_ASSIGN_OR_RETURN(const Survey survey, TakeSurvey(bridge));
  const auto& [phase, progress] = survey;
  std::set<std::string> problems(progress.problems.begin(), progress.problems.end());
  for (const auto& [name, conflict] : progress.conflicts)
    problems.insert(absl::StrCat("node ", name, ": ", conflict));
  const bool is_sound = progress.has_bridge && progress.behind.empty() && problems.empty() &&
                        progress.lag == Duration::zero();
  Outcome outcome = {.code = is_sound ? kExitOk : kExitProblems, .explained = true};
  boost::json::object json = {{"Phase", phase},
                              {"BridgeActive", progress.has_bridge},
                              {"LagSeconds", progress.lag / 1s},
                              {"Problems", boost::json::value_from(problems)},
                              {"NextStep", progress.NextStep(phase)}};
  std::string lag = progress.lag == 0s ? "under 1 s" : absl::StrCat(progress.lag / 1s, " s");
  if (!progress.has_bridge) {
    json["LagSeconds"] = nullptr;
    lag = "unknown";
  }
  const char* owner = phase == "cut-over" ? "Konsul" : "Consul";
  std::vector<std::vector<std::string>> rows = {
      {"Owner of keys and locks", phase == "none" ? "not shared" : owner, ""},
      {"Bridge", progress.has_bridge ? "active" : "none is active", ""},
      {"Lag", lag, ""}};
  const auto add = [&](const char* key, const char* title, const std::set<std::string>& names) {
    json[key] = boost::json::value_from(names);
    rows.push_back({title, absl::StrCat(names.size()), Some(names)});
  };
  add("OnConsul", "Machines on Consul", progress.on_consul);
  add("OnKonsul", "Machines on Konsul", progress.on_konsul);
  add("OnBoth", "Machines on both", progress.on_both);
  add("Failed", "Machines on neither", progress.failed);
  add("Behind", "Nodes not yet mirrored", progress.behind);
  outcome.out = Table(rows);
  for (const std::string& problem : problems)
    absl::StrAppend(&outcome.out, "Problem: ", problem, "\n");
  absl::StrAppend(&outcome.out, "Next step: ", progress.NextStep(phase), "\n");
  if (WantsJson(parsed)) outcome.out = serialize(json) + "\n";
  return outcome;
}

enum class Winner : uint8_t { kConsul, kKonsul };

// Empty if the other cluster is no longer needed.
std::string WhyNotEnd(const Survey& survey, Winner winner) {
  const Progress& progress = survey.progress;
  if (survey.phase == "none") return "No migration is in progress, so nothing was changed.";
  if (winner == Winner::kKonsul && survey.phase != "cut-over")
    return "There was no cut-over. Run `konsulctl migrate cutover` first.";
  if (winner == Winner::kConsul && survey.phase == "cut-over")
    return "Konsul owns the keys since the cut-over. Run `konsulctl migrate finish`.";
  if (progress.has_bridge) return "A bridge is still running. Stop all of them first.";
  std::set<std::string> left = winner == Winner::kKonsul ? progress.on_consul : progress.on_konsul;
  left.insert(progress.on_both.begin(), progress.on_both.end());
  if (left.empty()) return "";
  return absl::StrCat("These machines still use a ", winner == Winner::kKonsul ? "C" : "K",
                      "onsul agent: ", Some(left));
}

// It can be run again after an error, because the stored state goes last.
template <Winner kWinner>
absl::StatusOr<Outcome> RunEnd(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const Clusters clusters, OpenClusters(api, parsed));
  Bridge bridge(*clusters.consul, *clusters.konsul);
  KONSUL_ASSIGN_OR_RETURN(const Survey survey, TakeSurvey(bridge));
  if (const std::string why = WhyNotEnd(survey, kWinner); !why.empty())
    return Outcome::Failed("Error! " + why);
  // The other cluster's nodes without an agent replace their mirrors, without a gap.
  Api& winner = kWinner == Winner::kKonsul ? *clusters.konsul : *clusters.consul;
  Api& other = kWinner == Winner::kKonsul ? *clusters.consul : *clusters.konsul;
  Refused refused;
  KONSUL_ASSIGN_OR_RETURN(const size_t nodes, CopyNodes(other, winner, Mirrors::kReplace, refused));
  if (!refused.empty()) return Outcome::Failed(DescribeRefused(refused));
  KONSUL_ASSIGN_OR_RETURN(const auto names, bridge.ListNodes());
  for (const std::string& name : names) KONSUL_RETURN_IF_ERROR(bridge.Purge(name));
  KONSUL_RETURN_IF_ERROR(bridge.konsul().Send("DELETE", bridge::kMigrationPath, {}).status());
  return Outcome::Ok(
      absl::StrCat("Nodes without an agent: ", nodes,
                   " taken over\nThe other mirrored nodes were removed. You can stop ",
                   kWinner == Winner::kKonsul ? "Consul" : "Konsul", " now.\n"));
}

// The bridge's writes are not fenced, so they would not show that its lock was deleted.
absl::Status FollowOneRound(sync::Round& round, Bridge& bridge) {
  constexpr Duration kRound = 5s;
  KONSUL_RETURN_IF_ERROR(bridge.Follow(round.api.env().After(kRound)));
  round.instances = 0;
  for (const auto& [node, count] : bridge.progress().instances) round.instances += count;
  KONSUL_ASSIGN_OR_RETURN(
      const http::Response reply,
      round.api.Call("GET", absl::StrCat("/v1/kv/", migration::kBridgeLock), {{"consistent", ""}}));
  const auto lock = ParsePairs(reply.body).value_or(std::vector<KvPair>());
  const bool is_held = !lock.empty() && lock.front().session == round.session;
  return is_held ? absl::OkStatus() : absl::AbortedError("the lock was lost");
}

absl::StatusOr<Outcome> RunBridge(Api& api, client::Host& host, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const Clusters clusters, OpenClusters(api, parsed));
  sync::Round round = {*clusters.konsul, host, parsed, bridge::kOwner, "default", false};
  const auto wrote = [&](Origin cluster, const std::string& node, const bridge::Write& write) {
    round.Note(write.action, absl::StrCat(NameOf(cluster), node.empty() ? "" : "/", node),
               write.subject);
  };
  Bridge bridge(*clusters.consul, *clusters.konsul,
                {wrote, [&](const std::string& problem) { round.Warn(problem); }});
  const auto is_ready = [&] {
    const absl::Status verified = bridge.Verify();
    return verified.ok() ? bridge.konsul().ReadMigration().status() : verified;
  };
  KONSUL_RETURN_IF_ERROR(is_ready());
  return sync::RunLoop(round, {.follows = true, .after_failure = 1s, .is_ready = is_ready},
                       [&](sync::Round&) { return FollowOneRound(round, bridge); });
}

}  // namespace

absl::StatusOr<Clusters> OpenClusters(const Api& api, const flags::Parsed& parsed) {
  for (const std::string& name : {api.options().name_space, parsed.Get("from-namespace")}) {
    if (!name.empty() && name != "default")
      return absl::InvalidArgumentError("a gradual migration covers only the namespace default");
  }
  KONSUL_ASSIGN_OR_RETURN(std::unique_ptr<Api> consul, OtherCluster(api, parsed));
  return Clusters{std::move(consul), bridge::OwnCopy(api)};
}

Command MigrateBridge() {
  return {"migrate bridge",
          "",
          "Mirror Consul and Konsul in each other while machines move.\n\n"
          "Mirrors nodes, services and health both ways, and ACLs, prepared queries and config\n"
          "entries from Consul. Runs until Ctrl-C; several bridges share a lock. Name a server of\n"
          "each cluster. With ACLs, both tokens need the policy global-management.",
          WithFromFlags(
              {{"metrics-addr", flags::Kind::kString, "IP:PORT", "Serve Prometheus metrics."}}),
          0,
          0,
          RunBridge};
}

Command MigrateStatus() {
  return {"migrate status",
          "",
          "Show which machines have moved from Consul, and the next step.\n\n"
          "Compares each node in both clusters. The exit code is 3 if no bridge is active, or if\n"
          "something is not mirrored. With ACLs, both tokens need the policy global-management.",
          WithFromFlags({}),
          0,
          0,
          RunStatus};
}

Command MigrateFinish() {
  return {"migrate finish",
          "",
          "End a migration after the cut-over.\n\n"
          "Takes over Consul's nodes without an agent, and removes the other mirrored nodes from\n"
          "both clusters. Stop the bridges first.",
          WithFromFlags({}),
          0,
          0,
          RunEnd<Winner::kKonsul>};
}

Command MigrateAbort() {
  return {"migrate abort",
          "",
          "End a migration without a cut-over, and stay on Consul.\n\n"
          "Copies Konsul's nodes without an agent to Consul, and removes the other mirrored nodes\n"
          "from both clusters. Move all machines back and stop the bridges first.",
          WithFromFlags({}),
          0,
          0,
          RunEnd<Winner::kConsul>};
}

}  // namespace konsul::ctl
