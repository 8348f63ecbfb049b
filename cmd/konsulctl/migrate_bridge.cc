// `migrate bridge` and `migrate status`.
#include <algorithm>
#include <boost/json.hpp>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cmd/konsulctl/bridge/bridge.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/migrate.h"
#include "cmd/konsulctl/sync/loop.h"
#include "cmd/konsulctl/table.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

using bridge::Bridge;
using bridge::Origin;
using Names = std::vector<std::string>;

// Konsul's lock and Consul's catalog are in the default namespace.
absl::StatusOr<std::unique_ptr<Api>> OpenConsul(Api& api, const flags::Parsed& parsed) {
  for (const std::string& name : {api.options().name_space, parsed.Get("from-namespace")}) {
    if (!name.empty() && name != "default")
      return absl::InvalidArgumentError("the bridge mirrors only the namespace default");
  }
  return OtherCluster(api, parsed);
}

struct Progress {
  bool has_bridge = false;
  // Machines by their live agents. Servers that run no services are left out.
  Names on_consul, on_konsul, on_both;
  Names failed;                                  // in Consul, and not moved
  Names behind;                                  // nodes whose mirror is not current
  std::map<std::string, std::string> conflicts;  // by node
};

bool RunsApplications(const bridge::NodeState& node) {
  return node.HasLiveAgent() && (!node.IsServer() || node.HasOwnServices());
}

void AddNode(const std::string& name, const bridge::Comparison& both, Progress& progress) {
  const bool on_consul = RunsApplications(both.in_consul);
  const bool on_konsul = RunsApplications(both.in_konsul);
  if (on_consul) (on_konsul ? progress.on_both : progress.on_consul).push_back(name);
  if (on_konsul && !on_consul) progress.on_konsul.push_back(name);
  if (both.in_consul.HasAgent() && !both.in_consul.HasLiveAgent() && !both.in_konsul.HasAgent())
    progress.failed.push_back(name);
  if (!both.for_consul.is_empty() || !both.for_konsul.is_empty()) progress.behind.push_back(name);
  for (const bridge::Plan* plan : {&both.for_consul, &both.for_konsul}) {
    if (!plan->conflicts.empty()) progress.conflicts[name] = absl::StrJoin(plan->conflicts, "; ");
  }
}

// The session of the active bridge, or nothing.
absl::StatusOr<std::string> LockHolder(Api& api) {
  KONSUL_ASSIGN_OR_RETURN(
      const http::Response reply,
      api.Call("GET", absl::StrCat("/v1/kv/", bridge::kLockKey), {{"consistent", ""}}));
  if (reply.status == 404) return "";
  KONSUL_ASSIGN_OR_RETURN(const std::vector<KvPair> pairs, ParsePairs(reply.body));
  return pairs.empty() ? "" : pairs.front().session;
}

absl::StatusOr<Progress> Survey(Api& api, Bridge& bridge) {
  Progress progress;
  KONSUL_ASSIGN_OR_RETURN(const std::string holder, LockHolder(api));
  progress.has_bridge = !holder.empty();
  KONSUL_ASSIGN_OR_RETURN(const auto names, bridge.ListNodes());
  for (const std::string& name : names) {
    KONSUL_ASSIGN_OR_RETURN(const bridge::Comparison both, bridge.Compare(name));
    AddNode(name, both, progress);
  }
  return progress;
}

std::string Some(const Names& names) {
  constexpr size_t kShownMax = 8;
  const size_t shown = std::min(names.size(), kShownMax);
  return absl::StrCat(absl::StrJoin(names.begin(), names.begin() + ptrdiff_t(shown), ", "),
                      shown < names.size() ? ", ..." : "");
}

std::string NextStep(const Progress& progress) {
  const bool has_machines = !progress.on_consul.empty() || !progress.on_both.empty();
  if (!progress.conflicts.empty()) return "Resolve the conflicts.";
  if (!has_machines) return "Stop the bridges, and run `konsulctl migrate bridge -finish`.";
  if (!progress.has_bridge) return "Start `konsulctl migrate bridge`.";
  if (!progress.behind.empty()) return "Wait for the bridge; if that does not help, see its log.";
  return "Move the next machine.";
}

absl::StatusOr<Outcome> RunStatus(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::unique_ptr<Api> consul, OpenConsul(api, parsed));
  Bridge bridge(*consul, api);
  KONSUL_RETURN_IF_ERROR(bridge.Verify());
  KONSUL_ASSIGN_OR_RETURN(const Progress progress, Survey(api, bridge));
  const bool is_sound =
      progress.has_bridge && progress.behind.empty() && progress.conflicts.empty();
  Outcome outcome = {.code = is_sound ? kExitOk : kExitProblems, .explained = true};
  boost::json::object json = {{"BridgeActive", progress.has_bridge},
                              {"Conflicts", boost::json::value_from(progress.conflicts)},
                              {"NextStep", NextStep(progress)}};
  std::vector<Names> rows = {{"Bridge", progress.has_bridge ? "active" : "not running", ""}};
  const auto add = [&](const char* key, const char* title, const Names& names) {
    json[key] = boost::json::value_from(names);
    rows.push_back({title, absl::StrCat(names.size()), Some(names)});
  };
  add("OnConsul", "Machines on Consul", progress.on_consul);
  add("OnKonsul", "Machines on Konsul", progress.on_konsul);
  add("OnBoth", "Machines on both", progress.on_both);
  add("Failed", "Failed Consul agents", progress.failed);
  add("Behind", "Nodes not yet mirrored", progress.behind);
  outcome.out = Table(rows);
  for (const auto& [name, conflict] : progress.conflicts)
    absl::StrAppend(&outcome.out, "Conflict: node ", name, ": ", conflict, "\n");
  absl::StrAppend(&outcome.out, "Next step: ", NextStep(progress), "\n");
  if (WantsJson(parsed)) outcome.out = serialize(json) + "\n";
  return outcome;
}

