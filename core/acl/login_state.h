// The replicated part of browser logins, in Table::kAclLogins: the key that authenticates their
// states, and the states that have been used (docs/internals/decisions/0038-login-state.md).
// Lookups suspend only as their `txn` does; errors are DataLoss.
#ifndef KONSUL_CORE_ACL_LOGIN_STATE_H_
#define KONSUL_CORE_ACL_LOGIN_STATE_H_

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/record/field.h"
#include "core/state/command_policy.h"
#include "core/state/effects.h"
#include "core/state/level.h"
#include "core/state/outcome.h"

namespace konsul::acl {

inline constexpr Duration kLoginLifetime = 10min;

// The table's first row.
struct LoginLedger {
  std::string key;
  uint64_t used = 0;   // states so far; the serial of a state that is issued now
  uint64_t kept = 0;   // rows of used states
  uint64_t floor = 0;  // states with a lower serial count as used

  static constexpr absl::string_view kNoun = "login ledger";
  static constexpr auto Fields() {
    return record::List(
        record::Bytes("", &LoginLedger::key, 0), record::Hidden(&LoginLedger::used, 1),
        record::Hidden(&LoginLedger::kept, 2), record::Hidden(&LoginLedger::floor, 3));
  }
};

// Creates the ledger with `key` unless it exists. Then, if `state` is set, marks that as used; the
// outcome has no success if it already was.
struct UseLoginState {
  std::string key = {};
  std::string state = {};  // its random part
  uint64_t serial = 0;
  uint64_t seconds = 0;  // the proposer's wall clock; only decides when rows are dropped

  static constexpr uint8_t kCommand = 34;
  static constexpr uint64_t kLevel = state::kLevelTenancy;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  static constexpr auto Fields() {
    return record::List(
        record::Bytes("", &UseLoginState::key, 0), record::Bytes("", &UseLoginState::state, 1),
        record::Hidden(&UseLoginState::serial, 2), record::Hidden(&UseLoginState::seconds, 3));
  }
  bool IsValid() const { return state.size() <= 64; }
  friend bool operator==(const UseLoginState&, const UseLoginState&) = default;
};

state::OutcomeOr Apply(state::Effects& effects, const UseLoginState& use);

// Its key is empty before the first login.
absl::StatusOr<LoginLedger> ReadLedger(const state::ReadTxn& txn);
bool IsUsed(const state::ReadTxn& txn, const LoginLedger& ledger, const UseLoginState& use);

}  // namespace konsul::acl

#endif  // KONSUL_CORE_ACL_LOGIN_STATE_H_
