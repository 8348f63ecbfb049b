#include "cmd/konsulctl/sync/reconcile.h"

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "core/agent/definition.h"
#include "core/agent/external_meta.h"
#include "core/base/hash.h"
#include "core/base/status.h"
#include "core/catalog/roles.h"
#include "core/record/json_view.h"

namespace konsul::ctl::sync {
namespace {

namespace json = boost::json;
using record::JsonView;

// The health according to the source, and the external check. Their Notes hold digests of the
// registration and of the definition, so that unchanged ones need no further reads.
constexpr char kSourceCheck[] = "sync:source", kProbeCheck[] = "sync:check";

struct Stored {
  JsonView node, source_check, probe_check;
};

std::string NodeOf(const Round& round, const Instance& instance) {
  std::string name = LabelOf(instance.id);
  name = LabelOf(name.substr(name.size() - std::min<size_t>(name.size(), 20)));
  return absl::StrFormat("%s-%s-%08x", round.owner, name, HashContent(instance.id) >> 32);
}

absl::StatusOr<json::object> CheckFor(const flags::Parsed& parsed, const Instance& instance) {
  if (!instance.check.empty() || !parsed.Has("check")) return instance.check;
  const std::string text =
      absl::StrReplaceAll(parsed.Get("check"), {{"{address}", instance.address.ToString()}});
  absl::StatusOr<json::object> check = ParseObject(text);
  if (!check.ok()) return absl::InvalidArgumentError("-check must be a JSON object");
  if (!JsonView(json::value(*check)).Option("Interval")) (*check)["Interval"] = "10s";
  json::object named = *check;
  named["Name"] = named["ServiceID"] = "check";
  KONSUL_RETURN_IF_ERROR(Annotate(agent::ReadCheck(serialize(named)).status(), "-check"));
  return check;
}

json::value Operation(const char* kind, const char* verb, const std::string& node,
                      json::object object) {
  json::object operation = {{"Verb", verb}};
  (absl::string_view(kind) == "Service" ? operation : object)["Node"] = node;
  operation[kind] = std::move(object);
  return json::object{{kind, std::move(operation)}};
}

// Fenced by the lock if that is in the same namespace.
absl::Status Commit(Round& round, const std::string& name_space, json::array operations) {
  const bool fenced = !round.session.empty() && name_space == round.name_space;
  if (round.dry_run || (operations.empty() && !fenced)) return absl::OkStatus();
  if (fenced) {
    const json::object fence = {
        {"Verb", "check-session"}, {"Key", round.lock_key}, {"Session", round.session}};
    operations.insert(operations.begin(), json::object{{"KV", fence}});
  }
  KONSUL_ASSIGN_OR_RETURN(
      const http::Response reply,
      round.api.Send({"PUT", "/v1/txn", {{"ns", name_space}}, serialize(operations)}));
  if (reply.status == 200) return absl::OkStatus();
  // The round goes on, since its removals may free the quota.
  if (reply.body.starts_with("Quota exceeded")) return absl::FailedPreconditionError(reply.body);
  if (reply.status != 409) return UnexpectedReply(reply);
  const json::value body = ParseObject(reply.body).value_or(json::object());
  const JsonView error = JsonView(body).At("/Errors/0");
  const bool lost = fenced && error["OpIndex"].Unsigned() == 0;
  return absl::Status(lost ? absl::StatusCode::kAborted : absl::StatusCode::kFailedPrecondition,
                      error["What"].Text(reply.body));
}

// The first operation changes a node, which only a transaction in `default` can do.
absl::Status CommitWithNode(Round& round, json::array operations) {
  if (round.name_space != "default") {
    KONSUL_RETURN_IF_ERROR(Commit(round, round.name_space, {}));  // checks the lock
    KONSUL_RETURN_IF_ERROR(Commit(round, "default", json::array(1, operations.front())));
    operations.erase(operations.begin());
  }
  return Commit(round, round.name_space, std::move(operations));
}

json::object NodeMetaOf(const Round& round) {
  json::object meta = {{agent::kExternalNodeMeta, "true"}, {kOwnerMeta, round.owner}};
  if (!round.lock_key.empty())
    meta[agent::kSyncLockMeta] = absl::StrCat(round.name_space, "/", round.lock_key);
  if (round.parsed.GetBool("critical-when-stale")) meta[agent::kCriticalWhenStaleMeta] = "true";
  return meta;
}

// A dry run cannot have -follow, and so cannot tell what a follower would register.
bool HasMeta(const Round& round, JsonView node, const json::object& meta) {
  return round.dry_run ||
         std::ranges::all_of(std::array{agent::kSyncLockMeta, agent::kCriticalWhenStaleMeta},
                             [&](const char* key) {
                               return node["Meta"][key].Text() == JsonView(meta, key).Text();
                             });
}

absl::Status Put(Round& round, absl::string_view kind, const std::string& name,
                 const Instance& instance, const Stored& stored) {
  KONSUL_ASSIGN_OR_RETURN(const json::object check, CheckFor(round.parsed, instance));
  const std::string service_name = round.parsed.Get("service-prefix") + instance.service;
  json::array tags(instance.tags.begin(), instance.tags.end());
  for (const std::string& tag : ValuesOf(round.parsed, "tag")) tags.emplace_back(tag);
  json::object meta = {{"external-source", std::string(kind)}, {kOwnerMeta, round.owner}};
  for (const auto& [key, value] : instance.meta) meta[key] = value.substr(0, 512);
  json::object service = {{"ID", name},   {"Service", service_name},
                          {"Tags", tags}, {"Port", instance.address.port},
                          {"Meta", meta}, {"Address", instance.address.host}};
  const std::string digest =
      absl::StrCat(absl::Hex(HashContent(serialize(service) + serialize(check))));
  const char* const status = instance.healthy ? "passing" : "critical";
  const json::object node_meta = NodeMetaOf(round);
  if (HasMeta(round, stored.node, node_meta) && stored.source_check["Notes"].Text() == digest &&
      stored.source_check["Status"].Text() == status && check.empty() == !stored.probe_check) {
    return absl::OkStatus();
  }
  // The result of an unchanged check stays, with the tags that it has set.
  const std::string check_digest = absl::StrCat(absl::Hex(HashContent(serialize(check))));
  const bool keeps_check = stored.probe_check["Notes"].Text() == check_digest;
  const absl::string_view role = catalog::RoleIn(stored.probe_check["ServiceTags"].Texts());
  if (keeps_check && catalog::RoleIn(JsonView(service, "Tags").Texts()).empty()) {
    for (const std::string& tag : catalog::TagsOfRole(role))
      service["Tags"].as_array().emplace_back(tag);
  }
  json::array operations = {Operation("Node", "cas", name,
                                      {{"Address", instance.address.host},
                                       {"Meta", node_meta},
                                       {"ModifyIndex", stored.node["ModifyIndex"].Unsigned()}}),
                            Operation("Service", "set", name, std::move(service)),
                            Operation("Check", "set", name,
                                      {{"CheckID", kSourceCheck},
                                       {"Name", absl::StrCat("State in ", kind)},
                                       {"ServiceID", name},
                                       {"Notes", digest},
                                       {"Status", status}})};
  if (!keeps_check) {
    operations.push_back(Operation("Check", check.empty() ? "delete" : "set", name,
                                   {{"CheckID", kProbeCheck},
                                    {"Name", "External check"},
                                    {"ServiceID", name},
                                    {"Notes", check_digest},
                                    {"Output", "Waiting for an agent with external_checks"},
                                    {"Definition", check}}));
  }
  KONSUL_RETURN_IF_ERROR(CommitWithNode(round, std::move(operations)));
  round.Note(stored.source_check ? "update" : "create", service_name, instance.address.ToString());
  return absl::OkStatus();
}

// Removing a node removes its services in all namespaces, also those that ACLs hide.
absl::StatusOr<bool> HasOtherServices(Round& round, const std::string& node) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response all, round.api.Call("GET", "/v1/namespaces"));
  KONSUL_ASSIGN_OR_RETURN(const json::array spaces, ParseArray(all.body));
  for (const json::value& space : spaces) {
    const std::string name_space = JsonView(space)["Name"].Text();
    KONSUL_ASSIGN_OR_RETURN(
        const http::Response reply,
        round.api.Call("GET", "/v1/catalog/node-services/" + node, {{"ns", name_space}}));
    if (reply.headers.Has("X-Consul-Results-Filtered-By-ACLs")) return true;
    const json::value listed = ParseObject(reply.body).value_or(json::object());
    for (const JsonView service : JsonView(listed)["Services"].List()) {
      if (name_space != round.name_space || service["ID"].Text() != node) return true;
    }
  }
  return false;
}

