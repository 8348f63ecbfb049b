// The commands of KV history. Deterministic; Apply suspends as Effects does, and its errors are the
// store's. A command that is refused changes nothing.
#ifndef KONSUL_CORE_KV_HISTORY_COMMANDS_H_
#define KONSUL_CORE_KV_HISTORY_COMMANDS_H_

#include <cstddef>
#include <cstdint>
#include <string>

#include "absl/status/statusor.h"
#include "core/base/time.h"
#include "core/kv/entry.h"
#include "core/kv/history/reader.h"
#include "core/record/field.h"
#include "core/state/command_policy.h"
#include "core/state/effects.h"
#include "core/state/level.h"
#include "core/state/outcome.h"
#include "core/state/table_store.h"

namespace konsul::schema {
class Checker;
}

namespace konsul::history {

inline constexpr size_t kRollbackKeysMax = 10'000;
inline constexpr size_t kRollbackBytesMax = 16 << 20;

// Creates a rule or changes its limits. A limit of 0 keeps the current or default value.
struct SetRule {
  std::string prefix;
  uint64_t max_versions = 0;
  Duration max_age = {};
  uint64_t max_bytes = 0;
  Duration asked = {};

  static constexpr uint8_t kCommand = 25;
  static constexpr uint64_t kLevel = state::kLevelHistory;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kChecked;
  static constexpr auto Fields() {
    using record::Hidden;
    return record::List(Hidden(&SetRule::prefix, 0), Hidden(&SetRule::max_versions, 1),
                        Hidden(&SetRule::max_age, 2), Hidden(&SetRule::max_bytes, 3),
                        Hidden(&SetRule::asked, 4));
  }
  friend bool operator==(const SetRule&, const SetRule&) = default;
};

// Its versions become unreadable at once; Upkeep removes them. No success without such a rule.
struct DeleteRule {
  std::string prefix;

  static constexpr uint8_t kCommand = 26;
  static constexpr uint64_t kLevel = state::kLevelHistory;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kCleanup;
  static constexpr bool kAddsNothing = true;
  static constexpr auto Fields() { return record::List(record::Hidden(&DeleteRule::prefix, 0)); }
  friend bool operator==(const DeleteRule&, const DeleteRule&) = default;
};

// Proposed by the leader: RunUpkeep in recorder.h.
struct Upkeep {
  Duration asked = {};

  static constexpr uint8_t kCommand = 27;
  static constexpr uint64_t kLevel = state::kLevelHistory;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kCleanup;
  static constexpr bool kAddsNothing = true;
  static constexpr auto Fields() { return record::List(record::Hidden(&Upkeep::asked, 0)); }
  friend bool operator==(const Upkeep&, const Upkeep&) = default;
};

// Restores the values and flags of a scope. ResultOf decodes its outcome.
struct Rollback {
  Scope scope;
  Point point;
  kv::Condition cas = std::nullopt;  // nothing in the scope may have changed after this index
  Duration asked = {};
  std::string author = {};
  // Only where keys have a schema: schema::IsStale, and the digest of the validated values.
  uint64_t validated = 0;
  std::string digest = {};

  static constexpr uint8_t kCommand = 28;
  static constexpr uint64_t kLevel = state::kLevelHistory;
  static constexpr auto kWrites = state::Writes::kListed;
  static constexpr auto kInNamespace = state::InNamespace::kChecked;
  state::WrittenRows ListWrites() const;
  static constexpr auto Fields() {
    using record::Hidden;
    return record::List(Hidden(&Rollback::scope, 0), Hidden(&Rollback::point, 1),
                        Hidden(&Rollback::cas, 2), Hidden(&Rollback::asked, 3),
                        record::Bytes("", &Rollback::author, 4), Hidden(&Rollback::validated, 5),
                        Hidden(&Rollback::digest, 6));
  }
  friend bool operator==(const Rollback&, const Rollback&) = default;
};

struct RollbackResult {
  uint64_t index = 0;
  uint64_t created = 0;
  uint64_t updated = 0;
  uint64_t deleted = 0;

  static constexpr auto Fields() {
    using record::Field;
    return record::List(
        Field("Index", &RollbackResult::index, 0)
            .About("The index of the rollback; after a dry run, the value to pass as `cas`."),
        Field("Created", &RollbackResult::created, 1),
        Field("Updated", &RollbackResult::updated, 2),
        Field("Deleted", &RollbackResult::deleted, 3));
  }
  friend bool operator==(const RollbackResult&, const RollbackResult&) = default;
};

state::OutcomeOr Apply(state::Effects& effects, const SetRule& set);
state::OutcomeOr Apply(state::Effects& effects, const DeleteRule& deletion);
state::OutcomeOr Apply(state::Effects& effects, const Upkeep& upkeep);
state::OutcomeOr Apply(state::Effects& effects, const Rollback& rollback);

// What a rollback would do to tables at index `now`, and what one did. Errors: those of Reader;
// InvalidArgument for an index after `now`; FailedPrecondition for a conflict or a locked key;
// OutOfRange beyond the size limit.
absl::StatusOr<RollbackResult> Preview(const state::ReadTxn& txn, const Rollback& rollback,
                                       uint64_t now);
// Likewise, and InvalidArgument if a value violates a schema. Sets Rollback::digest.
absl::StatusOr<RollbackResult> Preview(schema::Checker& checker, Rollback& rollback, uint64_t now);
absl::StatusOr<RollbackResult> ResultOf(const state::Outcome& outcome);

// InvalidArgument if the point is an index after `now`.
absl::Status CheckReached(Point point, uint64_t now);

}  // namespace konsul::history

#endif  // KONSUL_CORE_KV_HISTORY_COMMANDS_H_
