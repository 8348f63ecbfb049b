#include "cmd/konsulctl/acl/format.h"

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/pretty_json.h"

namespace konsul::ctl {
namespace {

namespace json = boost::json;

enum class Show { kAlways, kIfSet, kWithMeta };
struct Row {
  const char* label;
  const char* key;
  Show show = Show::kAlways;
};

constexpr Row kDescription = {"Description", "Description"};
constexpr Row kHash = {"Hash", "Hash", Show::kWithMeta};
constexpr Row kCreateIndex = {"Create Index", "CreateIndex", Show::kWithMeta};
constexpr Row kModifyIndex = {"Modify Index", "ModifyIndex", Show::kWithMeta};

std::vector<Row> RowsOf(const AclKind& kind) {
  if (&kind == &kToken) {
    return {{"AccessorID", "AccessorID"},
            {"SecretID", "SecretID", Show::kIfSet},
            kDescription,
            {"Local", "Local"},
            {"Auth Method", "AuthMethod", Show::kIfSet},
            {"Create Time", "CreateTime"},
            {"Expiration Time", "ExpirationTime", Show::kIfSet},
            kHash};
  }
  if (&kind == &kPolicy) {
    return {{"ID", "ID"}, {"Name", "Name"}, kDescription, {"Datacenters", "Datacenters"}, kHash};
  }
  if (&kind == &kRole) return {{"ID", "ID"}, {"Name", "Name"}, kDescription, kHash};
  if (&kind == &kAuthMethod) {
    return {{"Name", "Name"},
            {"Type", "Type"},
            {"DisplayName", "DisplayName", Show::kIfSet},
            kDescription,
            {"MaxTokenTTL", "MaxTokenTTL", Show::kIfSet},
            {"TokenLocality", "TokenLocality", Show::kIfSet}};
  }
  return {{"ID", "ID"},
          {"AuthMethod", "AuthMethod"},
          kDescription,
          {"BindType", "BindType"},
          {"BindName", "BindName"},
          {"BindVars", "BindVars", Show::kIfSet},
          {"Selector", "Selector"}};
}

// RFC 3339 to Go's default layout, "2026-01-02 03:04:05.6 +0000 UTC".
std::string GoTime(const std::string& time) {
  const size_t zone = time.find_first_of("Z+-", sizeof("2026-01-02"));
  if (zone == std::string::npos) return time;
  const std::string offset = absl::StrReplaceAll(time.substr(zone), {{":", ""}});
  return absl::StrCat(absl::StrReplaceAll(time.substr(0, zone), {{"T", " "}}), " ",
                      offset == "Z" ? "+0000 UTC" : absl::StrCat(offset, " ", offset));
}

std::string Plain(const json::value& value) {
  if (value.is_null()) return "";
  if (value.is_string()) return std::string(value.get_string());
  std::vector<std::string> parts;
  if (const auto* list = value.if_array()) {
    for (const json::value& each : *list) parts.push_back(Plain(each));
  } else if (const auto* members = value.if_object()) {
    for (const auto& [key, each] : *members) parts.push_back(std::string(key) + "=" + Plain(each));
  } else {
    return json::serialize(value);
  }
  return absl::StrJoin(parts, ", ");
}

std::string ValueOf(const json::object& object, const std::string& key) {
  const json::value* value = object.if_contains(key);
  std::string text = value == nullptr ? "" : Plain(*value);
  if (key == "Local" && text.empty()) return "false";
  if (key.ends_with("Time")) return GoTime(text);
  std::string bytes;
  if (key == "Hash" && absl::Base64Unescape(text, &bytes)) return absl::BytesToHexString(bytes);
  return text;
}

std::string DatacentersOf(const json::object& link) {
  const std::string names = ValueOf(link, "Datacenters");
  return names.empty() ? "all" : names;
}

void AppendLinks(const json::object& object, const std::string& indent, std::string& out) {
  const auto section = [&](const char* title, const char* key, const auto& describe) {
    const std::vector<json::object> links = Objects(object, key);
    if (!links.empty()) absl::StrAppend(&out, indent, title, ":\n");
    for (const auto& link : links) absl::StrAppend(&out, indent, "   ", describe(link), "\n");
  };
  const auto named = [](const auto& link) { return Text(link, "ID") + " - " + Text(link, "Name"); };
  section("Policies", "Policies", named);
  section("Roles", "Roles", named);
  section("Inherits", "Inherits", named);
  section("Service Identities", "ServiceIdentities", [](const json::object& link) {
    return absl::StrCat(Text(link, "ServiceName"), " (Datacenters: ", DatacentersOf(link), ")");
  });
  section("Node Identities", "NodeIdentities", [](const json::object& link) {
    return absl::StrCat(Text(link, "NodeName"), " (Datacenter: ", Text(link, "Datacenter"), ")");
  });
  section("Templated Policies", "TemplatedPolicies", [&](const json::object& link) {
    std::string text = Text(link, "TemplateName");
    const json::value* variables = link.if_contains("TemplateVariables");
    if (variables != nullptr && variables->is_object()) {
      absl::StrAppend(&text, "\n", indent, "      Name: ", Text(variables->get_object(), "Name"));
    }
    return absl::StrCat(text, "\n", indent, "      Datacenters: ", DatacentersOf(link));
  });
}

// With a `heading` key, that member is the first line and the others are indented below it.
std::string Summary(const AclKind& kind, const json::object& object, bool meta,
                    const std::string& heading = "") {
  const std::string indent = heading.empty() ? "" : "   ";
  std::string out = heading.empty() ? "" : Text(object, heading) + ":\n";
  std::vector<Row> rows = RowsOf(kind);
  rows.insert(rows.begin() + 2, {"Namespace", "Namespace", Show::kIfSet});
  rows.insert(rows.end(), {kCreateIndex, kModifyIndex});
  for (const Row& row : rows) {
    const std::string value = ValueOf(object, row.key);
    if (row.key == heading || (row.show == Show::kIfSet && value.empty()) ||
        (row.show == Show::kWithMeta && !meta)) {
      continue;
    }
    std::string label = absl::StrCat(row.label, ": ");
    label.resize(std::max<size_t>(label.size(), &kind == &kToken ? 18 : 14), ' ');
    absl::StrAppend(&out, indent, label, value, "\n");
  }
  AppendLinks(object, indent, out);
  for (const json::object& rule : Objects(object, "NamespaceRules")) {
    absl::StrAppend(&out, indent, "Namespace Rule: ", JsonString(Text(rule, "Selector")), " binds ",
                    Text(rule, "BindNamespace"), "\n");
  }
  return out;
}

std::string Expansion(const json::object& token, bool meta) {
  std::string out;
  for (const json::object& role : Objects(token, "ExpandedRoles")) {
    absl::StrAppend(&out, "=== Role ===\n", FormatAcl(kRole, role, meta));
  }
  for (const json::object& policy : Objects(token, "ExpandedPolicies")) {
    absl::StrAppend(&out, "=== Policy ===\n", FormatAcl(kPolicy, policy, meta), "\n");
  }
  return absl::StrCat(out, "=== Agent Defaults ===\nResolved By Agent: ",
                      JsonString(Text(token, "ResolvedByAgent")),
                      "\nDefault Policy: ", Text(token, "AgentACLDefaultPolicy"),
                      "\nDown Policy: ", Text(token, "AgentACLDownPolicy"), "\n");
}

}  // namespace

std::string FormatAcl(const AclKind& kind, const json::object& object, bool meta) {
  const std::string summary = Summary(kind, object, meta);
  if (&kind == &kPolicy) return absl::StrCat(summary, "Rules:\n", Text(object, "Rules"), "\n");
  if (const json::value* config = object.if_contains("Config")) {
    return absl::StrCat(summary, "Config:\n", PrettyJson(*config, 2));
  }
  const bool expanded = object.contains("AgentACLDefaultPolicy");
  return absl::StrCat(summary, "\n", expanded ? Expansion(object, meta) : "");
}

std::string FormatAclList(const AclKind& kind, const std::vector<json::object>& objects,
                          bool meta) {
  const std::string heading = &kind == &kToken ? "" : &kind == &kBindingRule ? "ID" : "Name";
  const auto entry = [&](std::string* out, const json::object& object) {
    absl::StrAppend(out, Summary(kind, object, meta, heading));
  };
  return absl::StrJoin(objects, &kind == &kToken ? "\n" : "", entry) + "\n";
}

}  // namespace konsul::ctl
