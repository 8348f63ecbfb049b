// Streams: the sets of rows that are replicated together, and where each comes from. A table joins
// replication by declaring a stream (core/state/table_info.h). Nothing suspends but through its
// `txn` or `effects`; errors are the store's.
#ifndef KONSUL_CORE_FEDERATION_STREAMS_H_
#define KONSUL_CORE_FEDERATION_STREAMS_H_

#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/federation/records.h"
#include "core/state/effects.h"

namespace konsul::federation {

inline constexpr absl::string_view kAclStream = "acl", kDrStream = "dr";
std::string StreamOf(const Rule& rule);

// The role or the rule of a stream; null when it has none here.
const Role* RoleOf(const Settings& settings, absl::string_view stream);
const Rule* RuleOf(const Settings& settings, absl::string_view stream);

// The stream that a row belongs to if it is replicated; empty for none.
std::string StreamOfRow(const Settings& settings, state::Table table, absl::string_view key);

// The index since which this datacenter journals the stream and serves it; 0: it does not.
uint64_t SourceSince(const Settings& settings, absl::string_view stream);
// Changes when cursors into this datacenter's journal lose their meaning.
std::string HistoryOf(const state::ReadTxn& txn, uint64_t since);
std::string RestoreOf(const state::ReadTxn& txn);

// A stream that this datacenter replicates from another.
struct Inflow {
  std::string stream, source;
  bool shared = false;

  // In table kCursors. The cursors of a stream begin with its name and a zero byte.
  std::string Key() const;
  friend auto operator<=>(const Inflow&, const Inflow&) = default;
};
std::vector<Inflow> InflowsOf(const Settings& settings);
// After a local restore, it is no longer complete and has no history.
absl::StatusOr<Cursor> CursorOf(const state::ReadTxn& txn, const Inflow& inflow);

// The table's number followed by the key, so that a stream's rows have one order.
std::string RowId(state::Table table, absl::string_view key);

struct Kind {
  state::Table table;
  absl::string_view noun;
  // The row without what is local to a datacenter; empty when it is not replicated.
  absl::StatusOr<std::string> (*portable)(absl::string_view key, absl::string_view stored);
  // An empty value deletes. Returns why the row cannot be stored here, or nothing.
  absl::StatusOr<std::string> (*store)(state::Effects&, absl::string_view key,
                                       absl::string_view portable);
  // Of a row that every cluster makes for itself.
  bool (*is_builtin)(absl::string_view key);
};
// Null for a malformed RowId, or a table that is not replicated.
const Kind* KindOf(absl::string_view row);

// Empty when the row is missing or not replicated.
absl::StatusOr<std::string> PortableOf(const state::ReadTxn& txn, absl::string_view row);

// The table that a row is seen in: for one of Table::kScoped, that within its namespace.
state::Table SeenTable(state::Table table, absl::string_view key);

// The feature level that a datacenter needs to store the row, which has a Kind.
uint64_t LevelOfRow(absl::string_view row);
// The highest feature level up to `level` that adds a replicated table.
uint64_t LastReplicatedLevel(uint64_t level);

// The portable form for a datacenter below state::kLevelTenancy, which would take a namespace's
// objects for those of the default one. Empty if it must not have the row.
absl::StatusOr<std::string> WithoutTenancy(absl::string_view row, std::string portable);

// Visits the stream's rows behind `after` in order, with their portable form, until `visit` returns
// false.
absl::Status ScanStream(const state::ReadTxn& txn, absl::string_view stream,
                        absl::string_view after,
                        absl::FunctionRef<bool(std::string row, std::string portable)> visit);

}  // namespace konsul::federation

#endif  // KONSUL_CORE_FEDERATION_STREAMS_H_
