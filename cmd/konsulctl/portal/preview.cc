// `konsulctl namespace preview`: an expiring copy of a namespace's configuration.
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/apply/plan.h"
#include "cmd/konsulctl/apply/source.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/kv_secret.h"
#include "cmd/konsulctl/namespace.h"
#include "cmd/konsulctl/portal/commands.h"
#include "cmd/konsulctl/pretty_json.h"
#include "core/base/escape.h"
#include "core/base/status.h"
#include "core/portal/model/profile.h"
#include "core/record/json_view.h"
#include "core/record/text.h"
#include "core/tenancy/tenant/namespace.h"

namespace konsul::ctl {
namespace apply {
namespace {

constexpr Duration kPreviewTimeMax = 90 * 24h;

// Makes a config entry's references to its own namespace relative, and drops the IDs of intentions.
void Detach(json::value& value, const std::string& name_space) {
  if (value.is_array()) {
    for (json::value& each : value.get_array()) Detach(each, name_space);
  }
  json::object* object = value.if_object();
  if (object == nullptr) return;
  if (object->contains("Peer")) {
    object->emplace("Namespace", name_space);
  } else if (Text(*object, "Namespace") == name_space) {
    object->erase("Namespace");
  }
  for (const char* key : {"LegacyID", "LegacyMeta", "LegacyCreateTime", "LegacyUpdateTime"})
    object->erase(key);
  for (auto& member : *object) {
    if (member.key() != "Meta" && member.key() != "Add" && member.key() != "Set")
      Detach(member.value(), name_space);
  }
}

// In the default namespace, a "*" that restricts also covers other namespaces. Elsewhere it does
// not.
void DenyOtherNamespaces(json::object& entry) {
  bool restricts = false;
  for (const json::object& source : Objects(entry, "Sources")) {
    if (source.contains("Peer") || Text(source, "Name") != "*") continue;
    if (Text(source, "Namespace") == "*") return;
    restricts |= !source.contains("Namespace") && Text(source, "Action") != "allow";
  }
  if (restricts)
    entry["Sources"].get_array().push_back({{"Name", "*"}, {"Namespace", "*"}, {"Action", "deny"}});
}

// Gateways and routes would take traffic from the source, and certificates are secret. Policies of
// the default namespace can grant what no other may.
absl::StatusOr<std::vector<Id>> CopiedIds(Cluster& cluster, const Scope& from) {
  std::vector<Id> ids;
  KONSUL_ASSIGN_OR_RETURN(const auto schemas, cluster.List(from, "/v1/schemas"));
  for (const json::object& each : schemas)
    ids.push_back({from, Type::kSchema, Text(each, "Prefix")});
  KONSUL_ASSIGN_OR_RETURN(const auto entries, cluster.List(from, "/v1/config/"));
  for (const json::object& each : entries) {
    const Id id = EntryId(from.datacenter, each);
    if (id.scope == from && id.name != kAllNamespacesEntry &&
        (id.name.starts_with("service-") || Text(each, "Kind") == portal::kCatalogEntry))
      ids.push_back(id);
  }
  if (from.name_space == kDefault) return ids;
  KONSUL_ASSIGN_OR_RETURN(const auto policies, cluster.List(from, "/v1/acl/policies"));
  for (const json::object& each : policies) {
    const std::string name = absl::AsciiStrToLower(Text(each, "Name"));
    if (!IsBuiltinPolicy(name)) ids.push_back({from, Type::kPolicy, name});
  }
  return ids;
}

absl::StatusOr<Desired> CopyOf(Cluster& cluster, client::Host& host, const Scope& from,
                               const Scope& to) {
  Desired desired;
  const auto add = [&](const Id& id, json::object value) {
    desired.objects[{to, id.type, id.name}] = {.value = std::move(value), .where = Describe(id)};
  };
  // The marks are read last, so that they cover every value that was written as a secret.
  KONSUL_ASSIGN_OR_RETURN(const std::vector<KvPair> pairs, cluster.Tree(from, ""));
  KONSUL_ASSIGN_OR_RETURN(const auto secrets,
                          SecretsIn(cluster.Send(from, {.path = kv::kSecretPrefixesPath})));
  for (const KvPair& pair : pairs) {
    const Id id = {from, Type::kKey, pair.key};
    if (secrets.Hides(pair.key)) {
      host.PrintError(EscapeControls("Skipped the secret " + Describe(id)));
    } else if (pair.session.empty()) {
      add(id, {{"Value", pair.value}, {"Flags", pair.flags}});
    }
  }
  KONSUL_ASSIGN_OR_RETURN(const std::vector<Id> ids, CopiedIds(cluster, from));
  KONSUL_ASSIGN_OR_RETURN(const std::vector<Live> lives, cluster.Read(ids, false));
  for (size_t i = 0; i < ids.size(); ++i) {
    if (!lives[i].value) continue;
    json::value value = *lives[i].value;
    if (ids[i].type == Type::kConfig) {
      Detach(value, from.name_space);
      if (from.name_space == kDefault) DenyOtherNamespaces(value.get_object());
      KONSUL_ASSIGN_OR_RETURN(value, NormalizeEntry(value.get_object(), to.name_space));
    }
    add(ids[i], value.get_object());
  }
  return desired;
}

// What the preview already has may have been changed on purpose.
absl::StatusOr<std::vector<Change>> CreateMissing(Cluster& cluster, client::Host& host,
                                                  Desired desired) {
  std::vector<Id> ids;
  for (const auto& [id, wanted] : desired.objects) ids.push_back(id);
  KONSUL_ASSIGN_OR_RETURN(const std::vector<Live> lives, cluster.Read(ids, false));
  for (size_t i = 0; i < ids.size(); ++i) {
    if (lives[i].value) desired.objects.erase(ids[i]);
  }
  KONSUL_ASSIGN_OR_RETURN(std::vector<Change> changes, UnownedChanges(cluster, desired));
  std::erase_if(changes, [](const Change& each) { return each.live.value.has_value(); });
  KONSUL_RETURN_IF_ERROR(Execute(cluster, host, changes));
  return changes;
}

absl::StatusOr<Outcome> RunPreview(Api& api, client::Host& host, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::string name, NamespaceName(parsed));
  const Duration ttl = flags::ParseDuration(parsed.Get("ttl", "24h")).value_or(0s);
  if (ttl < 1s || ttl > kPreviewTimeMax)
    return absl::InvalidArgumentError("-ttl must be a duration from 1s to 2160h");
  KONSUL_ASSIGN_OR_RETURN(Cluster cluster, Cluster::OpenOwn(api));
  const Scope root = {cluster.home().datacenter, kDefault}, to = {root.datacenter, name};
  const Scope from = {root.datacenter,
                      absl::AsciiStrToLower(parsed.Get("from", cluster.home().name_space))};
  // An earlier version would store the time, and never act on it.
  KONSUL_ASSIGN_OR_RETURN(const auto probe, cluster.Send(root, {.path = "/v1/portal/services",
                                                                .query = {{"limit", "1"}}}));
  if (probe.status == 404)
    return absl::UnimplementedError("This cluster has no previews; upgrade it");
  KONSUL_ASSIGN_OR_RETURN(const json::value source,
                          cluster.Call(root, {.path = NamespacePath(from.name_space)}));
  if (!source.is_object())
    return absl::NotFoundError("No namespace " + JsonString(from.name_space));
  KONSUL_ASSIGN_OR_RETURN(const json::value existing,
                          cluster.Call(root, {.path = NamespacePath(name)}));
  const record::JsonView before(existing);
  if (before && before["Meta"][portal::kPreviewMeta].Text() != from.name_space)
    return absl::AlreadyExistsError(
        absl::StrCat("Namespace ", name, " exists, and is not a preview of ", from.name_space));
  KONSUL_ASSIGN_OR_RETURN(Desired desired, CopyOf(cluster, host, from, to));

