#include "cmd/konsulctl/bridge/cutover.h"

#include <algorithm>
#include <boost/json.hpp>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "cmd/konsulctl/bridge/progress.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/migrate_acl.h"
#include "core/base/status.h"
#include "core/migration/names.h"

namespace konsul::ctl::bridge {
namespace {

namespace json = boost::json;
using record::JsonView;

constexpr Duration kCopyTimeMax = 1h;
// For the writes that were sent before a hold. Each further hold waits four times as long.
constexpr Duration kFirstGrace = 50ms;
constexpr int kHoldsMax = 4;

absl::Status Refuse(const auto&... text) { return absl::AbortedError(absl::StrCat(text...)); }

std::string TitleOf(JsonView session) {
  return absl::StrCat(session["ID"].Text(), " (\"", session["Name"].Text(), "\" on ",
                      session["Node"].Text(), ")");
}

absl::StatusOr<uint64_t> IndexOfConsul(Side& consul) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response nodes,
                          consul.api().Call("GET", "/v1/catalog/nodes"));
  return client::IndexOf(nodes);
}

// The applications' requests must be judged alike before and after the cut-over.
absl::Status CheckSettings(Side& consul, Side& konsul) {
  KONSUL_ASSIGN_OR_RETURN(const json::value there, consul.Get("/v1/agent/self"));
  KONSUL_ASSIGN_OR_RETURN(const http::Response own, konsul.api().Call("GET", "/v1/agent/self"));
  const json::value here = ParseObject(own.body).value_or(json::object());
  const std::string datacenter = JsonView(there).At("/Config/Datacenter").Text();
  if (datacenter != JsonView(here).At("/Config/Datacenter").Text())
    return Refuse("Konsul's datacenter must have the name of Consul's, ", datacenter);
  KONSUL_ASSIGN_OR_RETURN(const http::Response spaces, consul.api().Call("GET", "/v1/namespaces"));
  if (ParseArray(spaces.body).value_or(json::array()).size() > 1)
    return Refuse("Consul has namespaces, and only default would be shared. Migrate in place");
  KONSUL_ASSIGN_OR_RETURN(const bool consul_has_acls, AclsEnabled(consul.api()));
  const auto policy = own.headers.Get("X-Consul-Default-ACL-Policy");
  if (policy && !consul_has_acls)
    return Refuse("Konsul has ACLs, and Consul would not apply them to the keys. Disable them");
  const JsonView config = JsonView(there)["DebugConfig"];
  const std::string wanted = config["ACLDefaultPolicy"].Text(
      config.At("/ACLResolverSettings/ACLDefaultPolicy").TextView());
  if (!policy || wanted.empty() || *policy == wanted) return absl::OkStatus();
  return Refuse("Set Konsul's acl.default_policy to Consul's, which is ", wanted);
}

// Such an agent could not be mirrored, so no session could depend on it.
absl::Status CheckNames(Side& consul, Side& konsul) {
  KONSUL_ASSIGN_OR_RETURN(const json::value members, konsul.Get("/v1/agent/members"));
  for (const JsonView member : JsonView(members).List()) {
    const std::string name = member["Name"].Text();
    KONSUL_ASSIGN_OR_RETURN(const Membership here, konsul.MembershipOf(name));
    KONSUL_ASSIGN_OR_RETURN(const Membership there, consul.MembershipOf(name));
    if (here == Membership::kAlive && there == Membership::kAlive)
      return Refuse("Both clusters have an agent named ", name, ". Change Konsul's node_name");
  }
  return absl::OkStatus();
}

