// `konsulctl namespace onboard`: all that a new team needs. Each step first reads what is there,
// so the command can be repeated after a failure or with other flags.
#include <boost/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/acl/api.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/migrate_acl.h"
#include "cmd/konsulctl/namespace.h"
#include "cmd/konsulctl/pretty_json.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

namespace json = boost::json;
using flags::Kind;

constexpr const char* kAdminPolicy = "namespace-management";
constexpr const char* kAdminRole = "admin";
constexpr const char* kTokenDescription = "Administrator token from onboarding";

class Onboarding {
 public:
  Onboarding(Api& api, const flags::Parsed& parsed, std::string name)
      : api_(api), parsed_(parsed), name_(std::move(name)) {}

  absl::Status Run() {
    KONSUL_ASSIGN_OR_RETURN(const bool acls, AclsEnabled(api_));
    if (!acls && (parsed_.Has("admin-group") || parsed_.GetBool("admin-token"))) {
      return absl::FailedPreconditionError(
          "Error! -admin-group and -admin-token need ACLs, which are disabled");
    }
    KONSUL_RETURN_IF_ERROR(EnsureNamespace());
    if (!acls) {
      Did("Skipped", "the administrator role: ACLs are disabled, so anyone can use the namespace");
      return absl::OkStatus();
    }
    KONSUL_ASSIGN_OR_RETURN(const std::string role, EnsureRole());
    for (const std::string& group : ValuesOf(parsed_, "admin-group"))
      KONSUL_RETURN_IF_ERROR(EnsureAssignment(role, group));
    return parsed_.GetBool("admin-token") ? EnsureToken(role) : absl::OkStatus();
  }

  std::string Report() const {
    if (WantsJson(parsed_)) {
      json::object report = {{"Namespace", name_}, {"Steps", steps_}};
      if (!token_.empty()) report["Token"] = token_;
      return PrettyJson(report);
    }
    std::string out;
    for (const json::value& step : steps_) {
      absl::StrAppend(&out, Text(step.get_object(), "Action"), " ",
                      Text(step.get_object(), "Object"), "\n");
    }
    if (token_.empty()) return out;
    return absl::StrCat(out, "AccessorID: ", Text(token_, "AccessorID"),
                        "\nSecretID:   ", Text(token_, "SecretID"), "\n");
  }

 private:
  void Did(const char* action, const std::string& object) {
    steps_.emplace_back(json::object{{"Action", action}, {"Object", object}});
  }

  absl::StatusOr<json::object> Put(std::string path, const json::object& body) {
    return CallAclObject(api_, {"PUT", std::move(path), {{"ns", name_}}, json::serialize(body)});
  }

  // The list's objects that have the role.
  absl::StatusOr<std::vector<json::object>> WithRole(const char* path, const std::string& role) {
    KONSUL_ASSIGN_OR_RETURN(const std::string body,
                            CallAcl(api_, {"GET", path, {{"ns", name_}, {"role", role}}}));
    return ParseObjects(body);
  }

  // Empty if it is missing.
  absl::StatusOr<json::object> Find(const std::string& path) {
    KONSUL_ASSIGN_OR_RETURN(const http::Response found, api_.Call("GET", path, {{"ns", name_}}));
    return found.status == 404 ? json::object() : ParseObject(found.body);
  }

  absl::Status EnsureNamespace() {
    KONSUL_ASSIGN_OR_RETURN(json::object before, Find(NamespacePath(name_)));
    const bool create = before.empty();
    before["Name"] = name_;
    before.erase("Suspended");
    KONSUL_ASSIGN_OR_RETURN(json::object space, ApplyNamespaceFlags(parsed_, before));
    KONSUL_ASSIGN_OR_RETURN(space, PutNamespace(api_, space, create));
    const bool same = Number(space, "ModifyIndex") == Number(before, "ModifyIndex");
    std::string quotas;
    if (const json::object* limits = space["Quota"].if_object()) {
      for (const auto& each : *limits) {
        if (each.value() == 0) continue;
        absl::StrAppend(&quotas, quotas.empty() ? "" : ", ", std::string(each.key()), "=",
                        json::serialize(each.value()));
      }
    }
    const char* kept = same ? "Kept" : "Updated";
    Did(create ? "Created" : kept, absl::StrCat("namespace \"", name_, "\" with ",
                                                quotas.empty() ? "no quotas" : "quotas ", quotas));
    return absl::OkStatus();
  }

