// Writes the undo log: records each change of a key under a rule, dates changes whose command had
// no time, and evicts versions. Deterministic; suspends as Effects does. Errors are the store's.
#ifndef KONSUL_CORE_KV_HISTORY_RECORDER_H_
#define KONSUL_CORE_KV_HISTORY_RECORDER_H_

#include <optional>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/kv/history/records.h"
#include "core/state/effects.h"
#include "core/state/table_store.h"

namespace konsul::history {

// The trigger that runs before a row of kKv changes.
absl::Status RecordChange(state::Effects& effects, absl::string_view key,
                          std::optional<absl::string_view> value);

// Whether a rule covers any key with this prefix.
absl::StatusOr<bool> RecordsUnder(const state::ReadTxn& txn, absl::string_view prefix);

// Runs after every command, and enforces Rule::max_bytes. The trigger cannot: within a transaction,
// each search for the oldest version would pass all that were evicted before.
absl::Status FinishCommand(state::Effects& effects);

// Stamps this command, with a time later than all of the rule's if the command has one.
Stamp NextStamp(const state::Effects& effects, Rule& rule);
absl::Status StoreRule(state::Effects& effects, Rule rule);

// Whether Upkeep has work to do at the wall-clock time `now`.
absl::StatusOr<bool> NeedsUpkeep(const state::ReadTxn& txn, Duration now);
// Dates undated changes, and evicts a bounded number of versions that exceed their rule's age or
// size, or whose rule is deleted.
absl::Status RunUpkeep(state::Effects& effects);

}  // namespace konsul::history

#endif  // KONSUL_CORE_KV_HISTORY_RECORDER_H_
