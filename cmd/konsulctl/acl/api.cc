#include "cmd/konsulctl/acl/api.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/json.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

constexpr size_t kIdBytes = 36;

absl::StatusOr<std::vector<boost::json::object>> List(Api& api, const AclKind& kind) {
  KONSUL_ASSIGN_OR_RETURN(const std::string body, CallAcl(api, {.path = kind.ListPath()}));
  return ParseObjects(body);
}

}  // namespace

absl::StatusOr<std::string> CallAcl(Api& api, Api::Question request) {
  KONSUL_ASSIGN_OR_RETURN(http::Response response, api.Send(std::move(request)));
  if (response.status == 200) return std::move(response.body);
  if (response.status == 404 && response.body.empty()) response.body = "not found";
  return UnexpectedReply(response);
}

absl::StatusOr<boost::json::object> CallAclObject(Api& api, Api::Question request) {
  KONSUL_ASSIGN_OR_RETURN(const std::string body, CallAcl(api, std::move(request)));
  return ParseObject(body);
}

absl::StatusOr<std::vector<boost::json::object>> ParseObjects(absl::string_view text) {
  KONSUL_ASSIGN_OR_RETURN(boost::json::array array, ParseArray(text));
  std::vector<boost::json::object> objects;
  for (boost::json::value& each : array) {
    if (!each.is_object()) return NotUnderstood();
    objects.push_back(std::move(each.get_object()));
  }
  return objects;
}

absl::StatusOr<bool> DeleteAclObject(Api& api, const std::string& path) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response before, api.Send({.path = path}));
  KONSUL_RETURN_IF_ERROR(CallAcl(api, {.method = "DELETE", .path = path}).status());
  // A missing token is reported with 403. A real denial has failed the deletion too.
  return before.status != 404 && before.status != 403;
}

absl::StatusOr<std::string> ResolveAclId(Api& api, const AclKind& kind, const std::string& prefix) {
  // An unset shell variable must not select the only object there is.
  if (prefix.empty()) {
    return absl::InvalidArgumentError(absl::StrCat("the ", kind.noun, " ID is empty"));
  }
  if (&kind == &kToken && prefix == "anonymous") return kAnonymousAccessor;
  if (&kind == &kPolicy && prefix == "global-management") {
    return "00000000-0000-0000-0000-000000000001";
  }
  if (prefix.size() == kIdBytes) return prefix;
  KONSUL_ASSIGN_OR_RETURN(auto matches, List(api, kind));
  std::erase_if(matches,
                [&](const auto& each) { return !Text(each, kind.id_key).starts_with(prefix); });
  if (matches.size() == 1) return Text(matches[0], kind.id_key);
  return absl::Status(
      matches.empty() ? absl::StatusCode::kNotFound : absl::StatusCode::kFailedPrecondition,
      absl::StrCat("Error! ", matches.empty() ? "No " : "More than one ", kind.noun,
                   " ID starts with that prefix"));
}

absl::StatusOr<std::string> ResolveAclName(Api& api, const AclKind& kind, const std::string& name) {
  KONSUL_ASSIGN_OR_RETURN(const auto all, List(api, kind));
  for (const boost::json::object& each : all) {
    if (Text(each, "Name") == name) return Text(each, kind.id_key);
  }
  return absl::NotFoundError(absl::StrCat("Error! No such ", kind.noun, " with name ", name));
}

}  // namespace konsul::ctl
