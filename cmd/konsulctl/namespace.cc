// `konsulctl namespace ...` (docs/reference/cli.md#namespaces).
#include "cmd/konsulctl/namespace.h"

#include <boost/json.hpp>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/acl/api.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/pretty_json.h"
#include "cmd/konsulctl/table.h"
#include "core/base/status.h"
#include "core/hcl/hcl.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace {

namespace json = boost::json;
using flags::Kind;
using record::JsonView;

struct QuotaFlag {
  const char *flag, *key, *help;
};
constexpr QuotaFlag kQuotas[] = {
    {"quota-keys", "Keys", "Maximum number of keys."},
    {"quota-bytes", "Bytes", "Maximum stored bytes."},
    {"quota-instances", "Instances", "Maximum number of service instances."},
    {"quota-sessions", "Sessions", "Maximum number of sessions."},
    {"quota-watches", "Watches", "Maximum blocking queries and streams per server."},
    {"quota-rate", "RequestsPerSecond", "Maximum requests per second per server."},
    {"quota-burst", "Burst", "Requests allowed at once; 0 is one second of the rate."}};

struct DefaultsFlag {
  const char *noun, *key, *title;
};
constexpr DefaultsFlag kDefaults[] = {{"policy", "PolicyDefaults", "Default Policies"},
                                      {"role", "RoleDefaults", "Default Roles"}};

std::string Summary(const json::object& space, bool meta) {
  std::string out = absl::StrCat("Name: ", Text(space, "Name"), "\n");
  if (const std::string text = Text(space, "Description"); !text.empty())
    absl::StrAppend(&out, "Description:\n   ", text, "\n");
  if (Bool(space, "Suspended")) out += "Suspended: true\n";
  const auto section = [&](const char* title, const std::string& lines) {
    if (!lines.empty()) absl::StrAppend(&out, title, ":\n", lines);
  };
  std::string pairs, links, limits;
  const json::object all = JsonView(space, "Meta").Object(),
                     quota = JsonView(space, "Quota").Object();
  for (const auto& each : all) {
    const std::string key(each.key());
    absl::StrAppend(&pairs, "   ", key, "=", Text(all, key), "\n");
  }
  for (const DefaultsFlag& kind : kDefaults) {
    const std::vector<json::object> list = Objects(JsonView(space, "ACLs").Object(), kind.key);
    if (!list.empty()) absl::StrAppend(&links, "   ", kind.title, ":\n");
    for (const json::object& link : list)
      absl::StrAppend(&links, "      ", Text(link, "ID"), " / ", Text(link, "Name"), "\n");
  }
  for (const QuotaFlag& each : kQuotas) {
    if (const uint64_t limit = Number(quota, each.key); limit > 0)
      absl::StrAppend(&limits, "   ", each.key, ": ", limit, "\n");
  }
  section("Metadata", pairs);
  section("ACLs", links);
  section("Quota", limits);
  if (meta) {
    absl::StrAppend(&out, "Create Index: ", Number(space, "CreateIndex"),
                    "\nModify Index: ", Number(space, "ModifyIndex"), "\n");
  }
  return out;
}

absl::StatusOr<Outcome> Show(const flags::Parsed& parsed, absl::StatusOr<json::object> space) {
  KONSUL_RETURN_IF_ERROR(space.status());
  return Outcome::Ok(WantsJson(parsed) ? PrettyJson(*space)
                                       : Summary(*space, parsed.GetBool("show-meta")));
}

absl::StatusOr<json::object> Get(Api& api, const flags::Parsed& parsed, const char* suffix = "") {
  KONSUL_ASSIGN_OR_RETURN(const std::string name, NamespaceName(parsed));
  KONSUL_ASSIGN_OR_RETURN(auto query, WithMode(parsed, {}));
  return CallAclObject(api, {.path = NamespacePath(name) + suffix, .query = std::move(query)});
}

absl::StatusOr<Outcome> RunCreate(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::string name, NamespaceName(parsed));
  KONSUL_ASSIGN_OR_RETURN(const json::object space, ApplyNamespaceFlags(parsed, {{"Name", name}}));
  return Show(parsed, PutNamespace(api, space, true));
}

absl::StatusOr<Outcome> RunRead(Api& api, const flags::Parsed& parsed) {
  return Show(parsed, Get(api, parsed));
}

absl::StatusOr<Outcome> RunUpdate(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(json::object space, Get(api, parsed));
  // The server keeps what is missing, including a suspension that has just been made.
  space.erase("Suspended");
  KONSUL_ASSIGN_OR_RETURN(space, ApplyNamespaceFlags(parsed, std::move(space)));
  return Show(parsed, PutNamespace(api, space, false));
}

