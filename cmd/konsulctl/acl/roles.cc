// `acl assignment`, `acl user`, `acl group`, `acl sync` and `acl effective`.
#include <boost/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "cmd/konsulctl/acl/api.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/durations.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/object_commands.h"
#include "cmd/konsulctl/pretty_json.h"
#include "cmd/konsulctl/table.h"
#include "core/base/escape.h"
#include "core/base/status.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace {

namespace json = boost::json;
using flags::Kind;
using Flags = std::vector<flags::Flag>;
using Cells = std::vector<std::string>;
using Query = std::vector<http::QueryParameter>;
using record::JsonView;

constexpr AclKind kAssignment = {"assignment", "assignments", "assignment", "ID"};
constexpr AclKind kUser = {"user", "users", "user", "ID"};

// Without fractions of a second.
std::string TimeOf(const json::object& object, const char* key) {
  const std::string time = Text(object, key);
  return time.empty() ? "never" : time.substr(0, 19) + "Z";
}

struct View {
  const char* header;  // separated by commas
  const char* plural;
  Cells (*cells)(const json::object&);

  std::string Format(const std::vector<json::object>& objects) const {
    std::vector<Cells> rows = {absl::StrSplit(header, ',')};
    for (const json::object& each : objects) {
      // Identity providers choose the names.
      for (std::string& cell : rows.emplace_back(cells(each))) cell = EscapeControls(cell);
    }
    return ListTable(rows, plural);
  }
};

constexpr View kAssignments = {
    "ID,Role,Subject,Auth Method,Expires,Created By,Description", "role assignments",
    [](const json::object& each) {
      const std::string subject = each.contains("User")    ? "user " + Text(each, "User")
                                  : each.contains("Group") ? "group " + Text(each, "Group")
                                                           : "token " + Text(each, "AccessorID");
      return Cells{
          Text(each, "ID"),         JsonView(each, "Role")["Name"].Text(), subject,
          Text(each, "AuthMethod"), TimeOf(each, "ExpirationTime"),        Text(each, "CreatedBy"),
          Text(each, "Description")};
    }};
constexpr View kUsers = {"ID,Auth Method,Name,Last Login,Groups", "users",
                         [](const json::object& each) {
                           return Cells{Text(each, "ID"), Text(each, "AuthMethod"),
                                        Text(each, "Name"), TimeOf(each, "LastLogin"),
                                        absl::StrJoin(JsonView(each, "Groups").Texts(), ", ")};
                         }};
constexpr View kGroups = {"Auth Method,Name,Users", "groups", [](const json::object& each) {
                            return Cells{Text(each, "AuthMethod"), Text(each, "Name"),
                                         absl::StrCat(Number(each, "Users"))};
                          }};
constexpr View kSyncs = {"Auth Method,Interval,Last Success,Users,Changed,Removed,Failed,Error",
                         "auth methods with user sync", [](const json::object& each) {
                           Cells cells = {Text(each, "AuthMethod"),
                                          ShowDuration(Text(each, "Interval")),
                                          TimeOf(each, "LastSuccess")};
                           for (const char* key : {"Users", "Changed", "Removed", "Failed"})
                             cells.push_back(absl::StrCat(Number(each, key)));
                           cells.push_back(Text(each, "Error"));
                           return cells;
                         }};
constexpr View kRoles = {"Role,Namespace,Expires,Path", "roles", [](const json::object& each) {
                           const std::string name_space = Text(each, "Namespace");
                           return Cells{Text(each, "Name"),
                                        name_space.empty() ? "default" : name_space,
                                        TimeOf(each, "ExpirationTime"),
                                        absl::StrJoin(JsonView(each, "Path").Texts(), " -> ")};
                         }};

// The query parameters for the flags that are set.
absl::StatusOr<Query> QueryOf(Api& api, const flags::Parsed& parsed) {
  Query query;
  for (const auto& [flag, parameter] : {std::pair("method", "authmethod"),
                                        {"user", "user"},
                                        {"group", "group"},
                                        {"role", "role"},
                                        {"expires-within", "expires-within"}}) {
    for (const std::string& value : ValuesOf(parsed, flag)) query.push_back({parameter, value});
  }
  if (parsed.Has("accessor-id")) {
    KONSUL_ASSIGN_OR_RETURN(const std::string id,
                            ResolveAclId(api, kToken, parsed.Get("accessor-id")));
    query.push_back({"accessor", id});
  }
  return WithMode(parsed, std::move(query));
}

