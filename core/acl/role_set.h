// The roles that a token, user or group holds through links, assignments and inheritance.
#ifndef KONSUL_CORE_ACL_ROLE_SET_H_
#define KONSUL_CORE_ACL_ROLE_SET_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/acl/grants.h"
#include "core/acl/records.h"
#include "core/api/node.h"
#include "core/base/time.h"
#include "core/state/table_store.h"
#include "core/state/watch_index.h"

namespace konsul::acl {

// Add the origins, then call Resolve once. `txn` and `rows` outlive it; `rows` receives what the
// result depends on. Suspends only as `txn` does. DataLoss for a damaged row.
class RoleSet {
 public:
  static constexpr size_t kRolesMax = 4096;  // of one namespace

  // A link or an assignment.
  struct Origin {
    std::string role, name_space;
    std::string holder = {};      // `group "dev"`; empty for a token's own link
    std::string assignment = {};  // its ID
    int64_t expires = 0;          // as WallTime::ns; 0: never
  };
  struct Held {
    Role role;
    const Origin* origin;
    size_t level;  // 1: not inherited
    size_t heir;   // above level 1: the position of the role that inherits it
  };

  RoleSet(const state::ReadTxn& txn, state::WatchSet& rows, WallTime now)
      : txn_(txn), rows_(rows), now_(now) {}

  void AddLinks(const Token& token, absl::string_view holder = {});
  // The assignments of the token, and of its user and their groups. `home` below is a token's
  // namespace: outside the default one, whose administrators can read its secret, only that
  // namespace's assignments count.
  absl::Status AddAssignments(const Token& token);
  // `method` is an AuthMethod::Key.
  absl::Status AddPerson(absl::string_view method, absl::string_view user,
                         const std::vector<std::string>& groups, absl::string_view home);
  bool has_origins() const { return !origins_.empty(); }

  // Ignores inheritance below kRoleLevelsMax, which only a restore or a replica that lags can have.
  // A denial above kRolesMax.
  absl::Status Resolve();

  // Each role once, by its longest-lived origin, and in that order.
  const std::vector<Held>& held() const { return held_; }
  // From the origin's role to this one.
  std::vector<const Role*> ChainOf(const Held& held) const;
  // The end of a Grants::Source::label.
  std::string Via(const Held& held) const;

  const state::ReadTxn& txn() const { return txn_; }
  state::WatchSet& rows() const { return rows_; }
  uint64_t changed() const { return changed_; }  // as Grants::changed

 private:
  absl::Status AddSubject(const std::string& subject, absl::string_view kind,
                          absl::string_view name, absl::string_view home);
  absl::Status NoteRemovals(state::Table table);

  const state::ReadTxn& txn_;
  state::WatchSet& rows_;
  const WallTime now_;
  std::vector<Origin> origins_;
  std::vector<Held> held_;
  uint64_t changed_ = 0;
};

// As GrantsOf of grants.h, and leaves `roles` resolved. A token without an ID stands for only the
// origins that `roles` has already.
absl::StatusOr<Grants> GrantsOf(const api::Node& node, const Token& token, RoleSet& roles);

}  // namespace konsul::acl

#endif  // KONSUL_CORE_ACL_ROLE_SET_H_
