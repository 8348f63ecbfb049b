// The flags of `acl KIND create` and `acl KIND update`, and the request bodies they describe.
#ifndef KONSUL_CMD_KONSULCTL_ACL_FIELDS_H_
#define KONSUL_CMD_KONSULCTL_ACL_FIELDS_H_

#include <boost/json.hpp>
#include <vector>

#include "absl/status/statusor.h"
#include "cmd/flags/flags.h"
#include "cmd/konsulctl/acl/api.h"

namespace konsul::ctl {

enum class AclWrite { kCreate, kUpdate };

std::vector<flags::Flag> AclFieldFlags(const AclKind& kind, AclWrite write);

// `current` with the flags applied; it is empty for kCreate. Suspends to resolve ID prefixes, and
// blocks to read @FILE values. InvalidArgument for a missing or malformed flag.
absl::StatusOr<boost::json::object> ApplyAclFields(Api& api, const AclKind& kind, AclWrite write,
                                                   const flags::Parsed& parsed,
                                                   boost::json::object current);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_ACL_FIELDS_H_
