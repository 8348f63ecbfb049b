#include "cmd/konsulctl/migrate_acl.h"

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

absl::Status NeedsAclWrite(const char* flag) {
  return absl::PermissionDeniedError(absl::StrCat(flag, " needs acl:write"));
}

std::string Describe(const http::Response& response) {
  return absl::StrCat("status ", response.status, " (", absl::StripAsciiWhitespace(response.body),
                      ")");
}

// Whether the object was imported. PermissionDenied if the others would fail too.
absl::StatusOr<bool> CopyObject(Api& source, Api& destination, const AclKind& kind,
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
  // The member would override -namespace.
  const std::string body = object.erase("Namespace") == 0 ? read.body : serialize(object);
  KONSUL_ASSIGN_OR_RETURN(
      const http::Response written,
      destination.Send(
          {.method = "PUT", .path = absl::StrCat("/v1/acl/import/", kind.word), .body = body}));
  if (written.status == 403) return NeedsAclWrite("-token");
  return written.status == 200 || refuse(Describe(written));
}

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
    KONSUL_ASSIGN_OR_RETURN(const bool done, CopyObject(source, destination, kind, each, refused));
    if (done) ++copied;
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<bool> AclsEnabled(Api& api) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response response, api.Send({.path = kPolicy.ListPath()}));
  // 401 is "ACL support disabled"; 404 comes from a version without ACLs.
  if (response.status == 401 || response.status == 404) return false;
  if (response.status == 200 || response.status == 403) return true;
  return UnexpectedReply(response);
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
