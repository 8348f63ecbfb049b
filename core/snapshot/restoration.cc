#include "core/snapshot/restoration.h"

#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/catalog/node_ids.h"
#include "core/catalog/tables.h"
#include "core/kv/history/records.h"
#include "core/query/query.h"
#include "core/snapshot/incoming.h"
#include "core/state/keys.h"
#include "core/state/level.h"
#include "core/state/meta.h"
#include "core/state/pace.h"
#include "core/state/rows.h"
#include "core/state/table_info.h"
#include "core/state/table_rows.h"
#include "core/tenancy/tenant/namespace.h"

namespace konsul::snapshot {
namespace {

using state::EncodeU64;
using state::Table;

constexpr size_t kRowsPerTurn = state::Pace::kRowsPerTurnMax;

// The rows of one table as they are, some at a time.
class Present {
 public:
  Present(const state::ReadTxn& txn, Table table) : txn_(txn), table_(table) { Fill(); }
  bool done() const { return next_ == rows_.size(); }
  absl::string_view key() const { return rows_[next_].key; }
  absl::string_view value() const { return rows_[next_].value; }
  void Advance() {
    if (++next_ == rows_.size()) Fill();
  }

 private:
  void Fill() {
    if (!rows_.empty()) from_ = absl::StrCat(rows_.back().key, absl::string_view("\0", 1));
    rows_.Clear();
    next_ = 0;
    txn_.Scan(table_, from_, [&](absl::string_view key, absl::string_view value) {
      rows_.Add(table_, key, value);
      return rows_.size() < kRowsPerTurn;
    });
  }

