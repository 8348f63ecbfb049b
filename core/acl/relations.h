// How the state machine keeps roles, assignments, users and tokens consistent with each other, and
// the keys of kAclIndex that relate them (docs/internals/formats/kv.md). Functions suspend only as
// their `txn` or `effects` does; errors are those of the store.
#ifndef KONSUL_CORE_ACL_RELATIONS_H_
#define KONSUL_CORE_ACL_RELATIONS_H_

#include <cstddef>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/acl/commands.h"
#include "core/acl/directory.h"
#include "core/base/time.h"
#include "core/state/effects.h"
#include "core/state/table_store.h"

namespace konsul::acl {

inline constexpr size_t kRoleLevelsMax = 5;  // roles in one chain of inheritance

// Below, `method` is an AuthMethod::Key.

// Each is followed by the namespace, a slash and the ID of the subject's assignments.
std::string TokenSubject(absl::string_view accessor);
std::string UserSubject(absl::string_view method, absl::string_view name);
std::string GroupSubject(absl::string_view method, absl::string_view name);
std::string SubjectOf(const Assignment& assignment);
// Followed by the IDs of the role's assignments.
std::string RoleAssignmentsPrefix(absl::string_view role);
// Followed by the time, in order.
inline constexpr absl::string_view kAssignmentExpiryPrefix = "x";
std::string AssignmentExpiryKey(WallTime time, absl::string_view id);
// Followed by the auth method, a slash, a user's ID and the accessors of that user's tokens.
inline constexpr absl::string_view kUserTokensPrefix = "w";
// Followed by the auth method. The value is a SyncState.
inline constexpr absl::string_view kSyncStatePrefix = "y";

// The values of kAclIndex under `prefix`.
std::vector<std::string> IndexedKeys(const state::ReadTxn& txn, absl::string_view prefix);
absl::StatusOr<SyncState> FindSyncState(const state::ReadTxn& txn, absl::string_view method);

// For commands.cc.

void AddRelationKeys(const Row& row, std::vector<std::string>& keys);
// Why the row cannot be stored; empty when it can.
absl::StatusOr<std::string> RelationObjection(const state::ReadTxn& txn, const Row& row);
// Before the row is stored or deleted: updates or deletes the rows that depend on it.
absl::Status BeforePut(state::Effects& effects, const Row& row);
absl::Status BeforeDelete(state::Effects& effects, const Row& row);

}  // namespace konsul::acl

#endif  // KONSUL_CORE_ACL_RELATIONS_H_
