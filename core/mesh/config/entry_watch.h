// Lets a blocking query watch exactly the config entries that it reads or misses.
//
// A query must name what it watches before it first suspends, but one entry decides which are read
// next. So the first reads bypass the query's tables, and never suspend. A query that reads more
// than fits a time slice, or scans, watches whole tables instead.
#ifndef KONSUL_CORE_MESH_CONFIG_ENTRY_WATCH_H_
#define KONSUL_CORE_MESH_CONFIG_ENTRY_WATCH_H_

#include <algorithm>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/string_view.h"
#include "core/api/long_reads.h"
#include "core/api/node.h"
#include "core/state/table.h"
#include "core/state/table_store.h"
#include "core/state/watch_index.h"

namespace konsul::mesh {

// Made at the start of an api::Query, from its arguments, and destroyed before it returns. All of
// the query's reads must go through it.
class EntryWatch final : public state::ReadTxn {
 public:
  // `wide` are the tables that Widen watches.
  EntryWatch(api::Node& node, const state::ReadTxn& txn, state::WatchSet& watches,
             std::vector<state::Table> wide = {state::Table::kConfigEntries})
      : txn_(txn),
        watches_(watches),
        wide_(std::move(wide)),
        direct_(node.store.Read()),
        room_(node.long_reads.options().piece_bytes) {}

  // Earlier results become invalid.
  void Widen() const {
    if (direct_ == nullptr) return;
    direct_.reset();
    for (const state::Table table : wide_) watches_.Prefix(table, "");
  }

  // Counts other work of the query. Returns the tables that have to pace it, once it may suspend.
  const state::ReadTxn* Spend(size_t bytes) const {
    room_ -= std::min(room_, bytes);
    if (room_ == 0) Widen();
    return direct_ == nullptr ? &txn_ : nullptr;
  }

  // A result is valid until the next call.
  std::optional<absl::string_view> Get(state::Table table, absl::string_view key) const override {
    if (room_ == 0) Widen();
    if (direct_ == nullptr) return txn_.Get(table, key);
    const std::optional<absl::string_view> value = direct_->Get(table, key);
    if (table == state::Table::kConfigEntries) {
      watches_.Key(table, key);
      room_ -= std::min(room_, api::LongReads::kRowBytes + value.value_or("").size());
    }
    return value;
  }

  void Scan(state::Table table, absl::string_view from,
            const std::function<bool(absl::string_view, absl::string_view)>& visit) const override {
    Widen();
    txn_.Scan(table, from, visit);
  }

 private:
  const state::ReadTxn& txn_;
  state::WatchSet& watches_;
  const std::vector<state::Table> wide_;
  mutable std::unique_ptr<state::ReadTxn> direct_;  // the same moment as txn_; null: widened
  mutable size_t room_;
};

}  // namespace konsul::mesh

#endif  // KONSUL_CORE_MESH_CONFIG_ENTRY_WATCH_H_
