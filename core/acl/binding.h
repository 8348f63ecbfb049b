// Binding rules: from the claims of a login to the links of its token. Suspends only through `txn`
// or `reads`.
#ifndef KONSUL_CORE_ACL_BINDING_H_
#define KONSUL_CORE_ACL_BINDING_H_

#include "core/acl/provider.h"
#include "core/acl/records.h"
#include "core/state/table_store.h"

namespace konsul::acl {

// An empty selector selects all. FailedPrecondition for an invalid one.
absl::StatusOr<bool> Selects(const std::string& selector, const Claims& claims);

// The time of one selector for these claims, as the bytes that could be read in it.
size_t SelectorWork(const Claims& claims);

// FailedPrecondition for a selector or name that cannot work with claims of this shape.
absl::Status ValidateBinding(const BindingRule& rule, const Claims& sample);

absl::Status ValidateNamespaceRules(api::LongReads& reads, const AuthMethod& method,
                                    const Claims& sample);

// Sets the token's namespace: that of the first matching NamespaceRule, or else the method's.
// FailedPrecondition when the claims yield an invalid name.
absl::Status BindNamespace(api::LongReads& reads, const AuthMethod& method, const Claims& claims,
                           Token& token);

// Adds what the rule grants, if it selects these claims. A role or policy that does not exist is
// skipped. FailedPrecondition when the claims yield an invalid name.
absl::Status Bind(const state::ReadTxn& txn, const BindingRule& rule, const Claims& claims,
                  const std::string& datacenter, Token& token);

}  // namespace konsul::acl

#endif  // KONSUL_CORE_ACL_BINDING_H_
