// What the handlers of /v1/acl share. Functions with a Call may suspend.
#ifndef KONSUL_CORE_ACL_ENDPOINTS_H_
#define KONSUL_CORE_ACL_ENDPOINTS_H_

#include <optional>
#include <string>

#include "core/acl/commands.h"
#include "core/acl/feature.h"
#include "core/api/endpoint.h"

namespace konsul::acl {

template <api::Handler kHandler>
api::Answer IfEnabled(api::Call& call) {
  if (call.node.access == nullptr) return absl::UnauthenticatedError("ACL support disabled");
  return kHandler(call);
}

// The request's body; an empty one is {}. OutOfRange above 512 KiB.
absl::StatusOr<boost::json::value> ReadBody(const api::Call& call);

// Stores a Policy, Role, Token, AuthMethod or BindingRule, and responds with it as it is stored,
// with its secret. The caller has been authorized. `with`: rows to store in the same command.
// An update honours ?if-hash, and responds with 409 if it does not match.
template <typename Record>
api::Answer StoreAndReply(api::Call& call, Store::Mode mode, Record object,
                          std::vector<Row> with = {});

// FailedPrecondition if the namespace has no room for another of the table's `limit` rows.
absl::Status CheckRoom(state::TableStore& store, state::Table table, absl::string_view noun,
                       uint64_t limit, absl::string_view name_space);

// Fills in the names of the links and drops those that lead nowhere.
absl::Status NameLinks(const state::ReadTxn& txn, Role& role);
absl::Status NameLinks(const state::ReadTxn& txn, Token& token);

// Checks an object from a request and completes it (prepare.cc). `before`: what it replaces.
// FailedPrecondition in Consul's words.
absl::Status Prepare(const api::Call& call, const state::ReadTxn& txn, Policy& policy,
                     const std::optional<Policy>& before);
absl::Status Prepare(const api::Call& call, const state::ReadTxn& txn, Role& role,
                     const std::optional<Role>& before);
absl::Status Prepare(const api::Call& call, const state::ReadTxn& txn, Token& token,
                     const std::optional<Token>& before);
absl::Status Prepare(const api::Call& call, const state::ReadTxn& txn, AuthMethod& method,
                     const std::optional<AuthMethod>& before);
absl::Status Prepare(const api::Call& call, const state::ReadTxn& txn, BindingRule& rule,
                     const std::optional<BindingRule>& before);
// Whether logins need no request to another server. Only such methods are open to the
// administrators of a namespace, who could otherwise reach any address from the servers.
bool IsSelfContained(const AuthMethod& method);
// Before the auth method with this key is deleted: deletes its tokens and other objects, if they
// are too many for one command (large_removals.cc). Suspends; the errors are those of
// api::ExecuteBytes.
absl::Status ShrinkMethod(api::Node& node, const std::string& key);
// The same for a role and its assignments.
absl::Status ShrinkRole(api::Node& node, const std::string& id);
// FailedPrecondition for a policy that only its file may change.
absl::Status RefuseIfFromFile(const api::Call& call, const Policy& policy);

// The response to ?expanded (token_endpoints.cc).
api::Answer ExpandedReply(const api::Call& call, const state::ReadTxn& txn, const Token& token);

}  // namespace konsul::acl

#endif  // KONSUL_CORE_ACL_ENDPOINTS_H_