template <bool kSuspended>
absl::StatusOr<Outcome> RunSuspend(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(json::object space, Get(api, parsed));
  space.erase("Quota");
  space["Suspended"] = kSuspended;
  KONSUL_ASSIGN_OR_RETURN(space, PutNamespace(api, space, false));
  if (WantsJson(parsed)) return Show(parsed, space);
  return Outcome::Ok(absl::StrCat(kSuspended ? "Suspended" : "Resumed", " namespace \"",
                                  Text(space, "Name"), "\"\n"));
}

// HCL writes policy_defaults for PolicyDefaults, and one block for a list of one.
json::value FromHcl(const json::value& value) {
  json::array list;
  if (value.is_array()) {
    for (const json::value& each : value.get_array()) list.push_back(FromHcl(each));
    return list;
  }
  if (!value.is_object()) return value;
  json::object object;
  for (const auto& member : value.get_object()) {
    std::string key = absl::AsciiStrToLower(std::string(member.key()));
    std::erase(key, '_');
    json::value& inner = object[key] = key == "meta" ? member.value() : FromHcl(member.value());
    if (key.ends_with("defaults") && inner.is_object()) inner = json::array(1, inner);
  }
  return object;
}

absl::StatusOr<Outcome> RunWrite(Api& api, const flags::Parsed& parsed) {
  const std::string& file = parsed.positional[0];
  KONSUL_ASSIGN_OR_RETURN(const std::string text, ReadFile(file));
  const bool is_json = absl::StartsWith(absl::StripAsciiWhitespace(text), "{");
  const absl::StatusOr<json::object> read = is_json ? ParseObject(text) : hcl::Parse(text);
  if (!read.ok()) {
    return absl::UnknownError(absl::StrCat(
        "Error! ", file, ": ", (is_json ? ParseJsonFile(text).status() : read.status()).message()));
  }
  json::object space = FromHcl(*read).get_object();
  KONSUL_ASSIGN_OR_RETURN(const std::string name,
                          NamespaceName({.positional = {Text(space, "name")}}));
  space.erase("name");
  space["Name"] = name;
  KONSUL_ASSIGN_OR_RETURN(const http::Response found, api.Call("GET", NamespacePath(name)));
  return Show(parsed, PutNamespace(api, space, found.status == 404));
}

absl::StatusOr<Outcome> RunDelete(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const json::object space, Get(api, parsed));
  const std::string name = Text(space, "Name");
  KONSUL_RETURN_IF_ERROR(CallAcl(api, {.method = "DELETE", .path = NamespacePath(name)}).status());
  return Outcome::Ok(WantsJson(parsed) ? "true\n"
                                       : absl::StrCat("Deleted namespace \"", name, "\"\n"));
}

absl::StatusOr<Outcome> RunList(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(auto query, WithMode(parsed, {}));
  KONSUL_ASSIGN_OR_RETURN(const std::string body,
                          CallAcl(api, {.path = "/v1/namespaces", .query = std::move(query)}));
  KONSUL_ASSIGN_OR_RETURN(const auto spaces, ParseObjects(body));
  if (WantsJson(parsed)) return Outcome::Ok(PrettyJson(json::array(spaces.begin(), spaces.end())));
  std::string out;
  for (const json::object& each : spaces)
    absl::StrAppend(&out, out.empty() ? "" : "\n", Summary(each, parsed.GetBool("show-meta")));
  return Outcome::Ok(out);
}

absl::StatusOr<Outcome> RunUsage(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const json::object usage, Get(api, parsed, "/usage"));
  if (WantsJson(parsed)) return Outcome::Ok(PrettyJson(usage));
  std::vector<std::vector<std::string>> rows = {{"Resource", "Used", "Quota"}};
  for (const QuotaFlag& each : kQuotas) {
    const uint64_t limit = Number(JsonView(usage, "Quota").Object(), each.key);
    rows.push_back({each.key,
                    usage.contains(each.key) ? absl::StrCat(Number(usage, each.key)) : "-",
                    limit == 0 ? "none" : absl::StrCat(limit)});
  }
  return Outcome::Ok(Table(rows));
}

}  // namespace

std::string NamespacePath(const std::string& name) { return "/v1/namespace/" + name; }

absl::StatusOr<std::string> NamespaceName(const flags::Parsed& parsed) {
  if (parsed.Has("name") && !parsed.positional.empty())
    return absl::InvalidArgumentError("give either NAME or -name");
  const std::string name = parsed.positional.empty() ? parsed.Get("name") : parsed.positional[0];
  const auto allowed = [](unsigned char c) { return absl::ascii_isalnum(c) || c == '-'; };
  if (!name.empty() && absl::c_all_of(name, allowed)) return absl::AsciiStrToLower(name);
  return absl::InvalidArgumentError("the namespace needs a name of letters, digits and hyphens");
}

