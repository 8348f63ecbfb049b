#include "cmd/konsulctl/acl/links.h"

#include <map>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/json.h"
#include "core/base/status.h"
#include "core/hcl/hcl.h"

namespace konsul::ctl {
namespace {

namespace json = boost::json;
using flags::Kind;
using Links = std::vector<json::object>;

// NAME[:DC[,DC...]].
absl::StatusOr<Links> Scoped(const char* key, const std::string& text) {
  const std::vector<std::string> parts = absl::StrSplit(text, ':');
  if (parts[0].empty() || parts.size() > 2 || parts.back().empty()) {
    return absl::InvalidArgumentError(absl::StrCat("\"", text, "\" is not NAME[:DC[,DC...]]"));
  }
  json::object link = {{key, parts[0]}};
  if (parts.size() == 2) {
    const std::vector<std::string> datacenters = absl::StrSplit(parts[1], ',');
    link["Datacenters"] = json::value_from(datacenters);
  }
  return Links{link};
}

Links LinkTo(const char* key, const std::string& value) { return {json::object{{key, value}}}; }

template <const AclKind& kKind>
absl::StatusOr<Links> ById(Api& api, const std::string& text) {
  KONSUL_ASSIGN_OR_RETURN(const std::string id, ResolveAclId(api, kKind, text));
  return LinkTo("ID", id);
}
absl::StatusOr<Links> ByName(Api&, const std::string& text) { return LinkTo("Name", text); }
absl::StatusOr<Links> Service(Api&, const std::string& text) { return Scoped("ServiceName", text); }
absl::StatusOr<Links> Templated(Api&, const std::string& text) {
  return Scoped("TemplateName", text);
}

absl::StatusOr<Links> Node(Api&, const std::string& text) {
  const std::vector<std::string> parts = absl::StrSplit(text, ':');
  if (parts.size() != 2 || parts[0].empty() || parts[1].empty()) {
    return absl::InvalidArgumentError(absl::StrCat("\"", text, "\" is not NAME:DC"));
  }
  return Links{json::object{{"NodeName", parts[0]}, {"Datacenter", parts[1]}}};
}

// A block is an object, or an array of objects if it is repeated.
json::array Blocks(const json::value& value) {
  return value.is_array() ? value.get_array() : json::array(1, value);
}

// TemplatedPolicy "builtin/service" { Name = "web" }, or the same in JSON.
absl::StatusOr<Links> TemplatedFile(Api&, const std::string& path) {
  KONSUL_ASSIGN_OR_RETURN(const std::string text, ReadFile(path));
  const absl::Status malformed = absl::InvalidArgumentError(
      path + ": expected blocks like TemplatedPolicy \"builtin/service\" { Name = \"web\" }");
  const bool is_json = absl::StartsWith(absl::StripLeadingAsciiWhitespace(text), "{");
  absl::StatusOr<json::object> file = is_json ? ParseObject(text) : hcl::Parse(text);
  if (!file.ok()) return is_json ? malformed : Annotate(file.status(), path);
  Links links;
  for (const json::value& templates : Blocks((*file)["TemplatedPolicy"])) {
    if (!templates.is_object()) return malformed;
    for (const auto& [name, instances] : templates.get_object()) {
      for (const json::value& variables : Blocks(instances)) {
        if (!variables.is_object()) return malformed;
        links.push_back({{"TemplateName", name}});
        if (!variables.get_object().empty()) links.back()["TemplateVariables"] = variables;
      }
    }
  }
  return links;
}

struct LinkFlag {
  const char* flag;
  const char* placeholder;
  const char* help;
  const char* list;        // the member of the token or role
  const char* merge_flag;  // Consul's older way to append to a token's list; may be null
  absl::StatusOr<Links> (*parse)(Api& api, const std::string& text);
};
constexpr LinkFlag kLinkFlags[] = {
    {"policy-id", "ID", "Policy by ID or unique prefix.", "Policies", "merge-policies",
     ById<kPolicy>},
    {"policy-name", "NAME", "Policy by name.", "Policies", "merge-policies", ByName},
    {"role-id", "ID", "Role by ID or unique prefix.", "Roles", "merge-roles", ById<kRole>},
    {"role-name", "NAME", "Role by name.", "Roles", "merge-roles", ByName},
    {"inherit-id", "ID", "Role to inherit from, by ID or unique prefix.", "Inherits", nullptr,
     ById<kRole>},
    {"inherit-name", "NAME", "Role to inherit from, by name.", "Inherits", nullptr, ByName},
    {"service-identity", "NAME[:DC,...]", "Service identity.", "ServiceIdentities",
     "merge-service-identities", Service},
    {"node-identity", "NAME:DC", "Node identity.", "NodeIdentities", "merge-node-identities", Node},
    {"templated-policy", "NAME[:DC,...]", "Templated policy; see -var.", "TemplatedPolicies",
     nullptr, Templated},
    {"templated-policy-file", "FILE", "HCL or JSON file of TemplatedPolicy blocks.",
     "TemplatedPolicies", nullptr, TemplatedFile},
};

bool Applies(const LinkFlag& link, const AclKind& kind) {
  const absl::string_view list = link.list;
  return &kind == &kToken ? list != "Inherits" : &kind == &kRole && list != "Roles";
}

// Whether `added` takes the place of `old`.
bool Supersedes(const json::object& added, const json::object& old) {
  for (const char* key : {"ID", "Name", "ServiceName"}) {
    if (added.contains(key)) return Text(added, key) == Text(old, key);
  }
  return added == old;
}

struct Change {
  Links links;
  bool replaces = false, appends = false;
};

// By the name of the list.
absl::StatusOr<std::map<std::string, Change>> ChangesOf(Api& api, const AclKind& kind,
                                                        const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const json::value variables,
                          TemplateVariables(ValuesOf(parsed, "var"), ':'));
  std::map<std::string, Change> changes;
  size_t templates = 0;
  for (const LinkFlag& link : kLinkFlags) {
    const bool merges =
        &kind == &kRole || (link.merge_flag != nullptr && parsed.GetBool(link.merge_flag));
    for (const std::string prefix : {"", "append-", "replace-"}) {
      for (const std::string& text : ValuesOf(parsed, prefix + link.flag)) {
        KONSUL_ASSIGN_OR_RETURN(Links links, link.parse(api, text));
        if (link.parse == Templated) {
          ++templates;
          if (!variables.is_null()) links[0]["TemplateVariables"] = variables;
        }
        Change& change = changes[link.list];
        change.links.insert(change.links.end(), links.begin(), links.end());
        const bool appends = prefix.empty() ? merges : prefix == "append-";
        (appends ? change.appends : change.replaces) = true;
      }
    }
  }
  if (!variables.is_null() && templates != 1) {
    return absl::InvalidArgumentError(
        "-var requires exactly one -templated-policy; use -templated-policy-file for several");
  }
  return changes;
}

}  // namespace