// A node stays if others have put a service or check on it.
absl::Status Remove(Round& round, const std::string& name, const Stored& stored, bool is_shared) {
  if (!is_shared) {
    KONSUL_ASSIGN_OR_RETURN(is_shared, HasOtherServices(round, name));
  }
  if (is_shared && !stored.source_check) return absl::OkStatus();
  const json::object service = {{"ID", name},
                                {"Service", stored.source_check["ServiceName"].Text()}};
  const json::object node = {{"ModifyIndex", stored.node["ModifyIndex"].Unsigned()}};
  KONSUL_RETURN_IF_ERROR(
      is_shared ? Commit(round, round.name_space, {Operation("Service", "delete", name, service)})
                : CommitWithNode(round, {Operation("Node", "delete-cas", name, node)}));
  round.Note("delete", stored.source_check["ServiceName"].Text(name),
             stored.node["Address"].Text());
  return absl::OkStatus();
}

absl::Status Reconcile(Round& round, absl::string_view kind,
                       absl::FunctionRef<absl::StatusOr<Instances>(Round&)> list) {
  // Before the listing: what another sync registers meanwhile is then not removed.
  KONSUL_ASSIGN_OR_RETURN(const auto nodes, ReadOwned(round, "/v1/catalog/nodes"));
  KONSUL_ASSIGN_OR_RETURN(const auto checks, ReadOwned(round, "/v1/health/state/any"));
  KONSUL_ASSIGN_OR_RETURN(const Instances instances,
                          round.parsed.GetBool("purge") ? Instances() : list(round));
  round.instances = instances.size();
  round.is_listed = true;
  std::map<std::string, Stored> stored;
  std::set<std::string> shared, wanted;
  for (const json::value& each : nodes) stored[JsonView(each)["Node"].Text()].node = JsonView(each);
  for (const json::value& each : checks) {
    const JsonView check(each);
    const auto node = stored.find(check["Node"].Text());
    if (node == stored.end()) continue;
    const std::string id = check["CheckID"].Text();
    if (id == kSourceCheck) node->second.source_check = check;
    if (id == kProbeCheck) node->second.probe_check = check;
    if (check["ServiceID"].Text() != node->first && id != agent::kStaleCheck)
      shared.insert(node->first);
  }
  // One refused instance holds up no other.
  absl::Status first;
  const auto goes_on = [&](const absl::Status& status, const std::string& what) {
    const bool refused = absl::IsFailedPrecondition(status) || absl::IsPermissionDenied(status);
    if (refused && !first.ok()) round.Warn(Annotate(status, what).message());
    if (!status.ok() && (first.ok() || !refused)) first = Annotate(status, what);
    return status.ok() || refused;
  };
  for (const Instance& instance : instances) {
    const std::string name = NodeOf(round, instance);
    if (!wanted.insert(name).second) continue;  // pages may overlap
    if (!goes_on(Put(round, kind, name, instance, stored[name]), instance.id)) return first;
  }
  for (const auto& [name, each] : stored) {
    if (wanted.contains(name)) continue;
    if (!goes_on(Remove(round, name, each, shared.contains(name)), name)) break;
  }
  return first;
}

}  // namespace

