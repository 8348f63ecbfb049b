// A source's durable record of the latest change of each row, in order, so that a replica catches
// up by the rows that changed; and the list of conflicts (docs/internals/formats/kv.md). Nothing
// suspends but through its `txn` or `effects`; errors are the store's.
#ifndef KONSUL_CORE_FEDERATION_JOURNAL_H_
#define KONSUL_CORE_FEDERATION_JOURNAL_H_

#include <optional>
#include <string>

#include "absl/functional/function_ref.h"
#include "core/federation/records.h"
#include "core/state/effects.h"

namespace konsul::federation {

// Of one stream.
struct Head {
  uint64_t sequence = 0, index = 0;  // of the last change
  uint64_t floor = 0;                // deletions up to this sequence number are forgotten
  uint64_t deletions = 0;            // that are kept
  uint64_t forgotten = 0;            // the latest Stamp::time of those that are not

  static constexpr absl::string_view kNoun = "journal head";
  static constexpr auto Fields() {
    return record::List(Hidden(&Head::sequence, 0), Hidden(&Head::index, 1),
                        Hidden(&Head::floor, 2), Hidden(&Head::deletions, 3),
                        Hidden(&Head::forgotten, 4));
  }
};

// The latest change of one row.
struct Mark {
  uint64_t sequence = 0, index = 0;
  bool deleted = false;
  Version version;
  std::string via;  // the source that it came from, and its history

  static constexpr absl::string_view kNoun = "journal entry";
  static constexpr auto Fields() {
    return record::List(Hidden(&Mark::sequence, 0), Hidden(&Mark::index, 1),
                        Hidden(&Mark::deleted, 2), Hidden(&Mark::version, 3),
                        Hidden(&Mark::via, 4));
  }
};

// Changes whenever the stream does.
std::string HeadKey(absl::string_view stream);
absl::StatusOr<Head> HeadOf(const state::ReadTxn& txn, absl::string_view stream);

// A row that has not changed since its stream began has sequence 0, and the oldest version that
// `self` can have.
absl::StatusOr<Mark> MarkOf(const state::ReadTxn& txn, absl::string_view row,
                            const std::string& self);

// Visits the rows that changed behind `sequence` in order, until `visit` returns false.
void ScanJournal(const state::ReadTxn& txn, absl::string_view stream, uint64_t sequence,
                 absl::FunctionRef<bool(uint64_t sequence, absl::string_view row)> visit);
// The sequence number of the stream's `count`th oldest deletion, or of the last one.
uint64_t OldDeletion(const state::ReadTxn& txn, absl::string_view stream, uint64_t count);

// Moves the row to the end of the journal; sets the mark's sequence and index.
absl::Status Append(state::Effects& effects, absl::string_view stream, absl::string_view row,
                    Mark mark);
// Whether any KV key with this prefix is replicated.
absl::StatusOr<bool> ReplicatesUnder(const state::ReadTxn& txn, absl::string_view prefix);
// As Append, for a write in this datacenter, if the row is in a stream that it serves.
absl::Status NoteWrite(state::Effects& effects, state::Table table, absl::string_view key,
                       bool deleted);

// The trigger before a namespace is deleted or replaced. Its rows go as a range, without triggers.
absl::Status NoteNamespaceEnd(state::Effects& effects, absl::string_view name,
                              std::optional<absl::string_view> value);

absl::Status ForgetDeletions(state::Effects& effects, absl::string_view stream, uint64_t through);
// Empties the stream's journal, before the settings change. Calls `visit` first for each row that
// changed after the index `kept`.
absl::Status Purge(state::Effects& effects, absl::string_view stream, uint64_t kept,
                   absl::FunctionRef<absl::Status(absl::string_view row, const Mark&)> visit);

inline constexpr uint64_t kConflictsMax = 10'000, kConflictBytesMax = 64 << 20;
inline constexpr absl::string_view kMetaConflictsDropped = "conflicts.dropped";  // u64

// Lists the row as it is now. The oldest conflicts make room.
absl::Status AddConflict(state::Effects& effects, absl::string_view kind, absl::string_view row,
                         const Mark& mark, const std::string& winner);
absl::Status ClearConflicts(state::Effects& effects, uint64_t through);

}  // namespace konsul::federation

#endif  // KONSUL_CORE_FEDERATION_JOURNAL_H_