absl::StatusOr<Outcome> List(Api& api, const flags::Parsed& parsed, const std::string& path,
                             const View& view) {
  KONSUL_ASSIGN_OR_RETURN(Query query, QueryOf(api, parsed));
  KONSUL_ASSIGN_OR_RETURN(const std::string body,
                          CallAcl(api, {.path = path, .query = std::move(query)}));
  KONSUL_ASSIGN_OR_RETURN(const std::vector<json::object> objects, ParseObjects(body));
  return Outcome::Ok(WantsJson(parsed) ? PrettyJson(json::array(objects.begin(), objects.end()))
                                       : view.Format(objects));
}

// Fails if the response has an "Error".
absl::StatusOr<Outcome> Show(Api& api, const flags::Parsed& parsed, Api::Question request,
                             const View& view) {
  KONSUL_ASSIGN_OR_RETURN(const json::object object, CallAclObject(api, std::move(request)));
  return Outcome{WantsJson(parsed) ? PrettyJson(object) : view.Format({object}),
                 Text(object, "Error")};
}

absl::StatusOr<std::string> PathOf(Api& api, const flags::Parsed& parsed, const AclKind& kind) {
  if (!parsed.Has("id")) return absl::InvalidArgumentError("-id is required");
  KONSUL_ASSIGN_OR_RETURN(const std::string id, ResolveAclId(api, kind, parsed.Get("id")));
  return kind.Path(id);
}

absl::StatusOr<Outcome> Read(Api& api, const flags::Parsed& parsed, const AclKind& kind,
                             const View& view) {
  KONSUL_ASSIGN_OR_RETURN(const std::string path, PathOf(api, parsed, kind));
  KONSUL_ASSIGN_OR_RETURN(Query query, WithMode(parsed, {}));
  return Show(api, parsed, {.path = path, .query = std::move(query)}, view);
}

absl::StatusOr<Outcome> Delete(Api& api, const flags::Parsed& parsed, const AclKind& kind) {
  KONSUL_ASSIGN_OR_RETURN(const std::string path, PathOf(api, parsed, kind));
  KONSUL_ASSIGN_OR_RETURN(const bool existed, DeleteAclObject(api, path));
  if (!existed) return NothingToDelete(parsed, absl::StrCat("No ", kind.noun, " has this ID."));
  return Outcome::Ok(
      absl::StrCat("Deleted ", kind.noun, " ", path.substr(path.rfind('/') + 1), "\n"));
}

absl::StatusOr<Outcome> PutAssignment(Api& api, const flags::Parsed& parsed, std::string path,
                                      json::object body) {
  for (const auto& [flag, key] : {std::pair("method", "AuthMethod"),
                                  {"user", "User"},
                                  {"group", "Group"},
                                  {"description", "Description"},
                                  {"expires-ttl", "ExpirationTTL"},
                                  {"expires-at", "ExpirationTime"}}) {
    if (!parsed.Has(flag)) continue;
    // An unset shell variable must not make the assignment permanent.
    if (parsed.Get(flag).empty() && flag != std::string("description"))
      return absl::InvalidArgumentError(absl::StrCat("-", flag, " is empty"));
    body[key] = parsed.Get(flag);
  }
  return Show(api, parsed,
              {.method = "PUT", .path = std::move(path), .body = json::serialize(body)},
              kAssignments);
}

absl::StatusOr<Outcome> Create(Api& api, const flags::Parsed& parsed) {
  if (parsed.Has("role-name") == parsed.Has("role-id"))
    return absl::InvalidArgumentError("either -role-name or -role-id is required");
  json::object role = {{"Name", parsed.Get("role-name")}};
  if (parsed.Has("role-id")) {
    KONSUL_ASSIGN_OR_RETURN(role["ID"], ResolveAclId(api, kRole, parsed.Get("role-id")));
  }
  json::object body = {{"Role", role}};
  if (parsed.Has("accessor-id")) {
    KONSUL_ASSIGN_OR_RETURN(body["AccessorID"],
                            ResolveAclId(api, kToken, parsed.Get("accessor-id")));
  }
  return PutAssignment(api, parsed, kAssignment.Path(), std::move(body));
}

absl::StatusOr<Outcome> Extend(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::string path, PathOf(api, parsed, kAssignment));
  return PutAssignment(api, parsed, path + "/extend", {});
}

absl::StatusOr<Outcome> SyncNow(Api& api, const flags::Parsed& parsed) {
  if (parsed.Get("method").empty()) return absl::InvalidArgumentError("-method is required");
  return Show(api, parsed, {.method = "PUT", .path = "/v1/acl/sync/" + parsed.Get("method")},
              kSyncs);
}

