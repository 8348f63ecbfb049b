// What remains of deleted keys, so that the index of a query never goes back: a deletion leaves
// key -> index of the deletion in table kTombstones, until the key is written again.
//
// A cluster that creates and deletes for ever must not grow for ever, so only a fixed number of
// tombstones is kept: the oldest go first, by (index, key), and the highest index that went is
// remembered in kMeta ("kv.dropped"). A query that finds no key answers at least that index: it may
// be higher than needed, never too low. Dropping depends on the applied commands alone, so all
// replicas drop the same.
//
// A tree with more keys than that limit raises "kv.dropped" to the index of its deletion anyway, so
// it can be deleted as a range, without a tombstone for any key.
#ifndef KONSUL_CORE_STATE_TOMBSTONES_H_
#define KONSUL_CORE_STATE_TOMBSTONES_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/state/effects.h"
#include "core/state/table_store.h"

namespace konsul::state {

inline constexpr size_t kTombstonesMax = 4096;

// Owned by the state machine. Holds the age order in memory; the table is the truth.
class Tombstones {
 public:
  // Whether a trigger on kKv records deletions of any key with this prefix.
  using Recorded = absl::StatusOr<bool> (*)(const ReadTxn& txn, absl::string_view prefix);

  // `limit` must be the same on every server of a cluster. Without `recorded`, no tree is a range.
  explicit Tombstones(size_t limit, Recorded recorded = nullptr)
      : limit_(limit), recorded_(recorded) {}

  // Reads the table anew: at the start, and after a write transaction was given up. DataLoss.
  absl::Status Load(const ReadTxn& txn);

  // Those of a namespace, which has `limit` of its own. Loaded from `view` at the first use after
  // Load, which also ends the life of the result.
  absl::StatusOr<Tombstones*> Of(uint64_t scope, const ReadTxn& view);
  // Frees those of a namespace; Of loads them again.
  void Forget(uint64_t scope) { scoped_.erase(scope); }

  // The command deletes `key`.
  absl::Status Add(Effects& effects, absl::string_view key);
  // As Add, for many of one command, ascending. The first ones would be dropped for the last ones
  // at once, so only these are kept.
  class Many {
   public:
    explicit Many(Tombstones& tombstones) : tombstones_(tombstones) {}
    void Add(std::string key);
    // Adds them all.
    absl::Status Finish(Effects& effects);

   private:
    Tombstones& tombstones_;
    std::deque<std::string> last_;
    bool dropped_ = false;
  };
  // Whether the keys with this prefix are deleted as a range. Reads at most `limit` + 1 of them.
  // From kLevelShares, the keys of the command's earlier trees count too, unless this one is tiny.
  absl::StatusOr<bool> IsRange(const ReadTxn& txn, absl::string_view prefix,
                               size_t deleted_before) const;
  // The command deletes such a range.
  static absl::Status AddRange(Effects& effects);
  // `key` exists again.
  absl::Status Remove(Effects& effects, absl::string_view key);

  size_t size() const { return by_age_.size(); }
  // Counts calls that changed it, or those of a namespace.
  uint64_t changes() const { return changes_; }

 private:
  absl::Status DropOldest(Effects& effects);
  void Changed() {
    ++changes_;
    if (root_ != nullptr) ++root_->changes_;
  }

  size_t limit_;
  Recorded recorded_;
  uint64_t changes_ = 0;
  std::set<std::pair<uint64_t, std::string>> by_age_;
  Tombstones* root_ = nullptr;
  std::map<uint64_t, std::unique_ptr<Tombstones>> scoped_;
};

}  // namespace konsul::state

#endif  // KONSUL_CORE_STATE_TOMBSTONES_H_
