// The objects that every cluster has, and the templates behind identities and templated policies.
// Pure.
#ifndef KONSUL_CORE_ACL_BUILTIN_H_
#define KONSUL_CORE_ACL_BUILTIN_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/types/span.h"
#include "core/acl/records.h"

namespace konsul::acl {

inline constexpr absl::string_view kReservedIdPrefix = "00000000-0000-0000-0000-0000000000";
inline constexpr absl::string_view kManagementPolicy = "00000000-0000-0000-0000-000000000001";
inline constexpr absl::string_view kReadOnlyPolicy = "00000000-0000-0000-0000-000000000002";
inline constexpr absl::string_view kAnonymousSecret = "anonymous";
// The token that client agents of a -secure cluster exchange for one of their own.
inline constexpr absl::string_view kJoinAccessor = "6b6f6e73-756c-4000-8000-6a6f696e0001";

inline constexpr absl::string_view kNodeTemplate = "builtin/node";

std::vector<Policy> BuiltinPolicies();
// The policy `namespace-management` of the namespace with this name and ID.
Policy NamespacePolicy(absl::string_view name_space, uint64_t scope);
// Whether the object with this ID is one of those, or the anonymous token.
bool IsBuiltin(absl::string_view id);

// With its hash left to the caller, who may add to it.
Token NewToken(absl::string_view accessor, absl::string_view secret, absl::string_view description,
               WallTime now);

struct Template {
  absl::string_view name, description;
  absl::string_view rules;  // with "{{.Name}}" for its one variable, if it has one

  bool has_variable() const;
};
absl::Span<const Template> Templates();

// The rules. FailedPrecondition for an unknown template or an invalid name.
absl::StatusOr<std::string> Render(const TemplatedPolicy& policy);

// The same as a policy, for display.
absl::StatusOr<Policy> SyntheticPolicy(const TemplatedPolicy& templated);

// Its templated policies, and those that its identities stand for.
std::vector<TemplatedPolicy> TemplatesOf(const Grantor& grantor);

}  // namespace konsul::acl

#endif  // KONSUL_CORE_ACL_BUILTIN_H_