  const state::ReadTxn& txn_;
  const Table table_;
  std::string from_;
  state::ScannedRows rows_;
  size_t next_ = 0;
};

}  // namespace

Restoration::Restoration(const state::ReadTxn& present, Index index, uint64_t seen,
                         size_t max_tombstones)
    : present_(present), index_(index.value), seen_(seen), max_tombstones_(max_tombstones) {}

absl::Status Restoration::Merge(Table table, Incoming& incoming, Merger merger, Yield yield) {
  Present present(present_, table);
  for (int rows = 1; !present.done() || incoming.Has(table); ++rows) {
    if (rows % kRowsPerTurn == 0) KONSUL_RETURN_IF_ERROR(yield());
    const bool is_incoming =
        incoming.Has(table) && (present.done() || incoming.key() <= present.key());
    const bool is_there =
        !present.done() && (!incoming.Has(table) || present.key() <= incoming.key());
    KONSUL_RETURN_IF_ERROR(merger(is_there ? present.key() : incoming.key(),
                                  is_there ? MaybeBytes(present.value()) : std::nullopt,
                                  is_incoming ? MaybeBytes(incoming.value()) : std::nullopt));
    if (is_there) present.Advance();
    if (is_incoming) KONSUL_RETURN_IF_ERROR(incoming.Advance());
  }
  return absl::OkStatus();
}

void Restoration::Note(Table table, absl::string_view key, bool is_there, bool is_incoming,
                       bool same) {
  ChangeCounts& counts = summary_.tables.of(table);
  if (same) {
    ++counts.unchanged;
    return;
  }
  const Change change = !is_there      ? Change::kAdded
                        : !is_incoming ? Change::kRemoved
                                       : Change::kChanged;
  counts.Add(change);
  if (on_change_) on_change_(change, table, history::NameOfRow(table, key));
}

bool Restoration::UsesNode(absl::string_view node) {
  const std::string key = state::NodeKey(node);
  if (outer_ == nullptr) return nodes_.contains(key);
  if (!outer_->nodes_.contains(key)) return false;
  derived_[{Table::kNodeScopes, key}] = "";
  return true;
}

template <typename Row>
void Restoration::NoteDerived(const Row& row) {
  if constexpr (std::is_same_v<Row, catalog::Node>) {
    nodes_.insert(row.Key());
    if (!row.id.empty() && state::LevelOf(present_) >= catalog::kLevelNodeIds) {
      derived_[{state::Table::kNodeIds, catalog::NodeIdPrefix(row.id) + row.Key()}] = "";
    }
  }
  if constexpr (requires { catalog::RowOf(row); }) {
    const catalog::DerivedRow derived = catalog::RowOf(row);
    derived_.emplace(std::pair(derived.table, derived.key), "");
  }
  if constexpr (std::is_same_v<Row, catalog::Service>) {
    derived_[{Table::kServiceChanges, state::ServiceNameKey(row.name)}] = EncodeU64(index_);
  }
  if constexpr (requires(api::Restored restored) { OnRestore(row, restored); }) {
    api::Restored restored;
    OnRestore(row, restored);
    for (const auto& [id, value] : restored.derived) {
      // Each version of a key contributes a part of that key's row.
      if (id.first == Table::kKvVersionKeys) {
        derived_[id] += value;
      } else {
        derived_[id] = value;
      }
    }
    for (const auto& [table, key] : restored.needed) {
      if (table != Table::kSessions || !sessions_.contains(key)) needed_.emplace(table, key);
    }
  }
  if constexpr (std::is_same_v<Row, catalog::Check>) {
    if (!row.service_id.empty()) {
      needed_.emplace(Table::kServices, state::ServiceKey(row.node, row.service_id));
    }
  }
}

void Restoration::Resume(session::Remainder& rest) {
  if (rest.index == Table::kSessionKeys) {
    missing_holders_.erase(rest.prefix);
    return;
  }
  // Restored sessions can have this index as their CreateIndex.
  rest.failed_at = index_;
  const Table failed = rest.index == Table::kNodeSessions ? Table::kNodes : Table::kChecks;
  needed_.erase({failed, rest.prefix.substr(0, rest.prefix.size() - 1)});
}

template <typename Row>
absl::Status Restoration::MergeRows(Incoming& incoming, Emit emit, Yield yield) {
  const auto merge = [&](absl::string_view key, MaybeBytes now, MaybeBytes bytes) -> absl::Status {
    if (now && requires { Row::kOutlivesRestore; }) bytes = now;
    if (!bytes) {
      Note(Row::kTable, key, true, false, false);
      return absl::OkStatus();
    }
    absl::StatusOr<Row> decoded = record::Decode<Row>(*bytes);
    const absl::Status valid = decoded.ok() ? decoded->Validate() : decoded.status();
    if (!valid.ok()) return InvalidRow(Row::kTable, key, valid.message());
    Row row = *std::move(decoded);
    if (row.Key() != key) {
      return InvalidRow(Row::kTable, key, "another name than that of its row");
    }
    std::optional<Row> before;
    if (now) {
      KONSUL_ASSIGN_OR_RETURN(before, record::Decode<Row>(*now));
    }
    if constexpr (state::InfoOf(Row::kTable).owner == Table::kNodes) {
      if (!UsesNode(row.node)) {
        return InvalidRow(Row::kTable, key, "its node is missing");
      }
    }
    if constexpr (std::is_same_v<Row, tenant::Namespace>) {
      if (row.id != 0 && !scopes_.emplace(row.id, row.name).second) {
        return InvalidRow(Row::kTable, key, "another namespace has its ID");
      }
    }
    if constexpr (std::is_same_v<Row, session::Remainder>) Resume(row);
    bool same = before == row;
    if constexpr (requires { row.modify_index; }) {
      same = before && state::SameRow(row, *before);
      const uint64_t modified = same ? Kept(before->modify_index) : index_;
      if constexpr (requires { row.RestoredAt(index_); }) {
        if (!same || modified == index_) row.RestoredAt(index_);
      }
      row.create_index = before ? Kept(before->create_index) : index_;
      row.modify_index = modified;
    }
    Note(Row::kTable, key, now.has_value(), true, same);
    needed_.erase({Row::kTable, std::string(key)});
    NoteDerived(row);
    return emit(Row::kTable, key, record::Encode(row));
  };
  return Merge(Row::kTable, incoming, merge, yield);
}

absl::Status Restoration::EmitSessionRows(Emit emit) {
  for (const auto& [row, key] : held_) {
    const std::string id = row.substr(0, state::kSessionIdSize);
    if (!sessions_.contains(id)) missing_holders_.emplace(id, key);
    KONSUL_RETURN_IF_ERROR(emit(Table::kSessionKeys, row, key));
  }
  const auto emit_all = [&](Table table, const std::set<std::string>& keys,
                            const std::string& value) {
    for (const std::string& key : keys) KONSUL_RETURN_IF_ERROR(emit(table, key, value));
    return absl::OkStatus();
  };
  KONSUL_RETURN_IF_ERROR(emit_all(Table::kNodeSessions, node_sessions_, ""));
  KONSUL_RETURN_IF_ERROR(emit_all(Table::kCheckSessions, check_sessions_, ""));
  return emit_all(Table::kRenewals, with_ttl_, EncodeU64(index_));
}

absl::Status Restoration::Run(state::RowSource& rows, Emit emit, Yield yield) {
  const auto merge = [&](Table table, Incoming& incoming, auto member) {
    return Merge(
        table, incoming,
        [&](absl::string_view key, MaybeBytes now, MaybeBytes bytes) {
          return (this->*member)(key, now, bytes, emit);
        },
        yield);
  };
  Incoming incoming(rows);
  KONSUL_RETURN_IF_ERROR(incoming.Advance());
  KONSUL_RETURN_IF_ERROR(LoadTombstones());
  KONSUL_RETURN_IF_ERROR(merge(Table::kKv, incoming, &Restoration::MergeKey));
  // Keys that are not there may have been, for others.
  if (seen_ > 0) tombstones_dropped_ = index_;
  // All that are new are of one age, so none of them can be dropped before another.
  if (tombstones_dropped_ > 0) tombstones_.clear();
  for (const auto& [key, index] : tombstones_) {
    KONSUL_RETURN_IF_ERROR(emit(Table::kTombstones, key, EncodeU64(index)));
  }
  KONSUL_RETURN_IF_ERROR(merge(Table::kSessions, incoming, &Restoration::MergeSession));
  KONSUL_RETURN_IF_ERROR(EmitSessionRows(emit));
  const auto merge_delay = [&](auto key, auto now, auto bytes) {
    return MergeDelay(key, now, bytes);
  };
  KONSUL_RETURN_IF_ERROR(Merge(Table::kLockDelays, incoming, merge_delay, yield));
  for (const auto& [key, delay] : lost_delays_) delays_[key] = delay;
  for (const auto& [key, delay] : delays_) {
    KONSUL_RETURN_IF_ERROR(emit(Table::kLockDelays, key, delay));
  }
  // The rest follows no rules of its own.
  const auto merge_rows = [&]<typename Record>() -> absl::Status {
    if constexpr (requires(const Record& record) { record.Validate(); }) {
      return MergeRows<Record>(incoming, emit, yield);
    } else {
      static_assert(Record::kTable <= Table::kLockDelays || !state::InfoOf(Record::kTable).restored,
                    "a restored record needs Validate()");
      const auto keep = [&](auto key, auto now, auto) { return emit(Record::kTable, key, *now); };
      return Merge(Record::kTable, incoming, keep, yield);
    }
  };
  for (const state::TableInfo& info : state::kTables) {
    if (info.table <= Table::kLockDelays) continue;
    if (outer_ != nullptr) {
      if (!info.scoped) continue;
      // All tables of a namespace are stored in one.
      KONSUL_RETURN_IF_ERROR(EmitDerived(info.table, emit, yield));
    }
    KONSUL_RETURN_IF_ERROR(info.table == Table::kScoped
                               ? MergeScopes(incoming, emit, yield)
                               : VisitRecord(info.table, absl::OkStatus(), merge_rows));
  }
  if (!missing_holders_.empty()) {
    return InvalidRow(Table::kKv, missing_holders_.begin()->second,
                      "held by a session that is not there");
  }
  if (!needed_.empty()) {
    const auto& [table, key] = *needed_.begin();
    return InvalidRow(table, key,
                      table == Table::kServices   ? "missing, though a check depends on it"
                      : table == Table::kSessions ? "missing, though a prepared query has it"
                                                  : "missing, though a session depends on it");
  }
  return EmitDerived(Table::kNone, emit, yield);
}

absl::Status Restoration::EmitDerived(Table end, Emit emit, Yield yield) {
  for (int rows = 1; !derived_.empty() && derived_.begin()->first.first < end; ++rows) {
    if (rows % kRowsPerTurn == 0) KONSUL_RETURN_IF_ERROR(yield());
    const auto row = derived_.extract(derived_.begin());
    KONSUL_RETURN_IF_ERROR(emit(row.key().first, row.key().second, row.mapped()));
  }
  return absl::OkStatus();
}

std::map<std::string, std::string> Restoration::MetaRows() const {
  std::map<std::string, std::string> rows;
  present_.Scan(Table::kMeta, "", [&](absl::string_view key, absl::string_view value) {
    rows.emplace(key, value);
    return true;
  });
  rows.erase(std::string(state::kMetaStaged));
  rows.erase(std::string(state::kMetaApplied));
  rows.erase(std::string(state::kMetaDigest));
  for (const state::TableInfo& info : state::kTables) {
    if (LevelOf(info.table) > state::LevelOf(present_)) continue;
    if (outer_ != nullptr && info.table == Table::kProxyReports &&
        state::LevelOf(present_) < state::kLevelZones) {
      continue;
    }
    // Tables without a noun follow from others, and all of their rows are new.
    if (!info.noun.empty() && summary_.of(info.table).all() == 0 && seen_ == 0) continue;
    for (const absl::string_view name : {info.changed, info.removed}) {
      if (!name.empty()) rows[std::string(name)] = EncodeU64(index_);
    }
  }
  if (summary_.of(Table::kKvHistoryRules).all() > 0) {
    rows[std::string(history::kMetaRules)] = EncodeU64(index_);
  }
  if (tombstones_dropped_ > 0) {
    rows[std::string(state::kMetaKvDropped)] = EncodeU64(tombstones_dropped_);
  }
  return rows;
}

}  // namespace konsul::snapshot
