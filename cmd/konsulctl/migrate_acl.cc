#include "cmd/konsulctl/migrate_acl.h"

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cmd/konsulctl/acl/api.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/progress.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

using Refused = std::map<std::string, std::string>;

constexpr char kBuiltinPrefix[] = "00000000-0000-0000-0000-0000000000";  // of IDs

absl::Status NeedsAclWrite(const char* flag) {
  return absl::PermissionDeniedError(absl::StrCat(flag, " needs acl:write"));
}

std::string Describe(const http::Response& response) {
  return absl::StrCat("status ", response.status, " (", absl::StripAsciiWhitespace(response.body),
                      ")");
}

absl::StatusOr<std::vector<boost::json::object>> ListAcl(Api& api, const AclKind& kind) {
  KONSUL_ASSIGN_OR_RETURN(const std::string list, CallAcl(api, {.path = kind.ListPath()}));
  return ParseObjects(list);
}

bool IsSame(const AclKind& kind, const boost::json::object& a, const boost::json::object& b) {
  const auto has_same = [&](const char* key) { return Text(a, key) == Text(b, key); };
  if (has_same(kind.id_key)) return true;
  if (&kind != &kBindingRule) return &kind != &kToken && has_same("Name");
  return std::ranges::all_of(std::array{"AuthMethod", "Selector", "BindType", "BindName"},
                             has_same);
}

// Clusters with the same initial management token give it different accessor IDs.
absl::StatusOr<bool> HasManagementTwin(Api& other, const boost::json::object& token) {
  if (!IsManagement(token)) return false;
  Api::Options options = other.options();
  options.token = Text(token, "SecretID");
  KONSUL_ASSIGN_OR_RETURN(
      const http::Response self,
      Api(other.env(), other.server(), options).Send({.path = kToken.Path("self")}));
  const auto twin = ParseObject(self.body).value_or(boost::json::object());
  return IsManagement(twin) && Text(twin, "AccessorID") != Text(token, "AccessorID");
}

// Consul has no import. It chooses the IDs of policies, roles and binding rules itself, so links
// go by name. Returns the response to the write.
absl::StatusOr<http::Response> WriteToConsul(Api& consul, const AclKind& kind,
                                             boost::json::object object) {
  for (const char* member : {"Hash", "CreateIndex", "ModifyIndex", "CreateTime", "Namespace"})
    object.erase(member);
  for (const char* links : {"Policies", "Roles"}) {
    boost::json::array names;
    for (const auto& link : Objects(object, links))
      names.push_back(boost::json::object{{"Name", Text(link, "Name")}});
    if (object.contains(links)) object[links] = std::move(names);
  }
  KONSUL_ASSIGN_OR_RETURN(const auto present, ListAcl(consul, kind));
  const auto is_same = [&](const boost::json::object& each) { return IsSame(kind, each, object); };
  const auto found = std::ranges::find_if(present, is_same);
  if (found == present.end()) {
    object.erase("ID");
    return consul.Send({.method = "PUT", .path = kind.Path(), .body = serialize(object)});
  }
  const std::string id = Text(*found, kind.id_key);
  object[kind.id_key] = id;
  return consul.Send({.method = "PUT", .path = kind.Path(id), .body = serialize(object)});
}

}  // namespace

absl::StatusOr<bool> CopyAclObject(Api& source, Api& destination, const AclKind& kind,
                                   const boost::json::object& listed, Refused& refused) {
  const std::string id = Text(listed, kind.id_key);
  const auto refuse = [&](absl::string_view reason) {
    const std::string name = Text(listed, "Name");
    refused[absl::StrCat("ACL ", kind.noun, " ", name.empty() ? id : name)] = std::string(reason);
    return false;
  };
  if (Bool(listed, "Legacy"))
    return refuse("upgrade this legacy token in the source cluster first");
  // Lists omit rules, configurations and, in older versions, secrets.
  KONSUL_ASSIGN_OR_RETURN(const http::Response read, source.Send({.path = kind.Path(id)}));
  const bool gone =
      read.status == 404 || (read.status == 403 && absl::StrContains(read.body, "not found"));
  if (gone) return refuse("it was deleted or expired during the copy");
  if (read.status != 200) return refuse(Describe(read));
  KONSUL_ASSIGN_OR_RETURN(boost::json::object object, ParseObject(read.body));
  if (Text(object, "SecretID") == kHiddenSecret) return NeedsAclWrite("-from-token");
  KONSUL_ASSIGN_OR_RETURN(const bool is_there,
                          &kind == &kToken ? HasManagementTwin(destination, object) : false);
  if (is_there) return true;
  // The member would override -namespace.
  const std::string body = object.erase("Namespace") == 0 ? read.body : serialize(object);
  KONSUL_ASSIGN_OR_RETURN(
      http::Response written,
      destination.Send(
          {.method = "PUT", .path = absl::StrCat("/v1/acl/import/", kind.word), .body = body}));
  if (written.status == 404) {
    if (&kind == &kPolicy && id.starts_with(kBuiltinPrefix)) return true;
    KONSUL_ASSIGN_OR_RETURN(written, WriteToConsul(destination, kind, std::move(object)));
  }
  if (written.status == 403) return NeedsAclWrite("-token");
  return written.status == 200 || refuse(Describe(written));
}