absl::StatusOr<json::array> ReadOwned(const Round& round, const std::string& path) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                          round.api.Call("GET", path,
                                         {{"node-meta", absl::StrCat(kOwnerMeta, ":", round.owner)},
                                          {"consistent", ""}}));
  if (round.parsed.GetBool("purge") && reply.headers.Has("X-Consul-Results-Filtered-By-ACLs")) {
    round.Warn("ACLs hide part of " + path + "; hidden instances are not purged");
  }
  return ParseArray(reply.body);
}

std::vector<flags::Flag> WithImportFlags(std::vector<flags::Flag> own) {
  using flags::Kind;
  own.insert(own.end(),
             {{"service-prefix", Kind::kString, "TEXT", "Prefix of the service names."},
              {"tag", Kind::kList, "TAG", "Tag for all instances. May be repeated."},
              {"critical-when-stale", Kind::kBool, "",
               "Make the instances critical while -follow or their checks have stopped."}});
  return WithLoopFlags(std::move(own));
}

std::vector<flags::Flag> WithSourceFlags(std::vector<flags::Flag> own) {
  own.push_back({"endpoint", flags::Kind::kString, "URL", "The API. Default: the provider's."});
  own.push_back({"check", flags::Kind::kString, "JSON",
                 R"(External check for each instance, such as {"TCP":"{address}"}.)"});
  return WithImportFlags(std::move(own));
}

absl::StatusOr<Outcome> Import(Api& api, client::Host& host, const flags::Parsed& parsed,
                               absl::string_view kind, absl::string_view source,
                               absl::FunctionRef<absl::StatusOr<Instances>(Round&)> list) {
  KONSUL_RETURN_IF_ERROR(CheckFor(parsed, {.address = {"192.0.2.1", 1}}).status());
  return RunRounds(api, host, parsed, kind, source,
                   [&](Round& round) { return Reconcile(round, kind, list); });
}

}  // namespace konsul::ctl::sync
