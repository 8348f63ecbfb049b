// The rows of a restore on their way in: they come in pieces through the log, so that every replica
// has all of them before one command puts them in the place of the present state (restoration.h).
//
// The pieces stand in table kStaged, by number, and kMeta "staged" says whose they are and how many
// there are. Only one restore is under way: one that begins throws away what another has brought.
#ifndef KONSUL_CORE_SNAPSHOT_STAGING_H_
#define KONSUL_CORE_SNAPSHOT_STAGING_H_

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/record/field.h"
#include "core/state/command_policy.h"
#include "core/state/effects.h"
#include "core/state/outcome.h"
#include "core/state/snapshot_rows.h"
#include "core/state/table_store.h"

namespace konsul::snapshot {

// The numbers are stored.
enum class Step : uint8_t { kBegin = 1, kPiece, kCommit, kAbort };

// The command of a restore's steps. Every step but the first may be repeated without harm.
struct Restore {
  absl::string_view id;  // another one for every restore
  Step step = Step::kBegin;
  uint64_t number = 0;          // of the piece, from 0; of a commit: how many pieces there are
  absl::string_view rows = {};  // of a piece: see AppendRow
  // Of a commit: clients may have seen indexes up to here in another history than this cluster's.
  // 0: they have not.
  uint64_t seen = 0;
  // Of a commit: the pieces hold the cluster's own tokens, which are outdated once its credentials
  // reach this epoch. 0: never.
  uint64_t expiry_epoch = 0;

  static constexpr uint8_t kCommand = 12;
  static constexpr auto kWrites = state::Writes::kUnfenced;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  static constexpr auto Fields() {
    return record::List(record::Field("", &Restore::id, 0), record::Field("", &Restore::step, 1),
                        record::Field("", &Restore::number, 2),
                        record::Bytes("", &Restore::rows, 3), record::Field("", &Restore::seen, 4),
                        record::Field("", &Restore::expiry_epoch, 5));
  }
  bool IsValid() const { return step >= Step::kBegin && step <= Step::kAbort; }
  bool IsLong() const { return step == Step::kCommit; }
  friend bool operator==(const Restore&, const Restore&) = default;
};

// The error of a commit at or after its `expiry_epoch`.
inline constexpr char kRotatedMeanwhile[] =
    "nothing was restored, because credentials were being rotated: try again later";

// Begins, takes in a piece, or gives up. Errors mean that the store failed. A commit that gets here
// is one that CheckCommit refuses.
state::OutcomeOr Apply(state::Effects& effects, const Restore& restore);

// How a commit stands with what is staged.
enum class CommitCheck {
  kComplete,  // it holds
  kDone,      // it held before: the command was repeated
  kExpired,   // see Restore::expiry_epoch
  kRefused,
};
absl::StatusOr<CommitCheck> CheckCommit(const state::ReadTxn& txn, const Restore& restore);

// What is staged, as rows. Never suspends; InvalidArgument when a piece is no rows. The transaction
// outlives it.
class StagedRows final : public state::RowSource {
 public:
  explicit StagedRows(const state::ReadTxn& txn) : txn_(txn) {}
  absl::StatusOr<bool> Next(state::Row& row) override;

 private:
  const state::ReadTxn& txn_;
  uint64_t number_ = 0;
  absl::string_view piece_;
};

}  // namespace konsul::snapshot

#endif  // KONSUL_CORE_SNAPSHOT_STAGING_H_