std::vector<flags::Flag> AclLinkFlags(const AclKind& kind, bool update) {
  std::vector<flags::Flag> all;
  for (const LinkFlag& link : kLinkFlags) {
    if (!Applies(link, kind)) continue;
    const std::string flag = link.flag;
    const bool replaces = update && &kind == &kToken;
    all.push_back({flag, Kind::kList, link.placeholder,
                   absl::StrCat(link.help, " May be repeated.",
                                replaces ? " Replaces the current list." : "")});
    if (!update) continue;
    const auto variant = [&](const char* prefix, const char* effect) {
      all.push_back({prefix + flag, Kind::kList, link.placeholder,
                     absl::StrCat("As -", flag, ", and ", effect, " the current list.")});
    };
    if (replaces || link.merge_flag == nullptr) variant("append-", "extends");
    if (link.merge_flag == nullptr) {
      variant("replace-", "replaces");
    } else if (replaces && !flag.ends_with("-id")) {
      all.push_back(
          {link.merge_flag, Kind::kBool, "", "Extend that list instead of replacing it."});
    }
  }
  if (update && &kind == &kRole)
    all.push_back({"no-inherit", Kind::kBool, "", "Stop inheriting from the current roles."});
  if (!all.empty()) {
    all.push_back({"var", Kind::kList, "name:VALUE", "Variable of the templated policy."});
  }
  return all;
}

absl::Status ApplyAclLinks(Api& api, const AclKind& kind, bool update, const flags::Parsed& parsed,
                           json::object& body) {
  if (&kind != &kToken && &kind != &kRole) return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(const auto changes, ChangesOf(api, kind, parsed));
  if (!update && changes.empty()) {
    return absl::InvalidArgumentError(absl::StrCat(
        "a ", kind.noun, " needs at least one link, such as -policy-name or -service-identity"));
  }
  // The server keeps a list that the request omits.
  if (&kind == &kRole && (parsed.GetBool("no-inherit") || parsed.GetBool("no-merge")))
    body["Inherits"].emplace_array();
  for (const auto& [list, change] : changes) {
    if (change.appends && change.replaces) {
      return absl::InvalidArgumentError(absl::StrCat("cannot both replace and append to ", list));
    }
    Links links = change.appends ? Objects(body, list) : Links();
    for (const json::object& added : change.links) {
      std::erase_if(links, [&](const json::object& old) { return Supersedes(added, old); });
    }
    links.insert(links.end(), change.links.begin(), change.links.end());
    body[list] = json::array(links.begin(), links.end());
  }
  return absl::OkStatus();
}

absl::StatusOr<json::value> TemplateVariables(const std::vector<std::string>& arguments,
                                              char separator) {
  const std::string prefix = std::string("name") + separator;
  if (arguments.empty()) return json::value();
  if (arguments.size() > 1 || !absl::StartsWithIgnoreCase(arguments[0], prefix)) {
    return absl::InvalidArgumentError(
        absl::StrCat("a templated policy has one variable, written ", prefix, "VALUE"));
  }
  return json::value(json::object{{"Name", arguments[0].substr(prefix.size())}});
}

}  // namespace konsul::ctl