std::vector<flags::Flag> NamespaceFlags(std::vector<flags::Flag> own) {
  own.push_back({"description", Kind::kString, "TEXT", "Free-form description."});
  own.push_back({"meta", Kind::kList, "KEY=VALUE", "Metadata. May be repeated."});
  for (const DefaultsFlag& kind : kDefaults) {
    const std::string help = absl::StrCat("A ", kind.noun,
                                          " of the default namespace that every token of this "
                                          "namespace gets. May be repeated.");
    own.push_back({absl::StrCat("default-", kind.noun, "-id"), Kind::kList, "ID", help});
    own.push_back({absl::StrCat("default-", kind.noun, "-name"), Kind::kList, "NAME", help});
  }
  for (const QuotaFlag& each : kQuotas)
    own.push_back(
        {each.flag, Kind::kString, "N", absl::StrCat(each.help, " 0 removes the quota.")});
  return own;
}

absl::StatusOr<json::object> ApplyNamespaceFlags(const flags::Parsed& parsed, json::object space) {
  if (parsed.Has("description")) space["Description"] = parsed.Get("description");
  json::object meta = JsonView(space, "Meta").Object(), acls = JsonView(space, "ACLs").Object();
  json::object quota = JsonView(space, "Quota").Object();
  if (parsed.Has("meta") && !parsed.GetBool("merge-meta")) meta.clear();
  for (const std::string& pair : ValuesOf(parsed, "meta")) {
    const size_t sign = pair.find('=');
    if (sign == std::string::npos) return absl::InvalidArgumentError("-meta must be KEY=VALUE");
    meta[pair.substr(0, sign)] = pair.substr(sign + 1);
  }
  for (const DefaultsFlag& kind : kDefaults) {
    json::array links;
    for (const char* member : {"ID", "Name"}) {
      const std::string flag =
          absl::StrCat("default-", kind.noun, "-", absl::AsciiStrToLower(member));
      for (const std::string& value : ValuesOf(parsed, flag))
        links.emplace_back(json::object{{member, value}});
    }
    if (links.empty()) continue;
    if (parsed.GetBool("merge-acls")) {
      const std::vector<json::object> kept = Objects(acls, kind.key);
      links.insert(links.begin(), kept.begin(), kept.end());
    }
    acls[kind.key] = std::move(links);
  }
  for (const QuotaFlag& each : kQuotas) {
    if (!parsed.Has(each.flag)) continue;
    KONSUL_ASSIGN_OR_RETURN(const std::string text, NumberOf(parsed, each.flag));
    quota[each.key] = flags::ParseNumber(text, 0, UINT64_MAX).value_or(0);
  }
  space["Meta"] = std::move(meta);
  space["ACLs"] = std::move(acls);
  space["Quota"] = std::move(quota);
  return space;
}

absl::StatusOr<json::object> PutNamespace(Api& api, const json::object& space, bool create) {
  return CallAclObject(api, {.method = "PUT",
                             .path = create ? "/v1/namespace" : NamespacePath(Text(space, "Name")),
                             .body = json::serialize(space)});
}

std::vector<Command> NamespaceCommands() {
  const flags::Flag name = {"name", Kind::kString, "NAME",
                            "The namespace, instead of the argument."};
  const flags::Flag meta = {"show-meta", Kind::kBool, "", "Also print the Raft indexes."};
  return {
      NamespaceOnboard(),
      {"namespace create", "[NAME]", "Create a namespace.", NamespaceFlags({name, meta}), 0, 1,
       RunCreate},
      {"namespace read", "NAME", "Print a namespace.", WithReadFlags({meta}), 1, 1, RunRead},
      {"namespace update", "[NAME]",
       "Change a namespace's description, metadata, ACL defaults or quotas.\n\n"
       "Settings without a flag stay as they are.",
       NamespaceFlags(
           {name,
            meta,
            {"merge-acls", Kind::kBool, "", "Add to the ACL defaults instead of replacing them."},
            {"merge-meta", Kind::kBool, "", "Add to the metadata instead of replacing it."}}),
       0, 1, RunUpdate},
      {"namespace write",
       "FILE|-",
       "Create or replace a namespace from a JSON or HCL definition.\n\n"
       "Quotas and the suspension stay as they are unless the definition has them.",
       {meta},
       1,
       1,
       RunWrite},
      {"namespace delete",
       "NAME",
       "Delete a namespace with all its keys, services and ACL objects.",
       {},
       1,
       1,
       RunDelete},
      {"namespace list", "", "List the namespaces in which the token has permissions.",
       WithReadFlags({meta}), 0, 0, RunList},
      {"namespace suspend",
       "NAME",
       "Refuse the requests in a namespace until it is resumed.",
       {},
       1,
       1,
       RunSuspend<true>},
      {"namespace resume",
       "NAME",
       "End the suspension of a namespace.",
       {},
       1,
       1,
       RunSuspend<false>},
      {"namespace usage", "NAME", "Print what a namespace stores, and its quotas.",
       WithReadFlags({}), 1, 1, RunUsage}};
}

}  // namespace konsul::ctl
