#include "core/acl/relations.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/acl/builtin.h"
#include "core/acl/tenancy.h"
#include "core/base/status.h"
#include "core/record/codec.h"
#include "core/state/meta.h"
#include "core/state/rows.h"

namespace konsul::acl {
namespace {

using state::Effects;
using state::Table;
using Chain = std::vector<std::string>;  // role IDs, each inheriting from the next

// Followed by the IDs of the roles that inherit from `role`.
std::string HeirsPrefix(absl::string_view role) { return absl::StrCat("i", role); }

std::string TokensPrefix(absl::string_view method, absl::string_view user_id) {
  return absl::StrCat(kUserTokensPrefix, method, "/", user_id);
}

std::string HashedSubject(absl::string_view text) {
  return absl::StrCat("g", Sha256Of(text).substr(0, 32));
}

// Checks the chains through a role as they would be once it is stored. Each role is visited once
// for each depth, so rows that already form a cycle or a longer chain cannot prolong the search.
class ChainCheck {
 public:
  ChainCheck(const state::ReadTxn& txn, const Role& role) : txn_(txn), role_(role) {}

  absl::StatusOr<std::string> Objection() {
    KONSUL_ASSIGN_OR_RETURN(const Chain below, Longest(/*up=*/false));
    if (below.size() > 1 && below.back() == role_.id) return Describe("inheritance cycle", below);
    KONSUL_ASSIGN_OR_RETURN(Chain chain, Longest(/*up=*/true));
    absl::c_reverse(chain);
    chain.insert(chain.end(), below.begin() + 1, below.end());
    if (chain.size() <= kRoleLevelsMax) return "";
    return Describe(absl::StrCat("inheritance has more than ", kRoleLevelsMax, " levels"), chain);
  }

 private:
  // Starts at the role. Ends at it again if there is a cycle, and at one level too many.
  absl::StatusOr<Chain> Longest(bool up) {
    std::map<std::string, Chain> level = {{role_.id, {role_.id}}};
    for (size_t depth = 1; depth <= kRoleLevelsMax; ++depth) {
      std::map<std::string, Chain> next;
      for (const auto& [id, chain] : level) {
        KONSUL_ASSIGN_OR_RETURN(const Chain neighbors,
                                up ? IndexedKeys(txn_, HeirsPrefix(id)) : InheritedBy(id));
        for (const std::string& neighbor : neighbors) {
          const auto [entry, is_new] = next.try_emplace(neighbor, chain);
          if (is_new) entry->second.push_back(neighbor);
          if (!up && neighbor == role_.id) return entry->second;
        }
      }
      if (next.empty()) break;
      level = std::move(next);
    }
    return level.begin()->second;
  }

  absl::StatusOr<std::optional<Role>> Find(const std::string& id) const {
    if (id == role_.id) return role_;
    return FindIn<Role>(txn_, role_.name_space, id);
  }

  absl::StatusOr<Chain> InheritedBy(const std::string& id) const {
    KONSUL_ASSIGN_OR_RETURN(const auto role, Find(id));
    Chain ids;
    if (!role) return ids;
    for (const Link& link : role->inherits) {
      if (link.id == role_.id || txn_.Get(Role::kTable, link.id)) ids.push_back(link.id);
    }
    return ids;
  }

  absl::StatusOr<std::string> Describe(absl::string_view problem, Chain chain) const {
    for (std::string& each : chain) {
      KONSUL_ASSIGN_OR_RETURN(const auto role, Find(each));
      if (role) each = role->name;
    }
    return absl::StrCat("Invalid Role: ", problem, ": ", absl::StrJoin(chain, " -> "));
  }

