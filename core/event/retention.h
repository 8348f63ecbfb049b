// Which user events are kept (docs/reference/api/event.md).
//
// The newest kEventsKept rows always exist, because the index of /v1/event/list is computed from
// them. One of these that expires loses its payload and is hidden, so expiry changes no index and
// triggers no watch. Everything here that changes stored data needs state::kLevelHistory.
#ifndef KONSUL_CORE_EVENT_RETENTION_H_
#define KONSUL_CORE_EVENT_RETENTION_H_

#include <cstdint>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/event/event.h"
#include "core/record/field.h"
#include "core/state/command_policy.h"
#include "core/state/effects.h"
#include "core/state/level.h"
#include "core/state/outcome.h"
#include "core/state/table_store.h"

namespace konsul::event {

// With event_retention. Neither applies to the newest kEventsKept.
inline constexpr uint64_t kRetainedMax = 100'000;
inline constexpr uint64_t kRetainedBytesMax = 64 << 20;

// Proposed by the leader: expires the events up to this LTime.
struct Expire {
  uint64_t through = 0;

  static constexpr uint8_t kCommand = 24;
  static constexpr uint64_t kLevel = state::kLevelHistory;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kCleanup;
  static constexpr auto Fields() { return record::List(record::Hidden(&Expire::through, 0)); }
  friend bool operator==(const Expire&, const Expire&) = default;
};

// These two may suspend, as any use of `effects`. Errors: those of the store.
state::OutcomeOr Apply(state::Effects& effects, const Expire& expire);
// Counts the event that was just stored, and deletes the oldest ones beyond the limits.
absl::Status Trim(state::Effects& effects, const Event& added, bool retained);

// The LTime up to which events were fired at or before `cutoff`, limited to one command's work; 0
// if there are none. Events without a time count as fired at `unknown`. DataLoss.
absl::StatusOr<uint64_t> DueThrough(const state::ReadTxn& txn, Duration cutoff, Duration unknown);
// The lowest index after which all events are still there. DataLoss.
absl::StatusOr<Index> FloorOf(const state::ReadTxn& txn);
// The index of the last command that added or expired an event. DataLoss.
absl::StatusOr<Index> LastChangeOf(const state::ReadTxn& txn);

}  // namespace konsul::event

#endif  // KONSUL_CORE_EVENT_RETENTION_H_
