// The replicated state machine as the server sees it: committed entries in, results out.
//
// Deterministic: what Apply does depends on the entries and the state only, so that equal indexes
// mean equal digests on every replica. Owned by the server; Apply and Restore are called by its
// apply fiber only.
#ifndef KONSUL_CORE_STATE_STATE_MACHINE_H_
#define KONSUL_CORE_STATE_STATE_MACHINE_H_

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "absl/types/span.h"
#include "core/base/hash.h"
#include "core/base/ids.h"
#include "core/state/pace.h"
#include "core/state/snapshot_rows.h"

namespace konsul::state {

// A committed entry. Entries that are not commands (no-op, configuration) come with no bytes: they
// only move the applied index.
struct Committed {
  Index index;
  absl::string_view command;
};

class StateMachine {
 public:
  virtual ~StateMachine() = default;

  // Applies entries in order in one transaction, the applied index included. One result per entry,
  // an encoded Outcome; empty for one without a command. It may stop behind one that took long:
  // fewer results than entries, but at least one, and the rest is to be handed in again.
  //
  // Suspends at the given pace. Until it returns the old state stands, for readers, for applied(),
  // and after a crash; nothing else is applied, and nobody else writes to the tables. An error is
  // that of the pace, ResourceExhausted (no room for it), or means that the store is unusable:
  // nothing was applied.
  virtual absl::StatusOr<std::vector<std::string>> Apply(absl::Span<const Committed> entries,
                                                         Pace& pace) = 0;
  // All of them, without a pause: for tools and tests. After an error, some may be applied.
  absl::StatusOr<std::vector<std::string>> Apply(absl::Span<const Committed> entries) {
    std::vector<std::string> results;
    while (results.size() < entries.size()) {
      Pace hurry;
      auto some = Apply(entries.subspan(results.size()), hurry);
      if (!some.ok()) return some;
      std::move(some->begin(), some->end(), std::back_inserter(results));
    }
    return results;
  }

  // Whether a command only goes on with, ends or removes what there is, so that it needs next to no
  // room. Never suspends.
  virtual bool AddsNothing(absl::string_view command) const = 0;

  // All rows as of this moment, while applying goes on (one MVCC read transaction). `applied` and
  // `digest` belong to the rows. Must not outlive the state machine; few at a time.
  struct Frozen {
    Index applied;
    Hash128 digest;
    std::unique_ptr<RowSource> rows;
  };
  virtual absl::StatusOr<Frozen> Freeze() = 0;

  // Replaces everything by the rows of a snapshot, in transactions small enough for other fibers to
  // run between them; suspends. Until it has returned OK the old state stands, for readers, for
  // applied(), and after a crash: no half of a snapshot is ever seen. Nothing is applied meanwhile.
  // DataLoss when the rows are no snapshot; ResourceExhausted when the store is full.
  virtual absl::Status Restore(RowSource& rows) = 0;

  // The index of the last entry applied; 0 on an empty store.
  virtual Index applied() const = 0;
  // A running digest over every applied command and its effect.
  virtual Hash128 digest() const = 0;
  // What digest() was at a recently applied index; nothing when that is not remembered.
  virtual std::optional<Hash128> DigestAt(Index /*index*/) const { return std::nullopt; }
  // The cluster's feature level as of applied() (level.h).
  virtual uint64_t level() const { return 0; }
};

}  // namespace konsul::state

#endif  // KONSUL_CORE_STATE_STATE_MACHINE_H_