  const state::ReadTxn& txn_;
  const Role& role_;
};

absl::StatusOr<std::string> RoleObjection(const state::ReadTxn& txn, const Role& role) {
  KONSUL_ASSIGN_OR_RETURN(const auto before, state::FindRow<Role>(txn, role.id));
  const auto is_old = [&](const Link& link) {
    return absl::c_linear_search(before->inherits, link);
  };
  // Removing links is always allowed, so that a cycle from a restore can be repaired. A new role
  // may have heirs: an import stores roles in any order.
  if (before && absl::c_all_of(role.inherits, is_old)) return "";
  return ChainCheck(txn, role).Objection();
}

absl::StatusOr<std::string> AssignmentObjection(const state::ReadTxn& txn,
                                                const Assignment& assignment) {
  KONSUL_ASSIGN_OR_RETURN(const auto role,
                          FindIn<Role>(txn, assignment.name_space, assignment.role.id));
  if (!role) return absl::StrCat("No such ACL role with ID \"", assignment.role.id, "\"");
  if (assignment.accessor.empty() || txn.Get(Token::kTable, assignment.accessor)) return "";
  return absl::StrCat("No such ACL token with AccessorID \"", assignment.accessor, "\"");
}

bool IsReplica(const Effects& effects) {
  return effects.read().Get(Table::kMeta, kMetaReplica).has_value();
}

// A replica leaves them to the primary datacenter.
absl::Status DeleteAssignments(Effects& effects, const std::string& prefix) {
  if (IsReplica(effects)) return absl::OkStatus();
  return Apply(effects, Remove{Assignment::kTable, IndexedKeys(effects.read(), prefix)}).status();
}

absl::Status RevokeTokens(Effects& effects, const User& user, bool only_bound) {
  Remove remove{.table = Token::kTable};
  for (std::string& id : IndexedKeys(effects.read(), TokensPrefix(MethodKeyOf(user), user.id))) {
    KONSUL_ASSIGN_OR_RETURN(const auto token, state::FindRow<Token>(effects.read(), id));
    if (!token || (!token->local && IsReplica(effects))) continue;
    const bool bound = !token->policies.empty() || !token->roles.empty() ||
                       !TemplatesOf(*token).empty() || !token->method_namespace.empty();
    if (bound || !only_bound) remove.keys.push_back(std::move(id));
  }
  return Apply(effects, remove).status();
}

// Raises the modify index of the assignment's token. So a cached token needs no further watch, and
// its blocking queries notice.
absl::Status TouchToken(Effects& effects, const Assignment& assignment) {
  KONSUL_ASSIGN_OR_RETURN(auto token, state::FindRow<Token>(effects.read(), assignment.accessor));
  if (!token) return absl::OkStatus();
  token->modify_index = effects.index().value;
  return effects.Put(Token::kTable, token->id, record::Encode(*token));
}

}  // namespace

std::string TokenSubject(absl::string_view accessor) { return absl::StrCat("k", accessor); }

std::string UserSubject(absl::string_view method, absl::string_view name) {
  return HashedSubject(absl::StrCat("user ", method, "/", name));
}

std::string GroupSubject(absl::string_view method, absl::string_view name) {
  return HashedSubject(absl::StrCat("group ", method, "/", name));
}

std::string SubjectOf(const Assignment& assignment) {
  if (!assignment.accessor.empty()) return TokenSubject(assignment.accessor);
  return assignment.user.empty() ? GroupSubject(MethodKeyOf(assignment), assignment.group)
                                 : UserSubject(MethodKeyOf(assignment), assignment.user);
}

std::string RoleAssignmentsPrefix(absl::string_view role) { return absl::StrCat("l", role); }

std::string AssignmentExpiryKey(WallTime time, absl::string_view id) {
  return absl::StrCat(kAssignmentExpiryPrefix, state::EncodeU64(static_cast<uint64_t>(time.ns)),
                      id);
}

std::vector<std::string> IndexedKeys(const state::ReadTxn& txn, absl::string_view prefix) {
  std::vector<std::string> keys;
  txn.ScanPrefix(Table::kAclIndex, prefix, [&](absl::string_view, absl::string_view key) {
    keys.emplace_back(key);
    return true;
  });
  return keys;
}

absl::StatusOr<SyncState> FindSyncState(const state::ReadTxn& txn, absl::string_view method) {
  const auto bytes = txn.Get(Table::kAclIndex, absl::StrCat(kSyncStatePrefix, method));
  return bytes ? record::Decode<SyncState>(*bytes) : SyncState();
}

void AddRelationKeys(const Row& row, std::vector<std::string>& keys) {
  if (const auto* role = std::get_if<Role>(&row)) {
    for (const Link& link : role->inherits) keys.push_back(HeirsPrefix(link.id) + role->id);
  } else if (const auto* token = std::get_if<Token>(&row); token != nullptr) {
    if (token->user.empty()) return;
    const std::string method = MethodKeyOf(*token);
    keys.push_back(TokensPrefix(method, UserId(method, token->user)) + token->id);
  } else if (const auto* each = std::get_if<Assignment>(&row)) {
    keys.push_back(absl::StrCat(SubjectOf(*each), each->name_space, "/", each->id));
    keys.push_back(RoleAssignmentsPrefix(each->role.id) + each->id);
    if (!each->expires.empty()) keys.push_back(AssignmentExpiryKey(each->Expiry(), each->id));
  }
}

absl::StatusOr<std::string> RelationObjection(const state::ReadTxn& txn, const Row& row) {
  if (const auto* role = std::get_if<Role>(&row)) return RoleObjection(txn, *role);
  if (const auto* each = std::get_if<Assignment>(&row)) return AssignmentObjection(txn, *each);
  return "";
}

absl::Status BeforePut(Effects& effects, const Row& row) {
  if (const auto* assignment = std::get_if<Assignment>(&row))
    return TouchToken(effects, *assignment);
  const auto* user = std::get_if<User>(&row);
  if (user == nullptr) return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(const auto before, state::FindRow<User>(effects.read(), user->id));
  if (!before || absl::c_includes(user->groups, before->groups)) return absl::OkStatus();
  return RevokeTokens(effects, *user, /*only_bound=*/true);
}

absl::Status BeforeDelete(Effects& effects, const Row& row) {
  if (const auto* token = std::get_if<Token>(&row))
    return DeleteAssignments(effects, TokenSubject(token->id));
  if (const auto* role = std::get_if<Role>(&row))
    return DeleteAssignments(effects, RoleAssignmentsPrefix(role->id));
  if (const auto* assignment = std::get_if<Assignment>(&row))
    return TouchToken(effects, *assignment);
  if (const auto* user = std::get_if<User>(&row))
    return RevokeTokens(effects, *user, /*only_bound=*/false);
  const auto* method = std::get_if<AuthMethod>(&row);
  if (method == nullptr) return absl::OkStatus();
  const std::string key = method->Key(), state_key = absl::StrCat(kSyncStatePrefix, key);
  if (effects.read().Get(Table::kAclIndex, state_key))
    KONSUL_RETURN_IF_ERROR(effects.Delete(Table::kAclIndex, state_key));
  KONSUL_RETURN_IF_ERROR(DeleteAssignments(effects, MethodPrefix(Assignment::kTable, key)));
  const Remove users{User::kTable, IndexedKeys(effects.read(), MethodPrefix(User::kTable, key))};
  return Apply(effects, users).status();
}

state::OutcomeOr Apply(Effects& effects, const SyncUsers& sync) {
  KONSUL_ASSIGN_OR_RETURN(const auto method,
                          state::FindRow<AuthMethod>(effects.read(), sync.method));
  if (!method) return state::Outcome::Refused("The auth method has been deleted");
  for (const std::vector<User>* users : {&sync.changed, &sync.gone}) {
    for (const User& user : *users) {
      KONSUL_ASSIGN_OR_RETURN(const auto stored, state::FindRow<User>(effects.read(), user.id));
      if (!stored || stored->modify_index != user.modify_index) continue;
      KONSUL_RETURN_IF_ERROR((users == &sync.gone
                                  ? Apply(effects, Remove{User::kTable, {user.id}})
                                  : Apply(effects, Store{Store::Mode::kUpdate, {user}}))
                                 .status());
    }
  }
  const bool reports = !sync.result.last_attempt.empty();
  if (!sync.request && !reports) return state::Outcome::Done();
  KONSUL_ASSIGN_OR_RETURN(const SyncState before, FindSyncState(effects.read(), sync.method));
  SyncState after = reports ? sync.result : before;
  after.requested = sync.request ? effects.index().value : before.requested;
  after.completed = std::max(after.completed, before.completed);
  KONSUL_RETURN_IF_ERROR(effects.Put(Table::kAclIndex, absl::StrCat(kSyncStatePrefix, sync.method),
                                     record::Encode(after)));
  return state::Outcome::Done();
}

}  // namespace konsul::acl
