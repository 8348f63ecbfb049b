// /v1/history/rules (docs/reference/api/history.md#rules).
#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "core/api/execute.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/kv/history/feature.h"
#include "core/record/json_impl.h"
#include "core/record/json_reader.h"
#include "core/state/meta.h"
#include "core/tenancy/tenant/namespace.h"

namespace konsul::history {
namespace {

using api::Access;
using api::Resource;

struct ShownRule {
  std::string prefix;
  uint64_t max_versions = 0;
  Duration max_age = {};
  uint64_t max_bytes = 0;
  uint64_t changes = 0;
  uint64_t bytes = 0;
  uint64_t oldest_index = 0;
  std::string oldest_time = {};

  static constexpr auto Fields() {
    using record::Field;
    return record::List(
        Field("Prefix", &ShownRule::prefix, 0),
        Field("MaxVersions", &ShownRule::max_versions, 1).About("Changes retained per key."),
        record::Spelled("MaxAge", &ShownRule::max_age), Field("MaxBytes", &ShownRule::max_bytes, 2),
        Field("Changes", &ShownRule::changes, 3)
            .About("This and the following fields need `key:read` on the whole prefix."),
        Field("Bytes", &ShownRule::bytes, 4),
        Field("OldestIndex", &ShownRule::oldest_index, 5).About("No earlier index can be read."),
        Field("OldestTime", &ShownRule::oldest_time, 6));
  }
};

api::Answer List(api::Call& call) {
  const api::Caller& caller = call.caller;
  std::vector<ShownRule> shown;
  const auto query = [&](const state::ReadTxn& txn,
                         state::WatchSet& watches) -> absl::StatusOr<Index> {
    watches.Prefix(Rule::kTable, "");
    KONSUL_ASSIGN_OR_RETURN(uint64_t index, state::ReadMetaU64(txn, kMetaRules));
    KONSUL_ASSIGN_OR_RETURN(const std::vector<Rule> rules, ListRules(txn));
    for (const Rule& rule : rules) {
      if (!caller.Allows(Resource::kOperator, "", Access::kRead) &&
          !caller.Sees(Resource::kKey, rule.prefix)) {
        continue;
      }
      ShownRule& item = shown.emplace_back(
          ShownRule{rule.prefix, rule.max_versions, rule.max_age, rule.max_bytes});
      // Otherwise an operator could probe hidden keys by creating rules for them.
      if (!caller.RequirePrefix(Resource::kKey, rule.prefix, Access::kRead).ok()) continue;
      item.changes = rule.changes;
      item.bytes = rule.bytes;
      item.oldest_index = rule.oldest.index;
      item.oldest_time = FormatTime(rule.oldest.time);
      index = std::max(index, rule.modify_index);
    }
    return Index(index);
  };
  KONSUL_RETURN_IF_ERROR(api::Freeze(call, query).status());
  return api::RecordReply(call.request, shown);
}

absl::StatusOr<std::string> ParsePrefix(const http::Request& request) {
  if (const auto prefix = request.Query("prefix")) return std::string(*prefix);
  return absl::InvalidArgumentError("Missing prefix: use ?prefix=app/, or ?prefix= for all keys");
}

// Copies the limits that the body mentions, after checking their ranges.
absl::Status ReadLimits(absl::string_view body, SetRule& set) {
  Rule rule{.prefix = set.prefix};
  if (absl::StripAsciiWhitespace(body).empty()) return rule.Validate();
  KONSUL_ASSIGN_OR_RETURN(const auto json, record::ParseJson(body));
  record::JsonReader reader(json);
  // The fields of a listed rule are accepted, so that a client can send one back.
  reader.Known({"MaxVersions", "MaxAge", "MaxBytes", "Prefix", "Changes", "Bytes", "OldestIndex",
                "OldestTime"});
  reader.Read("MaxVersions", rule.max_versions);
  reader.Read("MaxAge", rule.max_age);
  reader.Read("MaxBytes", rule.max_bytes);
  KONSUL_RETURN_IF_ERROR(reader.status());
  if (reader.IsThere("MaxVersions")) set.max_versions = rule.max_versions;
  if (reader.IsThere("MaxAge")) set.max_age = rule.max_age;
  if (reader.IsThere("MaxBytes")) set.max_bytes = rule.max_bytes;
  return rule.Validate();
}

// Outside the default namespace, history counts against the quota, so the namespace's
// administrators may manage it for the keys that they can write.
absl::Status AuthorizeChange(const api::Call& call, absl::string_view prefix) {
  const api::Caller& caller = call.caller;
  if (call.node.scope == 0 || caller.Allows(Resource::kOperator, "", Access::kWrite))
    return caller.Require(Resource::kOperator, "", Access::kWrite);
  KONSUL_RETURN_IF_ERROR(caller.Require(Resource::kAcl, "", Access::kWrite));
  return caller.RequirePrefix(Resource::kKey, prefix, Access::kWrite);
}

constexpr api::Permission kChangesRules("operator:write", Resource::kOperator, Access::kWrite,
                                        api::Permission::Scope::kHandler);

// A history that filled the quota would block the team's writes, and deleting keys would free
// nothing. So a team's rules together get half of the quota, and a new one half of what is left.
absl::Status FitIntoQuota(const api::Call& call, SetRule& set) {
  if (call.node.scope == 0 || call.caller.Allows(Resource::kOperator, "", Access::kWrite))
    return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(const auto space,
                          tenant::Find(*call.node.root.store.Read(), call.node.name_space));
  if (!space || space->quota.bytes == 0) return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(const std::vector<Rule> rules, ListRules(*call.node.store.Read()));
  uint64_t room = space->quota.bytes / 2;
  for (const Rule& rule : rules) {
    if (rule.prefix != set.prefix) room -= std::min(room, rule.max_bytes);
  }
  const bool is_new = std::ranges::count(rules, set.prefix, &Rule::prefix) == 0;
  if (is_new && set.max_bytes == 0)
    set.max_bytes = std::clamp(room / 2, kBytesMin, Rule().max_bytes);
  if (set.max_bytes <= room) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat(
      "MaxBytes: history may take half of the namespace's byte quota, which leaves ", room,
      " bytes for this rule; lower MaxBytes of this or another rule, or have the quota raised"));
}

api::Answer Put(api::Call& call) {
  api::Node& node = call.node;
  SetRule set{.asked = Duration(node.env.clock.WallNow().ns)};
  KONSUL_ASSIGN_OR_RETURN(set.prefix, ParsePrefix(call.request));
  KONSUL_RETURN_IF_ERROR(AuthorizeChange(call, set.prefix));
  KONSUL_RETURN_IF_ERROR(ReadLimits(call.request.body, set));
  KONSUL_RETURN_IF_ERROR(FitIntoQuota(call, set));
  KONSUL_RETURN_IF_ERROR(api::ExecuteAsServer(node, set).status());
  // This server adds the author to a write only once it has applied the rule itself.
  node.consensus.ReadBarrier(server::Consistency::kDefault, node.ReadDeadline()).IgnoreError();
  return api::BoolReply(call.request, true);
}

api::Answer Delete(api::Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const std::string prefix, ParsePrefix(call.request));
  KONSUL_RETURN_IF_ERROR(AuthorizeChange(call, prefix));
  KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome,
                          api::ExecuteAsServer(call.node, DeleteRule{prefix}));
  if (outcome.success) return api::BoolReply(call.request, true);
  return absl::NotFoundError(
      absl::StrCat("No history rule has the prefix \"", absl::Utf8SafeCEscape(prefix), "\""));
}

}  // namespace

api::Endpoints RuleEndpoints() {
  return {{.method = "GET",
           .path = "/v1/history/rules",
           .name = "historyRuleList",
           .about = "List the prefixes with KV history, their limits and their usage.",
           .needs = api::kKeyRead,
           .handler = &List,
           .reads = api::Reads::kBlocking,
           .records = {{"HistoryRule", &record::Describe<ShownRule>}}},
          {.method = "PUT",
           .path = "/v1/history/rules",
           .name = "historyRulePut",
           .about = "Enable KV history for a prefix, or change its limits.",
           .needs = kChangesRules,
           .handler = &Put,
           .parameters = {"prefix"},
           .conflict_status = 409},
          {.method = "DELETE",
           .path = "/v1/history/rules",
           .name = "historyRuleDelete",
           .about = "Disable KV history for a prefix and delete its history.",
           .needs = kChangesRules,
           .handler = &Delete,
           .parameters = {"prefix"},
           .conflict_status = 409}};
}

}  // namespace konsul::history
