// The replicated state: committed commands in, tables and results out. What there is to be done is
// listed in table_machine.cc; what a command does is said by the rules.h of its feature. Tables and
// digest: docs/internals/formats/kv.md.
//
// The log of a new cluster begins at 1, but a state that is restored into it may have had clients
// who have seen much higher indexes. So what clients see is not the place in the log but that and
// an offset, which only a restore or a migration raises
// (docs/internals/decisions/0017-indexes-continue-after-a-restore.md).
#ifndef KONSUL_CORE_FEATURES_TABLE_MACHINE_H_
#define KONSUL_CORE_FEATURES_TABLE_MACHINE_H_

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/base/hash.h"
#include "core/base/ids.h"
#include "core/snapshot/staging.h"
#include "core/state/change_log.h"
#include "core/state/effects.h"
#include "core/state/level.h"
#include "core/state/outcome.h"
#include "core/state/state_machine.h"
#include "core/state/table_store.h"
#include "core/state/tombstones.h"
#include "core/state/watch_index.h"

namespace konsul::features {

// As state_machine.h says; in addition, entries must come without gaps, the first one right after
// applied(). A command that this version cannot read fails with an error in its result, on every
// replica alike.
class TableMachine : public state::StateMachine {
 public:
  struct Options {
    // Part of what the state machine computes: the same on every server of a cluster.
    size_t max_tombstones = state::kTombstonesMax;
    // Opening or applying a state of a higher level is FailedPrecondition.
    uint64_t level_max = state::kLevelMax;
  };

  // Goes on where the store stands. The store outlives the machine, and nobody else writes to the
  // tables of the machine. DataLoss when the machine's records there are damaged.
  static absl::StatusOr<std::unique_ptr<TableMachine>> Open(state::TableStore& store,
                                                            Options options);
  static absl::StatusOr<std::unique_ptr<TableMachine>> Open(state::TableStore& store) {
    return Open(store, Options());
  }

  // Tells `watches` of every change from now on, in the turn in which it is committed, and of a
  // restore. They outlive the machine.
  void PublishTo(state::WatchIndex& watches) { listeners_.watches = &watches; }
  // Likewise keeps in `changes` what every command changes. Its history begins here.
  void RecordIn(state::ChangeLog& changes);
  // Likewise for the other namespaces.
  void RouteTo(state::Scopes& scopes);

  using StateMachine::Apply;
  absl::StatusOr<std::vector<std::string>> Apply(absl::Span<const state::Committed> entries,
                                                 state::Pace& pace) override;
  bool AddsNothing(absl::string_view command) const override;
  absl::StatusOr<Frozen> Freeze() override;
  absl::Status Restore(state::RowSource& rows) override;
  Index applied() const override { return applied_; }
  Hash128 digest() const override { return digest_.value(); }
  std::optional<Hash128> DigestAt(Index index) const override;
  uint64_t level() const override { return level_; }

 private:
  TableMachine(state::TableStore& store, Options options);

  // What clients see of an entry, or of a place between two.
  Index Seen(Index in_log) const { return in_log + offset_; }
  // Goes on from what the tables say.
  absl::Status Load();
  // Reads the members that a migration changes.
  absl::Status LoadMigration(const state::ReadTxn& txn);
  absl::Status CheckLevel(uint64_t level) const;
  // In one transaction.
  absl::StatusOr<std::vector<std::string>> ApplyTogether(absl::Span<const state::Committed> entries,
                                                         state::Pace& pace);
  // The commit of a restore, which is no transaction.
  absl::StatusOr<std::string> ApplyRestore(const state::Committed& entry, state::Pace& pace);
  // Puts what is staged in the place of everything. InvalidArgument, with nothing changed, when it
  // makes no sense.
  absl::Status CommitRestore(const state::Committed& entry, const snapshot::Restore& restore,
                             state::Pace& pace);
  // Errors mean that the store failed; a command that fails says so in its result.
  absl::StatusOr<std::vector<std::string>> ApplyIn(state::WriteTxn& txn,
                                                   absl::Span<const state::Committed> entries,
                                                   RollingHash& digest, state::Pace& pace);
  state::OutcomeOr ApplyCommand(state::Effects& effects, absl::string_view command) const;

  state::TableStore& store_;
  std::string refused_;  // why the commit of a restore that is being applied cannot be done
  state::Effects::Listeners listeners_;
  const size_t max_tombstones_;
  const uint64_t level_max_;
  uint64_t level_ = 0;
  // After each of the last entries, the newest last. Ahead of applied_ during a transaction.
  std::deque<Hash128> digests_;
  Index digests_end_;  // of the newest
  state::Tombstones tombstones_;
  bool tombstones_outdated_ = false;
  Index applied_;
  uint64_t offset_ = 0;
  bool is_migrating_ = false;
  RollingHash digest_;
};

}  // namespace konsul::features

#endif  // KONSUL_CORE_FEATURES_TABLE_MACHINE_H_
