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

namespace konsul::intention {

namespace json = boost::json;

absl::string_view TextOf(const json::object& object, absl::string_view key) {
  const json::value* member = object.if_contains({key.data(), key.size()});
  if (member == nullptr || !member->is_string()) return {};
  return {member->get_string().data(), member->get_string().size()};
}

const json::array& ListOf(const json::object& object, absl::string_view key) {
  static const auto* const kEmpty = new json::array();
  const json::value* member = object.if_contains({key.data(), key.size()});
  return member != nullptr && member->is_array() ? member->get_array() : *kEmpty;
}

absl::string_view TextOf(const json::value& object, absl::string_view key) {
  return object.is_object() ? TextOf(object.get_object(), key) : absl::string_view();
}

const json::array& ListOf(const json::value& object, absl::string_view key) {
  return object.is_object() ? ListOf(object.get_object(), key) : ListOf(json::object(), key);
}

json::object FromSource(const json::object& entry, const json::value& source) {
  json::object out;
  const auto copy = [&](const json::object* from, const char* key, const char* as) {
    const json::value* member = from == nullptr ? nullptr : from->if_contains(key);
    if (member != nullptr) out[as] = *member;
  };
  const json::object* own = source.if_object();
  const absl::string_view name = TextOf(source, "Name"), destination = TextOf(entry, "Name");
  copy(own, "LegacyID", "ID");
  copy(own, "Description", "Description");
  out["SourceNS"] = "default";
  out["SourceName"] = std::string(name);
  out["DestinationNS"] = "default";
  out["DestinationName"] = std::string(destination);
  out["SourceType"] = "consul";
  copy(own, "Action", "Action");
  copy(own, "Permissions", "Permissions");
  out.contains("ID") ? copy(own, "LegacyMeta", "Meta") : copy(&entry, "Meta", "Meta");
  out["Precedence"] = (destination == kWildcard ? 6 : 9) - (name == kWildcard ? 1 : 0);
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
  for (const json::value& source : ListOf(*entry, "Sources")) {
    if (absl::EqualsIgnoreCase(TextOf(source, "Name"), name)) return &source;
  }
  return nullptr;
}

absl::StatusOr<std::optional<json::object>> Deciding(mesh::Entries& entries,
                                                     absl::string_view source,
                                                     absl::string_view destination) {
  for (const absl::string_view to : {destination, kWildcard}) {
    KONSUL_ASSIGN_OR_RETURN(const json::object* entry, entries.Find(mesh::kServiceIntentions, to));
    for (const absl::string_view from : {source, kWildcard}) {
      if (const json::value* found = FindSource(entry, from)) {
        return std::optional(FromSource(*entry, *found));
      }
    }
  }
  return std::nullopt;
}

std::string Describe(const json::object& intention) {
  const absl::string_view id = TextOf(intention, "ID"), action = TextOf(intention, "Action");
  const json::value* precedence = intention.if_contains("Precedence");
  const size_t permissions = ListOf(intention, "Permissions").size();
  return absl::StrCat(absl::AsciiStrToUpper(action), action.empty() ? "" : " ", "default/",
                      TextOf(intention, "SourceName"), " => default/",
                      TextOf(intention, "DestinationName"), " (",
                      id.empty() ? "" : absl::StrCat("ID: ", id, ", "),
                      "Precedence: ", precedence == nullptr ? "0" : json::serialize(*precedence),
                      permissions == 0 ? "" : absl::StrCat(", Permissions: ", permissions), ")");
}

DefaultPolicy DefaultPolicy::Of(const api::Node& node) {
  if (node.mesh != nullptr && !node.mesh->options.default_intention_policy.empty()) {
    return {node.mesh->options.default_intention_policy == "allow", "default_intention_policy"};
  }
  if (node.options.acl.enabled) return {!node.options.acl.default_deny, "acl.default_policy"};
  return {true, "ACLs are disabled"};
}

}  // namespace konsul::intention
