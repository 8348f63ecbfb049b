// Exactly-once writes: the outcomes of commands that were sent with an Idempotency-Key
// (docs/reference/api/idempotency.md). Applying suspends as state::Effects does; errors are the
// store's.
//
// Receipts are stored in generations, of which two are kept. No clock decides here: the leader
// starts the next generation when the current one is old enough by its monotonic clock.
#ifndef KONSUL_CORE_IDEMPOTENCY_RECEIPTS_H_
#define KONSUL_CORE_IDEMPOTENCY_RECEIPTS_H_

#include <cstddef>
#include <cstdint>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/record/field.h"
#include "core/state/command_policy.h"
#include "core/state/effects.h"
#include "core/state/level.h"
#include "core/state/outcome.h"

namespace konsul::idempotency {

inline constexpr Duration kGenerationTime = 2min;
inline constexpr uint64_t kGenerationBytesMax = 128 << 20;
// Larger results of a transaction are not kept, and none once a generation is half full.
inline constexpr size_t kResultBytesMax = 64 << 10;
inline constexpr absl::string_view kMetaGeneration = "receipts.generation";  // u64
inline constexpr absl::string_view kMetaBytes = "receipts.bytes";            // u64, of that one

// The beginnings of refusals.
inline constexpr absl::string_view kReused = "This Idempotency-Key was used for another request";
inline constexpr absl::string_view kFull = "Too many recent writes have an Idempotency-Key";

// Stored under its generation and Once::key. A restore keeps the receipts that it finds.
struct Receipt {
  uint64_t request = 0;
  std::string id;
  std::string outcome;  // an encoded state::Outcome

  static constexpr state::Table kTable{56};
  static constexpr uint64_t kLevel = state::kLevelZones;
  static constexpr absl::string_view kNoun = "receipt of a write";
  static constexpr auto Fields() {
    return record::List(record::Hidden(&Receipt::request, 0), record::Bytes("", &Receipt::id, 1),
                        record::Bytes("", &Receipt::outcome, 2));
  }
  friend bool operator==(const Receipt&, const Receipt&) = default;
};

// Applies `command` unless `key` has a receipt. The outcome is a refusal, which leaves no receipt,
// or has the receipt as the entry of its only result.
struct Once {
  absl::string_view key;  // the token's accessor ID, a zero byte, and the client's key
  uint64_t request = 0;   // a hash of the HTTP request
  absl::string_view id;   // that the server has chosen for what the command creates
  absl::string_view command;

  static constexpr uint8_t kCommand = 44;
  static constexpr uint64_t kLevel = state::kLevelZones;
  static constexpr auto kWrites = state::Writes::kEnclosed;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  static constexpr auto Fields() {
    return record::List(record::Bytes("", &Once::key, 0), record::Hidden(&Once::request, 1),
                        record::Bytes("", &Once::id, 2), record::Bytes("", &Once::command, 3));
  }
  friend bool operator==(const Once&, const Once&) = default;
};
state::OutcomeOr Apply(state::Effects& effects, const Once& once,
                       absl::FunctionRef<state::OutcomeOr()> apply);

// If `generation` is the current one, deletes some receipts of the one before it, and starts the
// next once none are left.
struct Rotate {
  uint64_t generation = 0;

  static constexpr uint8_t kCommand = 45;
  static constexpr uint64_t kLevel = state::kLevelZones;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  static constexpr bool kAddsNothing = true;
  static constexpr auto Fields() { return record::List(record::Hidden(&Rotate::generation, 0)); }
  friend bool operator==(const Rotate&, const Rotate&) = default;
};
state::OutcomeOr Apply(state::Effects& effects, const Rotate& rotate);

}  // namespace konsul::idempotency

#endif  // KONSUL_CORE_IDEMPOTENCY_RECEIPTS_H_