absl::Status CheckNothingIsHidden(Side& consul, Side& konsul) {
  for (const auto& [path, what] : {std::pair("/v1/operator/replication/kv", "KV replication rules"),
                                   {"/v1/schemas", "KV schemas"}}) {
    KONSUL_ASSIGN_OR_RETURN(const json::value list, konsul.Get(path));
    if (!JsonView(list).IsEmpty())
      return Refuse("Konsul has ", what, ", which would not apply to Consul's keys. Delete them");
  }
  KONSUL_ASSIGN_OR_RETURN(const json::value dr, konsul.Get("/v1/operator/dr"));
  if (JsonView(dr)["Role"].TextView() != "none")
    return Refuse("Konsul is in a DR pair, whose standby would not know Consul's keys. Remove it");
  KONSUL_ASSIGN_OR_RETURN(const json::array sessions, ReadSessions(konsul));
  std::set<std::string> lost;
  for (const json::value& session : sessions) lost.insert(TitleOf(JsonView(session)));
  if (!lost.empty())
    return Refuse(
        "Konsul has sessions that Consul would not know. Stop their applications, and end ",
        "them with `konsulctl session delete ID`: ", Some(lost));
  KONSUL_ASSIGN_OR_RETURN(const std::vector<KvPair> here, ReadKeys(konsul));
  if (here.empty()) return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(const std::vector<KvPair> there, ReadKeys(consul));
  for (const KvPair& entry : here) {
    const auto found = std::ranges::lower_bound(there, entry.key, {}, &KvPair::key);
    const bool is_kept = found != there.end() && found->key == entry.key &&
                         found->value == entry.value && found->flags == entry.flags;
    if (!is_kept) lost.insert(entry.key);
  }
  if (lost.empty()) return absl::OkStatus();
  return Refuse("Consul's keys would replace Konsul's. Delete these in Konsul, or copy them to ",
                "Consul: ", Some(lost));
}

}  // namespace

absl::Status StartMigration(Side& consul, Side& konsul, const json::object& upstream) {
  KONSUL_RETURN_IF_ERROR(VerifySides(consul, konsul));
  KONSUL_RETURN_IF_ERROR(CheckSettings(consul, konsul));
  KONSUL_ASSIGN_OR_RETURN(const json::value state, konsul.Get(kMigrationPath));
  if (JsonView(state)["Phase"].TextView() == "none") {
    KONSUL_RETURN_IF_ERROR(CheckNames(consul, konsul));
    KONSUL_RETURN_IF_ERROR(CheckNothingIsHidden(consul, konsul));
  }
  KONSUL_ASSIGN_OR_RETURN(const uint64_t index, IndexOfConsul(consul));
  return konsul.Put(kMigrationPath, {{"Consul", upstream}, {"ConsulIndex", index}});
}

absl::StatusOr<uint64_t> CutOver::Step(const char* step, json::object body) {
  body["Attempt"] = attempt_;
  KONSUL_ASSIGN_OR_RETURN(
      const json::value done,
      konsul_.Send("PUT", absl::StrCat(kMigrationPath, "/cutover/", step), std::move(body)));
  return JsonView(done)["Index"].Unsigned();
}

absl::Status CutOver::CheckReadiness() {
  KONSUL_ASSIGN_OR_RETURN(const json::value state, konsul_.ReadMigration());
  if (!JsonView(state)["BridgeActive"].IsTrue())
    return Refuse("No bridge is active. Start `konsulctl migrate bridge`");
  const auto problems = JsonView(state).At("/Report/Problems/Names").Texts();
  if (!problems.empty()) return Refuse("Not mirrored:\n", absl::StrJoin(problems, "\n"));
  KONSUL_ASSIGN_OR_RETURN(const json::value members, consul_.Get("/v1/agent/members"));
  std::set<std::string> machines;
  for (const JsonView member : JsonView(members).List()) {
    const std::string name = member["Name"].Text();
    KONSUL_ASSIGN_OR_RETURN(const Membership membership, consul_.MembershipOf(name));
    if (membership != Membership::kAlive) continue;
    if (member["Tags"]["role"].TextView() == "consul") {
      KONSUL_ASSIGN_OR_RETURN(const NodeState server, consul_.ReadNode(name));
      if (server.HasOwnServices()) machines.insert(name + " (a server: deregister its services)");
    } else {
      machines.insert(name);
    }
  }
  if (machines.empty()) return absl::OkStatus();
  return Refuse("These machines still use a Consul agent: ", Some(machines));
}

