// Setting up KV rules and DR pairs in all their datacenters: docs/reference/api/replication.md.
#include <set>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/api/execute.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/federation/feature.h"
#include "core/federation/roles.h"
#include "core/federation/runtime.h"
#include "core/federation/status.h"
#include "core/federation/streams.h"
#include "core/http/uri.h"
#include "core/record/json.h"
#include "core/record/json_reader.h"

namespace konsul::federation {
namespace {

using api::Answer;
using api::Call;
using Names = std::set<std::string>;

constexpr Duration kAskTimeout = 10s, kFailoverAfterMin = 5s;

absl::Status Refused(const auto&... why) {
  return absl::FailedPreconditionError(absl::StrCat(why...));
}
absl::Status Invalid(const auto&... why) {
  return absl::InvalidArgumentError(absl::StrCat(why...));
}

absl::Status CheckName(std::string& name) {
  absl::AsciiStrToLower(&name);
  const auto fits = [](char c) { return absl::ascii_isalnum(c) || c == '-' || c == '_'; };
  if (!name.empty() && name.size() <= 128 && absl::c_all_of(name, fits)) return absl::OkStatus();
  return Invalid("\"", absl::CEscape(name.substr(0, 128)), "\" is not the name of a datacenter");
}

// Has the other datacenters check the request, then makes the change here and there. They authorize
// the caller's token themselves.
Answer ChangeEverywhere(Call& call, Names others, const std::string& body,
                        absl::FunctionRef<absl::Status(Settings&)> change) {
  api::Node& node = call.node;
  KONSUL_RETURN_IF_ERROR(api::RequireLevel(node, state::kLevelFederation));
  KONSUL_RETURN_IF_ERROR(Update(node, [&](const Settings& settings) {
                           Settings trial = settings;
                           return change(trial);
                         }).status());
  if (call.request.HasQuery("local")) others.clear();
  others.erase(node.options.datacenter);
  others.erase("");
  const auto ask = [&](const std::string& datacenter, bool dry_run) -> absl::Status {
    std::vector<http::QueryParameter> query = {{"local", ""}};
    if (dry_run) query.push_back({"dry-run", ""});
    if (const auto prefix = call.request.Query("prefix"))
      query.push_back({"prefix", std::string(*prefix)});
    http::Request request =
        http::Request::Make(call.request.method, http::BuildTarget(call.request.path, query), body);
    if (!call.caller.secret.empty()) request.headers.Set("X-Consul-Token", call.caller.secret);
    if (node.datacenters == nullptr) return Refused("datacenter ", datacenter, ": ", api::kNoPath);
    const auto response =
        node.datacenters->Ask(datacenter, request, 64 << 10, node.env.After(kAskTimeout));
    if (response.ok() && response->status == 200) return absl::OkStatus();
    return Refused("datacenter ", datacenter, ": ",
                   response.ok() ? response->body : response.status().message(),
                   dry_run ? call.request.method == "DELETE"
                                 ? "; nothing was changed; -local changes only this datacenter"
                                 : "; nothing was changed"
                           : "; other datacenters are changed already, so repeat the request");
  };
  for (const std::string& datacenter : others) KONSUL_RETURN_IF_ERROR(ask(datacenter, true));
  if (call.request.HasQuery("dry-run")) return api::BoolReply(call.request, true);
  // This one last: until then it remembers whom a repeated request has to reach.
  for (const std::string& datacenter : others) KONSUL_RETURN_IF_ERROR(ask(datacenter, false));
  KONSUL_RETURN_IF_ERROR(Update(node, change).status());
  return api::BoolReply(call.request, true);
}

absl::StatusOr<Settings> Current(Call& call) {
  return Update(call.node, [](Settings&) { return absl::OkStatus(); });
}

absl::StatusOr<Rule> ReadRule(const Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, record::ParseJson(call.request.body));
  Rule rule;
  KONSUL_RETURN_IF_ERROR(record::ReadJson(body, record::Others::kRefused, rule));
  if (rule.prefix.empty() || rule.prefix.size() > Rule::kPrefixMax ||
      !http::IsPrintable(rule.prefix) || rule.prefix.front() == '/') {
    return Invalid("Prefix must have 1 to ", Rule::kPrefixMax,
                   " printable bytes and no leading slash; a DR pair replicates all keys");
  }
  if (!rule.is_shared() && rule.mode != "mirrored")
    return Invalid("Mode must be \"mirrored\" or \"shared\"");
  if (rule.is_shared() && !rule.writer.empty())
    return Invalid("a shared prefix has no Writer: every datacenter writes");
  if (!rule.is_shared() && rule.writer.empty()) rule.writer = call.node.options.datacenter;
  if (!rule.is_shared()) KONSUL_RETURN_IF_ERROR(CheckName(rule.writer));
  Names names;
  for (std::string& name : rule.datacenters) {
    KONSUL_RETURN_IF_ERROR(CheckName(name));
    names.insert(name);
  }
  if (!rule.is_shared()) names.insert(rule.writer);
  if (names.size() < 2 || names.size() > Rule::kDatacentersMax)
    return Invalid("a rule needs 2 to ", Rule::kDatacentersMax,
                   " Datacenters, the writers included");
  rule.datacenters.assign(names.begin(), names.end());
  return rule;
}

absl::Status CheckUnlocked(const api::Node& node, const std::string& prefix) {
  const std::vector<std::string> locked = LockedKeys(*node.store.Read(), prefix);
  if (locked.empty()) return absl::OkStatus();
  return Refused("key \"", absl::Utf8SafeCEscape(locked.front()),
                 "\" is locked, and locks cannot hold on a replica: release it first");
}

absl::Status AddRule(const api::Node& node, const Rule& rule, Settings& settings) {
  const Rule* old = RuleOf(settings, StreamOf(rule));
  if (old != nullptr && (old->mode != rule.mode || old->writer != rule.writer)) {
    return Refused("\"", rule.prefix, "\" is already ", old->mode, old->is_shared() ? "" : " from ",
                   old->writer, ": remove that rule first");
  }
  const uint64_t since = old == nullptr ? 0 : old->since;
  std::erase_if(settings.rules, [&](const Rule& each) { return each.prefix == rule.prefix; });
  if (!rule.Has(settings.self)) return absl::OkStatus();
  if (settings.dr.Pairs(settings.self))
    return Refused("\"", rule.prefix, "\" overlaps the DR pair of ", settings.self,
                   ", which replicates all keys");
  for (const Rule& each : settings.rules) {
    if (absl::StartsWith(each.prefix, rule.prefix) || absl::StartsWith(rule.prefix, each.prefix)) {
      return Refused("\"", rule.prefix, "\" overlaps the replicated prefix \"", each.prefix,
                     "\": remove that rule first");
    }
  }
  if (settings.rules.size() == Rule::kRulesMax)
    return Refused("the limit of ", Rule::kRulesMax, " rules is reached");
  if (since == 0 && rule.writer != settings.self)
    KONSUL_RETURN_IF_ERROR(CheckUnlocked(node, rule.prefix));
  const auto place =
      absl::c_find_if(settings.rules, [&](const Rule& each) { return each.prefix > rule.prefix; });
  settings.rules.insert(place, rule)->since = since;
  return absl::OkStatus();
}

absl::StatusOr<Names> DatacentersOf(Call& call, const std::string& prefix) {
  KONSUL_RETURN_IF_ERROR(
      call.caller.RequirePrefix(api::Resource::kKey, prefix, api::Access::kWrite));
  KONSUL_ASSIGN_OR_RETURN(const Settings settings, Current(call));
  const Rule* rule = RuleOf(settings, StreamOf({prefix}));
  return rule == nullptr ? Names() : Names(rule->datacenters.begin(), rule->datacenters.end());
}

Answer PutRule(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const Rule rule, ReadRule(call));
  KONSUL_ASSIGN_OR_RETURN(Names names, DatacentersOf(call, rule.prefix));
  names.insert(rule.datacenters.begin(), rule.datacenters.end());
  const std::string body = api::RecordReply(call.request, rule).body;
  return ChangeEverywhere(call, names, body,
                          [&](Settings& settings) { return AddRule(call.node, rule, settings); });
}

