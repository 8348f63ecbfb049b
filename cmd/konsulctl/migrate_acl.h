// Copies ACL objects between clusters for `konsulctl migrate`. The functions suspend and keep no
// references. Errors are ready to print and contain no secrets.
#ifndef KONSUL_CMD_KONSULCTL_MIGRATE_ACL_H_
#define KONSUL_CMD_KONSULCTL_MIGRATE_ACL_H_

#include <map>
#include <string>

#include "absl/status/statusor.h"
#include "cmd/konsulctl/acl/api.h"
#include "cmd/konsulctl/api.h"

namespace konsul::ctl {

// Whether the token has only the policy global-management. Any other could deny something.
bool IsManagement(const boost::json::object& token);

// Needs no privileges.
absl::StatusOr<bool> AclsEnabled(Api& api);

// Imports the source's ACL objects with their IDs and secrets, and returns lines for the report.
// Objects that cannot be copied are added to `refused`, with the reason.
absl::StatusOr<std::string> CopyAcls(Api& source, Api& destination,
                                     std::map<std::string, std::string>& refused);

// The same for one object of the source's list. Returns whether it was imported, and
// PermissionDenied if the others would fail too.
absl::StatusOr<bool> CopyAclObject(Api& source, Api& destination, const AclKind& kind,
                                   const boost::json::object& listed,
                                   std::map<std::string, std::string>& refused);

// For the way back: adds the tokens and logins that only `consul` has to `refused`.
absl::Status FindRevokedAcls(Api& source, Api& consul, std::map<std::string, std::string>& refused);

// What Consul returns in place of a secret to a caller without acl:write.
inline constexpr char kHiddenSecret[] = "<hidden>";

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_MIGRATE_ACL_H_