absl::StatusOr<Outcome> Effective(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(Query query, QueryOf(api, parsed));
  KONSUL_ASSIGN_OR_RETURN(const json::object all, CallAclObject(api, {.path = "/v1/acl/effective",
                                                                      .query = std::move(query)}));
  if (WantsJson(parsed)) return Outcome::Ok(PrettyJson(all));
  const std::string groups = EscapeControls(absl::StrJoin(JsonView(all, "Groups").Texts(), ", "));
  std::string out = groups.empty() ? "" : absl::StrCat("Groups: ", groups, "\n\n");
  out += kRoles.Format(Objects(all, "Roles"));
  for (const json::object& policy : Objects(all, "Policies")) {
    absl::StrAppend(&out, "\n", Text(policy, "Source"), "\n");
    const Cells lines = absl::StrSplit(Text(policy, "Rules"), '\n', absl::SkipWhitespace());
    for (const std::string& line : lines) absl::StrAppend(&out, "   ", line, "\n");
  }
  return Outcome::Ok(out);
}

}  // namespace

std::vector<Command> AclRoleCommands() {
  using Parsed = const flags::Parsed&;
  const flags::Flag id = {"id", Kind::kString, "ID", "ID or unique prefix. Required."};
  const flags::Flag method = {"method", Kind::kString, "NAME", "Auth method."};
  const flags::Flag user = {"user", Kind::kString, "NAME", "User of the auth method."};
  const flags::Flag group = {"group", Kind::kString, "NAME", "Group of the auth method."};
  const flags::Flag token = {"accessor-id", Kind::kString, "ID", "Token by accessor ID or prefix."};
  const flags::Flag role = {"role", Kind::kString, "NAME|ID", "Role by name or ID."};
  const flags::Flag ttl = {"expires-ttl", Kind::kString, "DURATION", "Expire this long from now."};
  const flags::Flag at = {"expires-at", Kind::kString, "TIME", "Expire at this RFC 3339 time."};
  std::vector<Command> all;
  const auto add = [&](const char* words, const char* help, Flags own, ServerCommand* run) {
    all.push_back({absl::StrCat("acl ", words), "", help, std::move(own), 0, 0, run});
  };
  add("assignment write",
      "Assign a role to a user, a group or a token.\n\n"
      "It is permanent unless -expires-ttl or -expires-at is given.\n\n"
      "  konsulctl acl assignment write -role-name=oncall -method=sso -user=ada -expires-ttl=8h",
      {{"role-name", Kind::kString, "NAME", "Role by name."},
       {"role-id", Kind::kString, "ID", "Role by ID or unique prefix."},
       method,
       user,
       group,
       token,
       ttl,
       at,
       {"description", Kind::kString, "TEXT", "Free-form description, such as the reason."}},
      Create);
  add("assignment read", "Show a role assignment.", WithReadFlags({id}),
      [](Api& api, Parsed parsed) { return Read(api, parsed, kAssignment, kAssignments); });
  add("assignment extend", "Postpone the expiration of a role assignment.", {id, ttl, at}, Extend);
  add("assignment delete", "Delete a role assignment.", {id, IfExistsFlag()},
      [](Api& api, Parsed parsed) { return Delete(api, parsed, kAssignment); });
  add("assignment list", "List role assignments.",
      WithReadFlags(
          {role,
           method,
           user,
           group,
           token,
           {"expires-within", Kind::kString, "DURATION", "Only those that expire this soon."}}),
      [](Api& api, Parsed parsed) {
        return List(api, parsed, kAssignment.ListPath(), kAssignments);
      });
  add("user read", "Show a user who has logged in.", WithReadFlags({id}),
      [](Api& api, Parsed parsed) { return Read(api, parsed, kUser, kUsers); });
  add("user delete", "Delete a user and revoke their tokens.", {id, IfExistsFlag()},
      [](Api& api, Parsed parsed) { return Delete(api, parsed, kUser); });
  add("user list", "List the users who have logged in.", WithReadFlags({method, user, group}),
      [](Api& api, Parsed parsed) { return List(api, parsed, kUser.ListPath(), kUsers); });
  add("group list", "List the groups of the users who have logged in.", WithReadFlags({method}),
      [](Api& api, Parsed parsed) { return List(api, parsed, "/v1/acl/groups", kGroups); });
  add("sync now", "Refresh an auth method's users from its identity provider.", {method}, SyncNow);
  add("sync status", "Show the last user sync of each auth method.", WithReadFlags({method}),
      [](Api& api, Parsed parsed) { return List(api, parsed, "/v1/acl/sync", kSyncs); });
  add("effective",
      "Show the roles and policies of a token, role, user or group.\n\n"
      "Without flags, those of the token that this command uses.",
      WithReadFlags({token,
                     role,
                     method,
                     user,
                     {"group", Kind::kList, "NAME", "Group of the auth method. May be repeated."}}),
      Effective);
  return all;
}

}  // namespace konsul::ctl