  // Returns its ID. Keeps whatever else the team has added to it.
  absl::StatusOr<std::string> EnsureRole() {
    const std::string what =
        absl::StrCat("role \"", kAdminRole, "\" with policy \"", kAdminPolicy, "\"");
    KONSUL_ASSIGN_OR_RETURN(json::object role,
                            Find(absl::StrCat("/v1/acl/role/name/", kAdminRole)));
    const std::string id = Text(role, "ID");
    const std::vector<json::object> links = Objects(role, "Policies");
    if (absl::c_any_of(links,
                       [](const auto& link) { return Text(link, "Name") == kAdminPolicy; })) {
      Did("Kept", what);
      return id;
    }
    if (id.empty()) role = {{"Name", kAdminRole}, {"Description", "Administers this namespace"}};
    json::array policies(links.begin(), links.end());
    policies.emplace_back(json::object{{"Name", kAdminPolicy}});
    role["Policies"] = std::move(policies);
    KONSUL_ASSIGN_OR_RETURN(role, Put(id.empty() ? kRole.Path() : kRole.Path(id), role));
    Did(id.empty() ? "Created" : "Updated", what);
    return Text(role, "ID");
  }

  absl::Status EnsureAssignment(const std::string& role, const std::string& group) {
    const std::string method = parsed_.Get("auth-method");
    KONSUL_ASSIGN_OR_RETURN(const auto all, WithRole("/v1/acl/assignments", role));
    const bool exists = absl::c_any_of(all, [&](const json::object& each) {
      return Text(each, "Group") == group &&
             absl::EqualsIgnoreCase(Text(each, "AuthMethod"), method);
    });
    if (!exists) {
      const json::object body = {
          {"Role", json::object{{"ID", role}}}, {"AuthMethod", method}, {"Group", group}};
      KONSUL_RETURN_IF_ERROR(Put("/v1/acl/assignment", body).status());
    }
    Did(exists ? "Kept" : "Created",
        absl::StrCat("assignment of role \"", kAdminRole, "\" to group ", JsonString(group),
                     " of auth method ", JsonString(method)));
    return absl::OkStatus();
  }

  absl::Status EnsureToken(const std::string& role) {
    KONSUL_ASSIGN_OR_RETURN(const auto all, WithRole("/v1/acl/tokens", role));
    const auto found = absl::c_find_if(
        all, [](const auto& each) { return Text(each, "Description") == kTokenDescription; });
    if (found != all.end()) {
      token_ = *found;
    } else {
      json::object body = {{"Description", kTokenDescription},
                           {"Roles", json::array(1, json::object{{"ID", role}})}};
      if (parsed_.Has("expires-ttl")) body["ExpirationTTL"] = parsed_.Get("expires-ttl");
      KONSUL_ASSIGN_OR_RETURN(token_, Put(kToken.Path(), body));
    }
    Did(found != all.end() ? "Kept" : "Created", "administrator token");
    return absl::OkStatus();
  }

  Api& api_;
  const flags::Parsed& parsed_;
  const std::string name_;
  json::array steps_;
  json::object token_;
};

absl::StatusOr<Outcome> RunOnboard(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::string name, NamespaceName(parsed));
  if (name == "default") return absl::InvalidArgumentError("choose a name other than \"default\"");
  if (parsed.Has("admin-group") != parsed.Has("auth-method"))
    return absl::InvalidArgumentError("-admin-group and -auth-method need each other");
  if (parsed.Has("expires-ttl") &&
      !(parsed.GetBool("admin-token") && flags::ParseDuration(parsed.Get("expires-ttl")))) {
    return absl::InvalidArgumentError("-expires-ttl needs -admin-token and a duration such as 24h");
  }
  KONSUL_RETURN_IF_ERROR(ApplyNamespaceFlags(parsed, {}).status());
  Api::Options options = api.options();
  options.name_space.clear();  // it may name the namespace that does not exist yet
  Api unscoped(api.env(), api.server(), std::move(options));
  Onboarding onboarding(unscoped, parsed, name);
  const absl::Status status = onboarding.Run();
  Outcome outcome = Outcome::Ok(onboarding.Report());
  if (!status.ok())
    outcome.error = absl::StrCat(status.message(), "\nIt is safe to run the command again.");
  return outcome;
}

}  // namespace

Command NamespaceOnboard() {
  return {
      "namespace onboard",
      "NAME",
      "Set up a team: its namespace, quotas, administrator role and group mapping.\n\n"
      "The role \"admin\" has the built-in policy \"namespace-management\". Running the\n"
      "command again changes only what differs from the flags. Needs operator:write and\n"
      "acl:write.",
      NamespaceFlags(
          {{"admin-group", Kind::kList, "GROUP",
            "Give the role to this group of -auth-method. May be repeated."},
           {"auth-method", Kind::kString, "NAME", "Auth method that reports the groups."},
           {"admin-token", Kind::kBool, "", "Print a token with the role; create it if needed."},
           {"expires-ttl", Kind::kString, "DURATION",
            "Lifetime of a new token. Default: unlimited."}}),
      1,
      1,
      RunOnboard};
}

}  // namespace konsul::ctl