// Only Consul's servers have an agent now, so an application has created such a session there.
absl::Status CutOver::CheckSessions() {
  KONSUL_ASSIGN_OR_RETURN(const json::array sessions, copy_->Sessions());
  std::set<std::string> direct;
  for (const json::value& each : sessions) {
    const JsonView session(each);
    KONSUL_ASSIGN_OR_RETURN(const Membership agent, consul_.MembershipOf(session["Node"].Text()));
    if (agent != Membership::kAlive) continue;
    direct.insert(TitleOf(session));
  }
  if (direct.empty()) return absl::OkStatus();
  return Refuse("These sessions were created in Consul directly. Move their applications to a ",
                "Konsul agent: ", Some(direct));
}

// A server marks a key only after Consul has responded, so a missing mark is awaited for a while.
absl::Status CutOver::CheckWriters(std::vector<std::string> changed) {
  constexpr int kLooks = 10;
  for (int look = 0; look < kLooks && !changed.empty(); ++look) {
    if (look > 0) KONSUL_RETURN_IF_ERROR(konsul_.api().env().Sleep(500ms));
    KONSUL_ASSIGN_OR_RETURN(const auto marks, konsul_.ReadMarks(migration::kWrittenMarks));
    std::set<std::string> keys;
    std::vector<std::string> trees;
    for (const auto& [name, mark] : marks) {
      if (name.starts_with(migration::kTreeMarks)) trees.push_back(mark.value);
      keys.insert(mark.value);
    }
    std::erase_if(changed, [&](const std::string& key) {
      const auto contains_key = [&](const std::string& tree) { return key.starts_with(tree); };
      return keys.contains(key) || std::ranges::any_of(trees, contains_key);
    });
  }
  if (changed.empty()) return absl::OkStatus();
  return Refuse("These keys were written in Consul directly. Move their writers to a Konsul ",
                "agent: ", Some({changed.begin(), changed.end()}));
}

absl::Status CutOver::Observe() {
  const env::Env& env = konsul_.api().env();
  KONSUL_RETURN_IF_ERROR(CheckSessions());
  KONSUL_RETURN_IF_ERROR(copy_->Reset());
  const Instant end = env.After(options_.observe);
  KONSUL_RETURN_IF_ERROR(copy_->CopyKeys().status());
  options_.say(absl::StrFormat("Copied %d keys. Watching Consul for other writers for %d s.",
                               copy_->keys(), options_.observe / 1s));
  while (env.clock.Now() < end) {
    KONSUL_RETURN_IF_ERROR(env.Sleep(std::min<Duration>(end - env.clock.Now(), 1s)));
    KONSUL_RETURN_IF_ERROR(CheckSessions());
  }
  KONSUL_ASSIGN_OR_RETURN(std::vector<std::string> changed, copy_->CopyKeys());
  return CheckWriters(std::move(changed));
}

// Leaves as little as possible for the hold.
absl::Status CutOver::CatchUp() {
  constexpr int kCopiesMax = 3;
  KONSUL_RETURN_IF_ERROR(copy_->FindDelayedKeys());
  KONSUL_RETURN_IF_ERROR(CheckReadiness());
  for (int copies = 0; copies < kCopiesMax; ++copies) {
    KONSUL_ASSIGN_OR_RETURN(const std::vector<std::string> changed, copy_->CopyKeys());
    if (changed.size() <= migration::kBatchItemsMax) break;
  }
  if (copy_->read_time() < options_.hold_max) return absl::OkStatus();
  return Refuse(absl::StrFormat("Reading Consul's keys takes %.1f s. Raise -max-hold above that",
                                ToSeconds(copy_->read_time())));
}

