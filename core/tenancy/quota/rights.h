// Who may see the quotas and usage of a namespace, for endpoints that run in the default one.
// All may suspend.
#ifndef KONSUL_CORE_TENANCY_QUOTA_RIGHTS_H_
#define KONSUL_CORE_TENANCY_QUOTA_RIGHTS_H_

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/caller.h"
#include "core/api/endpoint.h"
#include "core/api/long_reads.h"

namespace konsul::quota {

inline bool IsOperator(const api::Call& call, api::Access access) {
  return call.caller.Allows(api::Resource::kOperator, "", access);
}
// Null if the token has no permissions there, or ACLs are disabled.
std::shared_ptr<const api::Identity> RightsIn(const api::Call& call, absl::string_view name_space);
// Operators may, and outside the default namespace every token with a permission there.
bool SeesUsage(const api::Call& call, absl::string_view name_space);
// The request's namespace, or else the token's. A denial unless it is "*" or SeesUsage.
absl::StatusOr<std::string> RequestedNamespace(const api::Call& call);
// As api::Freeze, for a read that does not block.
absl::StatusOr<std::unique_ptr<api::FrozenTables>> FreezeTables(api::Call& call);

}  // namespace konsul::quota

#endif  // KONSUL_CORE_TENANCY_QUOTA_RIGHTS_H_