Answer DeleteRule(Call& call) {
  const std::string prefix(call.request.Query("prefix").value_or(""));
  if (prefix.empty()) return Invalid("Missing ?prefix");
  KONSUL_ASSIGN_OR_RETURN(const Names names, DatacentersOf(call, prefix));
  if (names.empty() && !call.request.HasQuery("local"))
    return absl::NotFoundError(
        absl::StrCat("\"", absl::Utf8SafeCEscape(prefix), "\" is not a replicated prefix here"));
  return ChangeEverywhere(call, names, "", [&](Settings& settings) {
    std::erase_if(settings.rules, [&](const Rule& each) { return each.prefix == prefix; });
    return absl::OkStatus();
  });
}

absl::StatusOr<Role> ReadPair(const Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, record::ParseJson(call.request.body));
  Role role{.epoch = 1, .failover_after = 15s};
  record::JsonReader reader(body);
  reader.Known({"Primary", "Standby", "Witness", "Automatic", "FailoverAfter", "ID"});
  reader.Read("ID", role.pair);
  reader.Read("Primary", role.primary);
  reader.Read("Standby", role.standby);
  reader.Read("Witness", role.witness);
  reader.Read("Automatic", role.automatic);
  reader.Read("FailoverAfter", role.failover_after);
  KONSUL_RETURN_IF_ERROR(reader.status());
  if (role.pair.size() > 64) return Invalid("ID has at most 64 bytes");
  if (role.primary.empty()) role.primary = call.node.options.datacenter;
  if (role.standby.empty()) return Invalid("Standby must name a datacenter");
  for (std::string* name : {&role.primary, &role.standby, &role.witness}) {
    if (!name->empty()) KONSUL_RETURN_IF_ERROR(CheckName(*name));
  }
  if (Names{role.primary, role.standby, role.witness}.size() < 3)
    return Invalid("Primary, Standby and Witness must be different datacenters");
  if (role.automatic && role.witness.empty())
    return Invalid("Automatic needs a Witness: without one, both sides of a partition would write");
  if (role.failover_after < kFailoverAfterMin) return Invalid("FailoverAfter must be at least 5s");
  return role;
}