absl::Status CutOver::AwaitMirror(Instant deadline) {
  while (konsul_.api().env().clock.Now() < deadline) {
    KONSUL_ASSIGN_OR_RETURN(const json::value stored, konsul_.ReadMigration());
    const JsonView state(stored);
    if (state["MirroredIndex"].Unsigned() >= state["WantedIndex"].Unsigned())
      return CheckReadiness();
    KONSUL_RETURN_IF_ERROR(konsul_.api().env().Sleep(10ms));
  }
  return Refuse("Consul was not copied and mirrored within -max-hold. See the bridge's log");
}

absl::Status CutOver::Hold(Duration grace) {
  const env::Env& env = konsul_.api().env();
  const Instant began = env.clock.Now();
  KONSUL_RETURN_IF_ERROR(
      Step("hold", {{"Limit", options_.hold_max.count()}, {"ConsulIndex", copy_->highest_index()}})
          .status());
  KONSUL_RETURN_IF_ERROR(env.Sleep(grace));
  KONSUL_ASSIGN_OR_RETURN(const json::value before, konsul_.ReadMigration());
  KONSUL_RETURN_IF_ERROR(copy_->CopyAll());
  KONSUL_ASSIGN_OR_RETURN(const json::value queries, consul_.Get("/v1/query"));
  json::array of_sessions;
  for (const JsonView query : JsonView(queries).List()) {
    if (!query["Session"].IsEmpty()) of_sessions.push_back(query.Value());
  }
  KONSUL_RETURN_IF_ERROR(AwaitMirror(began + options_.hold_max));
  const absl::Status committed =
      Step("commit", {{"LateIndex", JsonView(before)["LateIndex"].Unsigned()},
                      {"Queries", std::move(of_sessions)}})
          .status();
  held_ = env.clock.Now() - began;
  return committed;
}

absl::Status CutOver::Run() {
  KONSUL_RETURN_IF_ERROR(VerifySides(consul_, konsul_));
  KONSUL_RETURN_IF_ERROR(CheckReadiness());
  KONSUL_ASSIGN_OR_RETURN(const uint64_t index, IndexOfConsul(consul_));
  const auto limit = (options_.observe + kCopyTimeMax).count();
  KONSUL_ASSIGN_OR_RETURN(attempt_, Step("prepare", {{"Limit", limit}, {"ConsulIndex", index}}));
  copy_.emplace(consul_, konsul_, attempt_);
  KONSUL_RETURN_IF_ERROR(Observe());
  Duration grace = kFirstGrace;
  for (int holds = 1;; ++holds) {
    KONSUL_RETURN_IF_ERROR(CatchUp());
    const absl::Status status = Hold(grace);
    if (status.ok()) {
      options_.say(absl::StrFormat("Konsul owns %d keys, %d sessions and %d locks.", copy_->keys(),
                                   copy_->sessions(), copy_->locks()));
    }
    // Konsul has refused a step, usually because a write to Consul was slow.
    const bool may_pass = absl::IsFailedPrecondition(status) && holds < kHoldsMax;
    if (!may_pass || !Step("release", {{"Limit", limit}}).ok()) return status;
    options_.say(absl::StrCat("Trying again: ", status.message()));
    grace = std::min(4 * grace, options_.hold_max / 3);
    KONSUL_RETURN_IF_ERROR(copy_->Reset());
    KONSUL_RETURN_IF_ERROR(copy_->CopyKeys().status());
  }
}

absl::StatusOr<bool> CutOver::Conclude() {
  if (attempt_ != 0 && Step("cancel").ok()) return false;
  KONSUL_ASSIGN_OR_RETURN(const json::value stored,
                          konsul_.Get(kMigrationPath, {{"consistent", ""}}));
  const JsonView state(stored);
  const bool is_undecided =
      state["Phase"].TextView() == "holding" && state["Attempt"].Unsigned() == attempt_;
  if (is_undecided) return absl::UnavailableError("the hold could not be ended");
  return state["Phase"].TextView() == "cut-over";
}

}  // namespace konsul::ctl::bridge
