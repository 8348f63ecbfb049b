// The five kinds of ACL objects and their endpoints under /v1/acl. Functions that take an Api
// suspend, keep no reference to it, and return errors that are ready to print.
#ifndef KONSUL_CMD_KONSULCTL_ACL_API_H_
#define KONSUL_CMD_KONSULCTL_ACL_API_H_

#include <boost/json.hpp>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cmd/konsulctl/api.h"

namespace konsul::ctl {

struct AclKind {
  const char* word;    // in commands and paths
  const char* plural;  // in the path of the list
  const char* noun;    // in sentences
  const char* id_key;  // the member that identifies an object in its path

  std::string Path() const { return std::string("/v1/acl/") + word; }
  std::string Path(const std::string& id) const { return Path() + "/" + id; }
  std::string ListPath() const { return std::string("/v1/acl/") + plural; }
};

// Kinds are compared by address.
inline constexpr AclKind kToken = {"token", "tokens", "token", "AccessorID"};
inline constexpr AclKind kPolicy = {"policy", "policies", "policy", "ID"};
inline constexpr AclKind kRole = {"role", "roles", "role", "ID"};
inline constexpr AclKind kAuthMethod = {"auth-method", "auth-methods", "auth method", "Name"};
inline constexpr AclKind kBindingRule = {"binding-rule", "binding-rules", "binding rule", "ID"};

inline constexpr char kAnonymousAccessor[] = "00000000-0000-0000-0000-000000000002";

// The body of a response with status 200; any other status is an error.
absl::StatusOr<std::string> CallAcl(Api& api, Api::Question request);
// The same for a response that is a JSON object.
absl::StatusOr<boost::json::object> CallAclObject(Api& api, Api::Question request);
// The objects of a JSON array.
absl::StatusOr<std::vector<boost::json::object>> ParseObjects(absl::string_view text);

// Deletes the object at `path`. False if there was none, which the API does not report.
absl::StatusOr<bool> DeleteAclObject(Api& api, const std::string& path);

// The full ID for a unique prefix, "anonymous" (a token) or "global-management" (a policy). A full
// ID is returned without a request. Errors omit `prefix`, which could be a misplaced secret.
absl::StatusOr<std::string> ResolveAclId(Api& api, const AclKind& kind, const std::string& prefix);
// The ID of the policy or role with this name.
absl::StatusOr<std::string> ResolveAclName(Api& api, const AclKind& kind, const std::string& name);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_ACL_API_H_
