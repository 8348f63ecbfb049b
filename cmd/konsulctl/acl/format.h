// Renders ACL objects in the layout of Consul's CLI. Pure; missing members print as empty.
#ifndef KONSUL_CMD_KONSULCTL_ACL_FORMAT_H_
#define KONSUL_CMD_KONSULCTL_ACL_FORMAT_H_

#include <boost/json.hpp>
#include <string>
#include <vector>

#include "cmd/konsulctl/acl/api.h"

namespace konsul::ctl {

// With `meta`, both include hashes and Raft indexes. A token read with ?expanded is followed by its
// roles, its policies and the agent's defaults.
std::string FormatAcl(const AclKind& kind, const boost::json::object& object, bool meta);
std::string FormatAclList(const AclKind& kind, const std::vector<boost::json::object>& objects,
                          bool meta);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_ACL_FORMAT_H_
