// What a restore makes of the state: the rows of a snapshot take the place of the present ones, and
// every promise to clients holds across it (docs/reference/api/snapshot.md).
//
// A restore is a change like any other. What is in the snapshot as it is in the tables keeps its
// indexes; what differs has the index of the restore; what the snapshot does not have is deleted at
// that index. So no index goes back, whatever history the snapshot is of, and a key that changed
// has another ModifyIndex than before. A lock that has another holder afterwards has a higher
// LockIndex than ever, and whoever lost one leaves its lock delay behind. The TTLs of sessions
// begin anew. Events are not part of a restore.
//
// That is so as long as the snapshot is of this cluster's own history. Clients who come from
// another one have seen indexes that mean something else here; so whatever is not above all of
// these counts as changed, too.
//
// Rows that follow from others (who holds what, which session is of which node) are computed, not
// taken over.
#ifndef KONSUL_CORE_SNAPSHOT_RESTORATION_H_
#define KONSUL_CORE_SNAPSHOT_RESTORATION_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "core/base/ids.h"
#include "core/session/remainder.h"
#include "core/snapshot/records.h"
#include "core/state/snapshot_rows.h"
#include "core/state/table_store.h"

namespace konsul::snapshot {

// Merges a snapshot into the present tables, once. Deterministic.
class Restoration {
 public:
  struct Summary {
    ChangesByTable tables;
    uint64_t locks_lost = 0;  // by sessions that hold them now
    const ChangeCounts& of(state::Table table) const { return tables.of(table); }
  };

  // `present` is a transaction that may be held for long (TableStore::Freeze). `index` is that of
  // the restore, `seen` as in snapshot::Restore and below it.
  Restoration(const state::ReadTxn& present, Index index, uint64_t seen, size_t max_tombstones);

  // Told of each row that people know and that will differ, with "[NAMESPACE] " before its name
  // outside the default one. Optional.
  using OnChange = std::function<void(Change, state::Table, absl::string_view key)>;
  void OnEachChange(OnChange on_change) { on_change_ = std::move(on_change); }

  // Reads `incoming`, the rows of a snapshot, and gives out the rows of all tables but kMeta in
  // ascending order. Calls `yield`, which may suspend, every now and then. InvalidArgument when the
  // rows contradict themselves: says which and why. Other errors are those of its arguments.
  using Emit =
      absl::FunctionRef<absl::Status(state::Table, absl::string_view key, absl::string_view value)>;
  using Yield = absl::FunctionRef<absl::Status()>;
  absl::Status Run(state::RowSource& incoming, Emit emit, Yield yield);

  // After Run: the rows of kMeta, without those that say where the state machine stands.
  std::map<std::string, std::string> MetaRows() const;
  const Summary& summary() const { return summary_; }

 private:
  class Incoming;
  class ScopeRows;
  using MaybeBytes = std::optional<absl::string_view>;
  // One key of a table: what is there now, what the snapshot has; one of both at least.
  using Merger =
      absl::FunctionRef<absl::Status(absl::string_view key, MaybeBytes now, MaybeBytes incoming)>;

  absl::Status Merge(state::Table table, Incoming& incoming, Merger merger, Yield yield);
  // A table whose records have no rules of their own here.
  template <typename Row>
  absl::Status MergeRows(Incoming& incoming, Emit emit, Yield yield);
  // Remembers the rows that follow from it, and those that must be there.
  template <typename Row>
  void NoteDerived(const Row& row);
  absl::Status MergeKey(absl::string_view key, MaybeBytes now, MaybeBytes incoming, Emit emit);
  absl::Status MergeSession(absl::string_view id, MaybeBytes now, MaybeBytes incoming, Emit emit);
  absl::Status MergeDelay(absl::string_view key, MaybeBytes now, MaybeBytes incoming);
  // The rows that follow from the sessions and what they hold.
  absl::Status EmitSessionRows(Emit emit);
  // The session, node or check that a remainder names may be missing from the snapshot.
  void Resume(session::Remainder& rest);
  // Those of `derived_` in tables before `end`.
  absl::Status EmitDerived(state::Table end, Emit emit, Yield yield);
  absl::Status MergeScopes(Incoming& incoming, Emit emit, Yield yield);
  absl::Status MergeScope(uint64_t scope, const std::string& name, Incoming& incoming, Emit emit,
                          Yield yield);
  // A row of the snapshot refers to this node. False if it is not among the nodes merged so far.
  bool UsesNode(absl::string_view node);
  absl::Status LoadTombstones();
  absl::Status LoseLock(absl::string_view key, absl::string_view session);
  // What was at `index` and is as it was.
  uint64_t Kept(uint64_t index) const { return index > seen_ ? index : index_; }
  // Counts, and tells of it.
  void Note(state::Table table, absl::string_view key, bool is_there, bool is_incoming, bool same);

  const state::ReadTxn& present_;
  const uint64_t index_;
  const uint64_t seen_;
  const size_t max_tombstones_;
  const Restoration* outer_ = nullptr;      // of all tables, if this restores a namespace
  std::map<uint64_t, std::string> scopes_;  // the snapshot's namespaces, by ID
  OnChange on_change_;
  Summary summary_;
  // Slots of restored locks are beyond those of any command (core/kv/rules.cc).
  uint64_t slot_ = uint64_t{1} << 63;
  uint64_t tombstones_dropped_ = 0;
  std::map<std::string, uint64_t> tombstones_;
  std::map<std::string, std::string> held_;             // rows of kSessionKeys
  std::map<std::string, std::string> missing_holders_;  // session ID -> a key that it holds
  std::map<std::string, std::string> lost_delays_;      // rows of kLockDelays
  std::map<std::string, std::string> delays_;
  std::set<std::string> sessions_;
  std::set<std::string> with_ttl_;
  std::set<std::string> node_sessions_;
  std::set<std::string> check_sessions_;
  std::set<std::string> nodes_;
  std::set<std::pair<state::Table, std::string>> needed_;  // rows that others depend on
  std::map<std::pair<state::Table, std::string>, std::string> derived_;  // from the catalog's
};

}  // namespace konsul::snapshot

#endif  // KONSUL_CORE_SNAPSHOT_RESTORATION_H_