namespace {

absl::Status CopyKind(Api& source, Api& destination, const AclKind& kind, size_t& copied,
                      Refused& refused) {
  const absl::StatusOr<std::string> list = CallAcl(source, {.path = kind.ListPath()});
  if (absl::IsPermissionDenied(list.status())) return NeedsAclWrite("-from-token");
  KONSUL_RETURN_IF_ERROR(list.status());
  KONSUL_ASSIGN_OR_RETURN(const auto objects, ParseObjects(*list));
  Progress progress(absl::StrCat("Copying ", kind.plural), objects.size());
  size_t seen = 0;
  for (const boost::json::object& each : objects) {
    progress.Update(++seen);
    KONSUL_ASSIGN_OR_RETURN(const bool done,
                            CopyAclObject(source, destination, kind, each, refused));
    if (done) ++copied;
  }
  return absl::OkStatus();
}

}  // namespace

bool IsManagement(const boost::json::object& token) {
  constexpr char kManagementPolicy[] = "00000000-0000-0000-0000-000000000001";
  const auto policies = Objects(token, "Policies");
  return policies.size() == 1 && Text(policies.front(), "ID") == kManagementPolicy &&
         Objects(token, "Roles").empty();
}

absl::StatusOr<bool> AclsEnabled(Api& api) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response response, api.Send({.path = kPolicy.ListPath()}));
  // 401 is "ACL support disabled"; 404 comes from a version without ACLs.
  if (response.status == 401 || response.status == 404) return false;
  if (response.status == 200 || response.status == 403) return true;
  return UnexpectedReply(response);
}

absl::Status FindRevokedAcls(Api& source, Api& consul, Refused& refused) {
  KONSUL_ASSIGN_OR_RETURN(const bool has_acls, AclsEnabled(source));
  if (!has_acls) return absl::OkStatus();
  for (const AclKind* kind : {&kAuthMethod, &kBindingRule, &kToken}) {
    KONSUL_ASSIGN_OR_RETURN(const auto kept, ListAcl(source, *kind));
    KONSUL_ASSIGN_OR_RETURN(const auto present, ListAcl(consul, *kind));
    for (const boost::json::object& each : present) {
      if (std::ranges::any_of(kept, [&](const auto& one) { return IsSame(*kind, one, each); }))
        continue;
      KONSUL_ASSIGN_OR_RETURN(
          const auto whole, CallAclObject(consul, {.path = kind->Path(Text(each, kind->id_key))}));
      KONSUL_ASSIGN_OR_RETURN(const bool is_kept, HasManagementTwin(source, whole));
      if (is_kept) continue;
      refused[absl::StrCat("the deletion of ACL ", kind->noun, " ", Text(each, kind->id_key))] =
          "only Consul has it, where it is still valid; delete it there";
    }
  }
  return absl::OkStatus();
}

absl::StatusOr<std::string> CopyAcls(Api& source, Api& destination, Refused& refused) {
  KONSUL_ASSIGN_OR_RETURN(const bool in_source, AclsEnabled(source));
  KONSUL_ASSIGN_OR_RETURN(const bool in_destination, AclsEnabled(destination));
  if (!in_source) return in_destination ? "ACLs: disabled in the source; nothing to copy\n" : "";
  if (!in_destination) {
    refused["ACLs"] =
        "they are disabled here, so the copied data is unprotected; enable them and run this again";
    return "";
  }
  std::vector<std::string> counts;
  // Each kind refers only to earlier ones.
  for (const AclKind* kind : {&kPolicy, &kRole, &kAuthMethod, &kBindingRule, &kToken}) {
    size_t copied = 0;
    const absl::Status status = CopyKind(source, destination, *kind, copied, refused);
    if (absl::IsPermissionDenied(status)) {
      refused[absl::StrCat("ACL ", kind->plural)] = std::string(status.message());
    } else {
      KONSUL_RETURN_IF_ERROR(status);
    }
    counts.push_back(absl::StrCat(copied, " ", kind->plural));
  }
  return absl::StrCat("ACLs: ", absl::StrJoin(counts, ", "), " imported\n");
}

}  // namespace konsul::ctl
