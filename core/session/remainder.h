// One command ends a bounded number of sessions and locks, so that it does not delay other writes
// (docs/operations/features.md#large-writes). It stores the rest as a Remainder, and the leader
// proposes Sweep until none is left. Values only: nothing suspends.
#ifndef KONSUL_CORE_SESSION_REMAINDER_H_
#define KONSUL_CORE_SESSION_REMAINDER_H_

#include <cstddef>
#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/record/field.h"
#include "core/session/session.h"
#include "core/state/command_policy.h"
#include "core/state/level.h"
#include "core/state/table.h"

namespace konsul::session {

// Sessions and locks together, in each namespace.
inline constexpr size_t kEndedPerCommand = 1024;

// The locks of a session that has ended, or the sessions of a node or check that has failed.
struct Remainder {
  // kSessionKeys, kNodeSessions or kCheckSessions, and the prefix of the rows in it.
  state::Table index = state::Table::kSessionKeys;
  std::string prefix;
  // For locks: the settings of their session.
  Behavior behavior = Behavior::kRelease;
  Duration lock_delay = {};
  // For sessions: those created after `failed_at` stay, and all before the ID `next` have been
  // seen.
  uint64_t failed_at = 0;
  std::string next = {};

  static constexpr state::Table kTable{74};
  static constexpr uint64_t kLevel = state::kLevelShares;
  static constexpr absl::string_view kNoun = "remainder of an ended session";
  static std::string KeyOf(state::Table index, absl::string_view prefix);
  std::string Key() const { return KeyOf(index, prefix); }
  absl::Status Validate() const;
  static constexpr auto Fields() {
    using record::Hidden;
    return record::List(Hidden(&Remainder::index, 0), record::Bytes("", &Remainder::prefix, 1),
                        Hidden(&Remainder::behavior, 2), Hidden(&Remainder::lock_delay, 3),
                        Hidden(&Remainder::failed_at, 4), Hidden(&Remainder::next, 5));
  }
  friend bool operator==(const Remainder&, const Remainder&) = default;
};

// Gives each remainder an equal part of one command's work.
struct Sweep {
  static constexpr uint8_t kCommand = 66;
  static constexpr uint64_t kLevel = state::kLevelShares;
  static constexpr auto kWrites = state::Writes::kUnfenced;  // as Destroy
  static constexpr auto kInNamespace = state::InNamespace::kCleanup;
  static constexpr bool kAddsNothing = true;
  static constexpr auto Fields() { return record::List(); }
  friend bool operator==(const Sweep&, const Sweep&) = default;
};

}  // namespace konsul::session

#endif  // KONSUL_CORE_SESSION_REMAINDER_H_