// Nodes without an agent become Konsul's own, which replaces their mirrors without a gap.
absl::StatusOr<std::string> TakeOverNodes(Api& consul, Api& api, Bridge& bridge) {
  KONSUL_ASSIGN_OR_RETURN(Progress progress, Survey(api, bridge));
  progress.on_consul.append_range(progress.on_both);
  if (!progress.on_consul.empty()) {
    return absl::FailedPreconditionError(absl::StrCat(
        "Error! These machines still have a Consul agent: ", Some(progress.on_consul)));
  }
  Refused refused;
  KONSUL_ASSIGN_OR_RETURN(const size_t nodes, CopyNodes(consul, api, Mirrors::kReplace, refused));
  if (!refused.empty()) return absl::FailedPreconditionError(DescribeRefused(refused));
  return absl::StrCat("Nodes without an agent: ", nodes, " taken over\n");
}

absl::StatusOr<Outcome> End(Api& consul, Api& api, Bridge& bridge, bool finishes) {
  KONSUL_ASSIGN_OR_RETURN(const std::string holder, LockHolder(api));
  if (!holder.empty())
    return Outcome::Failed("Error! A bridge is still running. Stop all of them first.");
  std::string out;
  if (finishes) {
    KONSUL_ASSIGN_OR_RETURN(out, TakeOverNodes(consul, api, bridge));
  }
  KONSUL_ASSIGN_OR_RETURN(const auto names, bridge.ListNodes());
  for (const std::string& name : names) KONSUL_RETURN_IF_ERROR(bridge.Purge(name));
  return Outcome::Ok(out + "The mirrored entries were removed from both clusters.\n");
}

// The bridge's writes are not fenced, so they would not show that its lock was deleted.
absl::Status FollowOneRound(sync::Round& round, Bridge& bridge) {
  constexpr Duration kRound = 5s;
  KONSUL_RETURN_IF_ERROR(bridge.Follow(round.api.env().After(kRound)));
  KONSUL_ASSIGN_OR_RETURN(const std::string holder, LockHolder(round.api));
  return holder == round.session ? absl::OkStatus() : absl::AbortedError("the lock was lost");
}

absl::StatusOr<Outcome> RunBridge(Api& api, client::Host& host, const flags::Parsed& parsed) {
  const bool finishes = parsed.GetBool("finish"), purges = parsed.GetBool("purge");
  if (int{finishes} + int{purges} + int{parsed.Has("metrics-addr")} > 1)
    return absl::InvalidArgumentError("-finish, -purge and -metrics-addr exclude each other");
  KONSUL_ASSIGN_OR_RETURN(const std::unique_ptr<Api> consul, OpenConsul(api, parsed));
  sync::Round round = {api, host, parsed, bridge::kOwner, "default", false};
  const auto wrote = [&](Origin cluster, const std::string& node, const bridge::Write& write) {
    round.Note(write.action, absl::StrCat(NameOf(cluster), "/", node), write.subject);
  };
  Bridge bridge(*consul, api, {wrote, [&](const std::string& problem) { round.Warn(problem); }});
  KONSUL_RETURN_IF_ERROR(bridge.Verify());
  if (finishes || purges) return End(*consul, api, bridge, finishes);
  return sync::RunLoop(
      round, {.follows = true, .after_failure = 1s, .is_ready = [&] { return bridge.Verify(); }},
      [&](sync::Round&) { return FollowOneRound(round, bridge); });
}

}  // namespace

Command MigrateBridge() {
  using flags::Kind;
  return {
      "migrate bridge",
      "",
      "Mirror nodes, services and health between Consul and Konsul.\n\n"
      "Runs until Ctrl-C, so that machines can move one at a time. Several bridges share a\n"
      "lock. Name a server of each cluster. With ACLs, both tokens need the policy\n"
      "global-management. Keys, sessions and locks are not mirrored.",
      WithFromFlags(
          {{"finish", Kind::kBool, "",
            "After the last machine has moved: take over the nodes without an agent, and purge."},
           {"purge", Kind::kBool, "", "Remove all mirrored entries from both clusters."},
           {"metrics-addr", Kind::kString, "IP:PORT", "Serve Prometheus metrics."}}),
      0,
      0,
      RunBridge};
}

Command MigrateStatus() {
  return {
      "migrate status",
      "",
      "Show which machines have moved from Consul, and the next step.\n\n"
      "Compares each node in both clusters. The exit code is 3 if no bridge is active, or if a\n"
      "node is not mirrored. With ACLs, both tokens need the policy global-management.",
      WithFromFlags({}),
      0,
      0,
      RunStatus};
}

}  // namespace konsul::ctl