absl::Status SetPair(const api::Node& node, const Role& role, Settings& settings) {
  Role& dr = settings.dr;
  if (!role.Pairs(settings.self) && role.witness != settings.self) return absl::OkStatus();
  if (dr.epoch > 0 &&
      (dr.primary != role.primary || dr.standby != role.standby || dr.witness != role.witness)) {
    return Refused(settings.self, " already belongs to the DR pair with primary ", dr.primary,
                   " and standby ", dr.standby, ": remove that first");
  }
  if (role.Pairs(settings.self) && !settings.rules.empty()) {
    return Refused("a DR pair replicates all keys, which overlaps the replicated prefix \"",
                   settings.rules.front().prefix, "\": remove that rule first");
  }
  if (role.Pairs(settings.self) && node.options.acl.enabled && settings.acl.epoch == 0) {
    return Refused(
        "tokens would not fail over: give both datacenters the same primary_datacenter, and wait "
        "until `konsulctl replication status` shows it");
  }
  if (dr.epoch == 0 && role.standby == settings.self)
    KONSUL_RETURN_IF_ERROR(CheckUnlocked(node, ""));
  if (dr.epoch == 0) dr = role;
  dr.pair = role.pair;
  dr.automatic = role.automatic;
  dr.failover_after = role.failover_after;
  return absl::OkStatus();
}

Answer PutPair(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(Role role, ReadPair(call));
  KONSUL_ASSIGN_OR_RETURN(const Settings now, Current(call));
  if (role.pair.empty()) role.pair = now.dr.pair;
  if (role.pair.empty() && !call.request.HasQuery("local")) role.pair = call.node.ids.NewUuid();
  const std::string body = api::JsonReply(call.request, [&](record::JsonWriter& json) {
                             json.BeginObject();
                             json.Add("Primary", role.primary);
                             json.Add("Standby", role.standby);
                             json.Add("Witness", role.witness);
                             json.Add("Automatic", role.automatic);
                             json.Add("ID", role.pair);
                             json.Add("FailoverAfter", role.failover_after.count());
                             json.EndObject();
                           }).body;
  return ChangeEverywhere(call, {role.primary, role.standby, role.witness}, body,
                          [&](Settings& settings) { return SetPair(call.node, role, settings); });
}

Answer DeletePair(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const Settings now, Current(call));
  return ChangeEverywhere(call, {now.dr.primary, now.dr.standby, now.dr.witness}, "",
                          [](Settings& settings) {
                            settings.dr = {};
                            return absl::OkStatus();
                          });
}

}  // namespace

api::Endpoints SetupEndpoints() {
  constexpr auto kNothing = api::Reads::kNothing;
  api::Endpoints all = {
      {"PUT",
       "/v1/operator/replication/kv",
       "replicationRulePut",
       "Replicate a KV prefix between datacenters.",
       api::kOperatorWrite,
       &PutRule,
       kNothing,
       {"local", "dry-run"},
       {{"ReplicationRule", &record::Describe<Rule>}}},
      {"DELETE",
       "/v1/operator/replication/kv",
       "replicationRuleDelete",
       "Stop replicating a KV prefix; its keys stay.",
       api::kOperatorWrite,
       &DeleteRule,
       kNothing,
       {"prefix", "local", "dry-run"}},
      {"PUT",
       "/v1/operator/dr",
       "drSetup",
       "Pair a primary datacenter with a standby.",
       api::kAclWrite,
       &PutPair,
       kNothing,
       {"local", "dry-run"}},
      {"DELETE",
       "/v1/operator/dr",
       "drRemove",
       "Dissolve the DR pair; both datacenters become writable.",
       api::kAclWrite,
       &DeletePair,
       kNothing,
       {"local", "dry-run"}},
  };
  for (api::Endpoint& each : OperationEndpoints()) all.push_back(std::move(each));
  for (api::Endpoint& each : all) each.conflict_status = 409;
  return all;
}

}  // namespace konsul::federation
