// The flags that link tokens and roles to policies, roles, identities and templated policies.
#ifndef KONSUL_CMD_KONSULCTL_ACL_LINKS_H_
#define KONSUL_CMD_KONSULCTL_ACL_LINKS_H_

#include <boost/json.hpp>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cmd/flags/flags.h"
#include "cmd/konsulctl/acl/api.h"

namespace konsul::ctl {

// Empty for kinds other than tokens and roles.
std::vector<flags::Flag> AclLinkFlags(const AclKind& kind, bool update);

// Changes the lists in `body` that the flags name. Plain flags replace a token's list and extend a
// role's; -append-... always extends and -replace-... always replaces. Suspends to resolve ID
// prefixes. InvalidArgument for a malformed flag, or for a new token or role without links.
absl::Status ApplyAclLinks(Api& api, const AclKind& kind, bool update, const flags::Parsed& parsed,
                           boost::json::object& body);

// {"Name": VALUE} for "name", `separator` and VALUE; null for no arguments. InvalidArgument for any
// other variable.
absl::StatusOr<boost::json::value> TemplateVariables(const std::vector<std::string>& arguments,
                                                     char separator);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_ACL_LINKS_H_
