#include "core/acl/role_set.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "core/acl/directory.h"
#include "core/acl/relations.h"
#include "core/acl/tenancy.h"
#include "core/base/status.h"
#include "core/state/meta.h"
#include "core/state/rows.h"

namespace konsul::acl {

void RoleSet::AddLinks(const Token& token, absl::string_view holder) {
  for (const Link& link : token.roles)
    origins_.push_back({link.id, token.name_space, std::string(holder)});
}

absl::Status RoleSet::AddAssignments(const Token& token) {
  KONSUL_RETURN_IF_ERROR(AddSubject(TokenSubject(token.id), "token", token.id, token.name_space));
  if (token.user.empty()) return absl::OkStatus();
  const std::string method = MethodKeyOf(token), id = UserId(method, token.user);
  std::vector<std::string> groups;
  // A global token comes from the primary datacenter; a user here is that of another login.
  if (token.local || !txn_.Get(state::Table::kMeta, kMetaReplica)) {
    rows_.Key(User::kTable, id);
    KONSUL_ASSIGN_OR_RETURN(auto user, state::FindRow<User>(txn_, id));
    if (user) {
      changed_ = std::max(changed_, user->modify_index);
      groups = std::move(user->groups);
    }
  }
  return AddPerson(method, token.user, groups, token.name_space);
}

absl::Status RoleSet::AddPerson(absl::string_view method, absl::string_view user,
                                const std::vector<std::string>& groups, absl::string_view home) {
  const auto add = [&](const std::string& subject, absl::string_view kind, absl::string_view name) {
    rows_.Prefix(state::Table::kAclIndex, subject);
    return AddSubject(subject, kind, name, home);
  };
  if (!user.empty()) KONSUL_RETURN_IF_ERROR(add(UserSubject(method, user), "user", user));
  for (const std::string& group : groups)
    KONSUL_RETURN_IF_ERROR(add(GroupSubject(method, group), "group", group));
  return NoteRemovals(Assignment::kTable);
}

absl::Status RoleSet::AddSubject(const std::string& subject, absl::string_view kind,
                                 absl::string_view name, absl::string_view home) {
  for (const std::string& id :
       IndexedKeys(txn_, home.empty() ? subject : absl::StrCat(subject, home, "/"))) {
    rows_.Key(Assignment::kTable, id);
    KONSUL_ASSIGN_OR_RETURN(const auto assignment, state::FindRow<Assignment>(txn_, id));
    if (!assignment) continue;
    changed_ = std::max(changed_, assignment->modify_index);
    const WallTime expiry = assignment->Expiry();
    if (expiry <= now_) continue;
    origins_.push_back({assignment->role.id, assignment->name_space,
                        absl::StrCat(kind, " \"", absl::Utf8SafeCEscape(name), "\""), id,
                        expiry.ns == INT64_MAX ? 0 : expiry.ns});
  }
  return absl::OkStatus();
}

absl::Status RoleSet::NoteRemovals(state::Table table) {
  KONSUL_ASSIGN_OR_RETURN(const Index removed, state::LastRemoval(txn_, table));
  changed_ = std::max(changed_, removed.value);
  return absl::OkStatus();
}

absl::Status RoleSet::Resolve() {
  absl::c_stable_sort(origins_, [](const Origin& a, const Origin& b) {
    return b.expires != 0 && (a.expires == 0 || a.expires > b.expires);
  });
  std::map<absl::string_view, std::set<std::string>> seen;  // by namespace
  const auto visit = [&](const std::string& id, const Origin& origin, size_t level,
                         size_t heir) -> absl::Status {
    std::set<std::string>& ids = seen[origin.name_space];
    if (!ids.insert(id).second) return absl::OkStatus();
    // Leaving roles out would drop their deny rules.
    if (ids.size() > kRolesMax) {
      return absl::PermissionDeniedError(
          absl::StrCat("Permission denied: the token has more than ", kRolesMax,
                       " roles of one namespace through links, assignments and inheritance"));
    }
    rows_.Key(Role::kTable, id);
    KONSUL_ASSIGN_OR_RETURN(auto role, FindIn<Role>(txn_, origin.name_space, id));
    if (!role) return NoteRemovals(Role::kTable);
    changed_ = std::max(changed_, role->modify_index);
    held_.push_back({*std::move(role), &origin, level, heir});
    return absl::OkStatus();
  };
  size_t next = 0;
  const auto follow = [&](const Origin& origin) -> absl::Status {
    KONSUL_RETURN_IF_ERROR(visit(origin.role, origin, 1, 0));
    for (; next < held_.size(); ++next) {
      const size_t level = held_[next].level;
      if (level == kRoleLevelsMax) continue;
      const std::vector<Link> links = held_[next].role.inherits;  // `visit` may move the role
      for (const Link& link : links)
        KONSUL_RETURN_IF_ERROR(visit(link.id, origin, level + 1, next));
    }
    return absl::OkStatus();
  };
  for (const Origin& origin : origins_) {
    const absl::Status status = follow(origin);
    if (status.ok()) continue;
    if (!absl::IsPermissionDenied(status) || origin.assignment.empty() || origin.name_space.empty())
      return status;
    // A team must not lock users out of other namespaces, so only its assignments are dropped.
    std::erase_if(origins_, [team = origin.name_space](const Origin& each) {
      return each.name_space == team && !each.assignment.empty();
    });
    held_.clear();
    return Resolve();
  }
  return absl::OkStatus();
}

std::vector<const Role*> RoleSet::ChainOf(const Held& held) const {
  std::vector<const Role*> chain(held.level);
  const Held* each = &held;
  for (size_t i = held.level; i-- > 0; each = &held_[each->heir]) chain[i] = &each->role;
  return chain;
}

std::string RoleSet::Via(const Held& held) const {
  std::string via = absl::StrCat(" of role \"", held.role.name, "\"");
  for (const Held* each = &held; each->level > 1;) {
    each = &held_[each->heir];
    absl::StrAppend(&via, ", inherited by role \"", each->role.name, "\"");
  }
  const Origin& origin = *held.origin;
  if (!origin.holder.empty())
    absl::StrAppend(&via, origin.assignment.empty() ? " of " : ", assigned to ", origin.holder);
  return via;
}

}  // namespace konsul::acl
