// Tells when a scan may skip a whole prefix because a token can read nothing below it.
#ifndef KONSUL_CORE_ACL_POLICY_DENIAL_H_
#define KONSUL_CORE_ACL_POLICY_DENIAL_H_

#include "absl/strings/string_view.h"
#include "core/acl/policy/authorizer.h"
#include "core/acl/policy/resource.h"

namespace konsul::policy {

// Whether every name that starts with `prefix` is denied. Conservative: false when any rule that
// may apply to such a name grants access. Never suspends.
inline bool DeniesPrefix(const Authorizer& rights, Resource resource, absl::string_view prefix) {
  return rights.DecidePrefix(resource, prefix, Access::kDeny).allowed;
}

}  // namespace konsul::policy

#endif  // KONSUL_CORE_ACL_POLICY_DENIAL_H_
