// The only way in which a command reads and changes tables: each change goes into the digest as
// well, to those who watch it, and into the history of changes; and a command that touches many
// rows gives way to other fibers in between.
#ifndef KONSUL_CORE_STATE_EFFECTS_H_
#define KONSUL_CORE_STATE_EFFECTS_H_

#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "absl/types/span.h"
#include "core/base/hash.h"
#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/state/change_log.h"
#include "core/state/pace.h"
#include "core/state/table_store.h"
#include "core/state/watch_index.h"

namespace konsul::state {

class Effects;
class Scopes;
class Tombstones;

// Runs when a row of `table` is put or deleted (no value), within the same command. So the catalog
// can end sessions without including core/session.
struct Trigger {
  Table table;
  absl::Status (*run)(Effects& effects, absl::string_view key,
                      std::optional<absl::string_view> value);
  bool before = false;  // runs while the row still has its previous value
  bool scoped = false;  // runs in every namespace, not only in the default one
};

// Rows that a trial has mentioned (Effects::Mention), for whoever does then what was tried.
using Mentions = std::set<std::pair<Table, std::string>>;

// Lives while one command is applied. Any call may suspend (pace.h). Errors mean that the store
// failed, or that the fiber was cancelled.
class Effects {
 public:
  // Those who are told of changes; each may be null. `changes` has begun the command.
  struct Listeners {
    WatchIndex* watches = nullptr;
    ChangeLog* changes = nullptr;
    Mentions* mentions = nullptr;  // instead of the others
    Scopes* scopes = nullptr;      // the listeners of other namespaces than the default
  };
  Effects(WriteTxn& txn, Index index, Tombstones& tombstones, absl::Span<const Trigger> triggers,
          RollingHash& digest, Listeners listeners, Pace& pace, Duration asked = {})
      : txn_(txn, pace),
        index_(index),
        asked_(asked),
        tombstones_(tombstones),
        triggers_(triggers),
        digest_(digest),
        listeners_(listeners),
        pace_(pace) {}
  // The same command, tried on other tables: nobody is told, and the digest is not the command's.
  Effects On(WriteTxn& trial, RollingHash& digest, Mentions& mentions) const {
    Effects effects(trial, index_, tombstones_, triggers_, digest, {.mentions = &mentions}, pace_,
                    asked_);
    effects.author_ = author_;
    effects.scoped_ = scoped_;
    return effects;
  }
  // The same command in a namespace (scope.h), whose `view` reports the changes to this object.
  Effects In(WriteTxn& view, Tombstones& tombstones, RollingHash& digest,
             Mentions& mentions) const {
    Effects effects(view, index_, tombstones, triggers_, digest, {.mentions = &mentions}, pace_,
                    asked_);
    effects.author_ = author_;
    effects.scoped_ = true;
    return effects;
  }

  // The tables as the command has left them so far. What is read from them is gone with the next
  // change.
  const ReadTxn& read() const { return txn_; }
  // Of the command, as clients see it.
  Index index() const { return index_; }
  // When it was asked for, since the Unix epoch, as the server says that was asked; 0: it did not
  // say. It may be wrong by any amount.
  Duration asked() const { return asked_; }
  void SetAsked(Duration asked) {
    asked_ = asked;
    if (outer_ != nullptr) outer_->SetAsked(asked);
  }
  // `outer` stores what this object writes, and needs the time for its journal.
  void ShareAskedWith(Effects& outer) { outer_ = &outer; }
  // The caller that sent the command, for KV history; empty: unknown. Points into the command.
  absl::string_view author() const { return author_; }
  void SetAuthor(absl::string_view author) { author_ = author; }
  Tombstones& tombstones() { return tombstones_; }
  Pace& pace() const { return pace_; }
  // Whether a replicated table was changed through this object.
  bool wrote_replicated() const { return wrote_replicated_; }
  // Counts the keys of trees that were deleted one by one through this object, by their weight.
  size_t& tree_keys_deleted() { return tree_keys_deleted_; }

  // Both also keep the index of the table's last change, and of its last removal (TableInfo), and
  // run the triggers. `key` and `value` may not lie in the tables.
  absl::Status Put(Table table, absl::string_view key, absl::string_view value);
  absl::Status Delete(Table table, absl::string_view key);
  // Deletes all rows with this prefix without visiting them. Runs no triggers and updates no index.
  absl::Status DeletePrefix(Table table, absl::string_view prefix);
  // The row stays as it is, but what it stands for has changed: for change streams of that.
  void Mention(Table table, absl::string_view key);
  // Changes the row without updating those indexes or running triggers: for changes that a trial
  // (core/state/overlay.h) has worked out already. No value: a deletion.
  absl::Status Replay(Table table, absl::string_view key, std::optional<absl::string_view> value);

 private:
  absl::Status PutIndex(absl::string_view name);
  absl::Status Pull(Table table, absl::string_view key, std::optional<absl::string_view> value,
                    bool before);

  PacedTxn txn_;
  const Index index_;
  Duration asked_;
  Effects* outer_ = nullptr;
  absl::string_view author_;
  bool scoped_ = false;
  bool wrote_replicated_ = false;
  size_t tree_keys_deleted_ = 0;
  Tombstones& tombstones_;
  const absl::Span<const Trigger> triggers_;
  RollingHash& digest_;
  const Listeners listeners_;
  Pace& pace_;
};

}  // namespace konsul::state

#endif  // KONSUL_CORE_STATE_EFFECTS_H_
