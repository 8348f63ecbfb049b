#include "core/mesh/intention/intention.h"

#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <optional>
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "core/api/mesh.h"
#include "core/base/hash.h"
#include "core/base/status.h"
#include "core/mesh/config/schema.h"
#include "core/mesh/defaults/name.h"
#include "core/record/json_view.h"

namespace konsul::intention {

namespace json = boost::json;
using record::JsonView;

std::vector<std::string> Covering(absl::string_view key) {
  const mesh::Name name = mesh::Name::FromKey(key);
  std::vector<std::string> keys = {std::string(key)};
  if (name.name != kWildcard) keys.push_back(mesh::Name(kWildcard, name.space, name.peer).Key());
  if (name.space != kWildcard) keys.push_back(mesh::Name(kWildcard, kWildcard, name.peer).Key());
  return keys;
}

std::string DestinationOf(const json::object& intention) {
  return mesh::Name(JsonView(intention, "DestinationName").Text(),
                    JsonView(intention, "DestinationNS").Text())
      .Key();
}

json::object FromSource(const json::object& entry, const json::value& source) {
  json::object out;
  const auto copy = [&](const json::object* from, const char* key, const char* as) {
    const json::value* member = from == nullptr ? nullptr : from->if_contains(key);
    if (member != nullptr) out[as] = *member;
  };
  const json::object* own = source.if_object();
  const absl::string_view name = JsonView(source)["Name"].TextView(),
                          destination = JsonView(entry, "Name").TextView();
  copy(own, "LegacyID", "ID");
  copy(own, "Description", "Description");
  const mesh::Name from = mesh::Name::FromKey(name), to = mesh::Name::FromKey(destination);
  if (!from.peer.empty()) out["SourcePeer"] = from.peer;
  out["SourceNS"] = from.space;
  out["SourceName"] = from.name;
  out["DestinationNS"] = to.space;
  out["DestinationName"] = to.name;
  out["SourceType"] = "consul";
  copy(own, "Action", "Action");
  copy(own, "Permissions", "Permissions");
  copy(&entry, "JWT", "JWT");
  out.contains("ID") ? copy(own, "LegacyMeta", "Meta") : copy(&entry, "Meta", "Meta");
  out["Precedence"] = mesh::PrecedenceOf(name, destination);
  // Without indexes, so that it is equal in all datacenters. Go clients decode it as base64.
  out["Hash"] = absl::StrFormat("%016x", HashContent(json::serialize(out)));
  copy(own, "LegacyCreateTime", "CreatedAt");
  copy(own, "LegacyUpdateTime", "UpdatedAt");
  copy(&entry, "CreateIndex", "CreateIndex");
  copy(&entry, "ModifyIndex", "ModifyIndex");
  return out;
}

const json::value* FindSource(const json::object* entry, absl::string_view name) {
  if (entry == nullptr) return nullptr;
  for (const json::value& source : JsonView(*entry, "Sources").Array()) {
    if (absl::EqualsIgnoreCase(JsonView(source)["Name"].TextView(), name)) return &source;
  }
  return nullptr;
}

absl::StatusOr<std::optional<json::object>> Deciding(mesh::Entries& entries,
                                                     absl::string_view source,
                                                     absl::string_view destination) {
  for (const std::string& to : Covering(destination)) {
    KONSUL_ASSIGN_OR_RETURN(const json::object* entry, entries.Find(mesh::kServiceIntentions, to));
    for (const std::string& from : Covering(source)) {
      if (const json::value* found = FindSource(entry, from)) {
        return std::optional(FromSource(*entry, *found));
      }
    }
  }
  // As mesh::DeniesUnmatched.
  if (source == kWildcard || !mesh::Name::FromKey(destination).in_default()) return std::nullopt;
  KONSUL_ASSIGN_OR_RETURN(std::optional<json::object> wildcard,
                          Deciding(entries, kWildcard, destination));
  if (!wildcard || !mesh::DeniesUnmatched(JsonView(json::value(json::array(1, *wildcard)))))
    return std::nullopt;
  wildcard->erase("Permissions");
  (*wildcard)["Action"] = "deny";
  return wildcard;
}

std::string Describe(const json::object& intention) {
  const absl::string_view id = JsonView(intention, "ID").TextView(),
                          action = JsonView(intention, "Action").TextView();
  const std::string peer = JsonView(intention, "SourcePeer").Text();
  const json::value* precedence = intention.if_contains("Precedence");
  const size_t permissions = JsonView(intention, "Permissions").Array().size();
  return absl::StrCat(absl::AsciiStrToUpper(action), action.empty() ? "" : " ",
                      peer.empty() ? "" : "peer(" + peer + ")/",
                      JsonView(intention, "SourceNS").Text(), "/",
                      JsonView(intention, "SourceName").TextView(), " => ",
                      JsonView(intention, "DestinationNS").Text(), "/",
                      JsonView(intention, "DestinationName").TextView(), " (",
                      id.empty() ? "" : absl::StrCat("ID: ", id, ", "),
                      "Precedence: ", precedence == nullptr ? "0" : json::serialize(*precedence),
                      permissions == 0 ? "" : absl::StrCat(", Permissions: ", permissions), ")");
}

DefaultPolicy DefaultPolicy::Of(const api::Node& node) {
  const auto* shared = node.Find<api::Mesh>();
  if (shared != nullptr && !shared->options.default_intention_policy.empty()) {
    return {shared->options.default_intention_policy == "allow", "default_intention_policy"};
  }
  if (node.options.acl.enabled) return {!node.options.acl.default_deny, "acl.default_policy"};
  return {true, "ACLs are disabled"};
}

}  // namespace konsul::intention
