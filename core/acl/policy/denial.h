// Questions about what a token may not do for any name, as when a scan may skip a whole prefix.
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

// Whether it may write at least one name. Never suspends.
bool WritesAny(const Authorizer& rights, Resource resource);

}  // namespace konsul::policy

#endif  // KONSUL_CORE_ACL_POLICY_DENIAL_H_