  const std::string expires = record::FormatRfc3339({api.env().clock.WallNow().ns + ttl.count()});
  json::object space = before.Object(), meta = before["Meta"].Object();
  meta[portal::kPreviewMeta] = from.name_space;
  meta[tenant::kExpiresMeta] = expires;
  space["Meta"] = meta;
  space.insert({{"Name", name}, {"Description", "Preview of " + from.name_space}});
  for (const char* member : {"ACLs", "Quota"})
    space.emplace(member, At(source.get_object(), member));
  KONSUL_RETURN_IF_ERROR(PutNamespace(api, space, !before).status());
  const std::string made = absl::StrCat("Namespace ", name, " expires at ", expires);
  const auto copied = CreateMissing(cluster, host, std::move(desired));
  KONSUL_RETURN_IF_ERROR(Annotate(copied.status(), made + ", but the copy is incomplete"));
  if (WantsJson(parsed))
    return Outcome::Ok(
        PrettyJson({{"Name", name}, {"Expires", expires}, {"Copied", copied->size()}}));
  return Outcome::Ok(absl::StrCat(PlanText(*copied, false), made, ".\n"));
}

}  // namespace
}  // namespace apply

Command NamespacePreview() {
  return {"namespace preview",
          "NAME",
          "Copy a namespace's configuration, without secrets, into one that expires.\n\n"
          "Repeating the command restarts the time, and copies only what the preview lacks.",
          {{"from", flags::Kind::kString, "NAMESPACE", "The source. Default: -namespace."},
           {"ttl", flags::Kind::kString, "DURATION",
            "Time until it is deleted with all its data. Default: 24h."}},
          1,
          1,
          &apply::RunPreview};
}

}  // namespace konsul::ctl
