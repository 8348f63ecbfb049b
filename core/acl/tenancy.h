// The namespaces of ACL objects (docs/reference/api/acl.md#namespaces). All share the same tables,
// so a lookup by ID must go through FindIn. Lookups suspend only as their `txn` does.
#ifndef KONSUL_CORE_ACL_TENANCY_H_
#define KONSUL_CORE_ACL_TENANCY_H_

#include <optional>
#include <string>
#include <type_traits>

#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/acl/records.h"
#include "core/api/caller.h"
#include "core/api/endpoint.h"
#include "core/base/status.h"
#include "core/state/rows.h"

namespace konsul::acl {

inline bool IsDefault(absl::string_view name_space) {
  return name_space.empty() || name_space == api::kDefaultNamespace;
}
// For Object::name_space.
inline std::string StoredNamespace(absl::string_view name_space) {
  return std::string(IsDefault(name_space) ? "" : name_space);
}
inline absl::string_view NamespaceOf(const Object& object) {
  return object.name_space.empty() ? api::kDefaultNamespace : object.name_space;
}

// The key of an auth method. No valid name has a colon.
inline std::string MethodKey(absl::string_view name_space, absl::string_view name) {
  return absl::AsciiStrToLower(IsDefault(name_space) ? name : absl::StrCat(name_space, ":", name));
}
// The key of the auth method that a token, binding rule or similar object names.
template <typename Record>
std::string MethodKeyOf(const Record& row) {
  if constexpr (requires { row.method_namespace; }) {
    if (!row.method_namespace.empty()) return MethodKey(row.method_namespace, row.auth_method);
  }
  return MethodKey(row.name_space, row.auth_method);
}

// By ID, or an auth method by name, in any case. Nothing if it is in another namespace.
template <typename Record>
absl::StatusOr<std::optional<Record>> FindIn(const state::ReadTxn& txn,
                                             absl::string_view name_space, absl::string_view id) {
  const std::string key =
      std::is_same_v<Record, AuthMethod> ? MethodKey(name_space, id) : absl::AsciiStrToLower(id);
  KONSUL_ASSIGN_OR_RETURN(std::optional<Record> row, state::FindRow<Record>(txn, key));
  if (row && row->name_space != StoredNamespace(name_space)) row.reset();
  return row;
}

// Whether the caller has acl:write in the default namespace. ACLs must be enabled. May suspend.
inline bool IsClusterAdmin(const api::Call& call) {
  const api::Caller& caller = call.caller;
  if (IsDefault(caller.name_space))
    return caller.Allows(api::Resource::kAcl, "", api::Access::kWrite);
  const auto identity =
      call.node.root.access->Resolve(caller.secret, api::AccessControl::Freshness::kCached);
  return identity.ok() &&
         (*identity)->authorizer.Decide(api::Resource::kAcl, "", api::Access::kWrite).allowed;
}

// A denial unless IsClusterAdmin. `what` is its subject: "Importing ACL objects".
inline absl::Status RequireClusterAdmin(const api::Call& call, absl::string_view what) {
  if (IsClusterAdmin(call)) return absl::OkStatus();
  return absl::PermissionDeniedError(
      absl::StrCat("Permission denied: ", what, " needs 'acl:write' in the default namespace"));
}

}  // namespace konsul::acl

#endif  // KONSUL_CORE_ACL_TENANCY_H_
