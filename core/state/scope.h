// The tables as one namespace sees them (docs/internals/namespaces.md). The default namespace uses
// the stored tables directly. Every other one has a scope ID, and its rows of the tables marked
// TableInfo::scoped are stored in Table::kScoped; all other tables are shared.
//
// The views suspend only if the transaction below them does, which outlives them.
#ifndef KONSUL_CORE_STATE_SCOPE_H_
#define KONSUL_CORE_STATE_SCOPE_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/state/effects.h"
#include "core/state/table.h"
#include "core/state/table_store.h"

namespace konsul::state {

inline constexpr size_t kScopeBytes = 9;  // the ID and the table, before each key
inline constexpr size_t kScopedKeyMax = TableStore::kMaxKeySize - kScopeBytes;

// A key of Table::kScoped, taken apart.
struct ScopedKey {
  uint64_t scope;
  Table table;
  absl::string_view key;

  // Nothing unless `stored` is well-formed. The result points into it.
  static std::optional<ScopedKey> Parse(absl::string_view stored);
  // Sorts by scope, table and key, with kMeta as the last table.
  std::string Stored() const;
};

// Whether each namespace has its own row with this key.
bool IsScoped(Table table, absl::string_view key);

// What a namespace stores, kept in its kMeta.
struct Usage {
  static constexpr absl::string_view kMetaKey = "usage";
  static constexpr std::array kCounted = {
      Table::kKv,         Table::kServices,       Table::kSessions, Table::kServiceChanges,
      Table::kKvVersions, Table::kKvHistoryRules, Table::kQueries};

  // Zero for a namespace without rows. `tables` is a scoped view.
  static Usage Of(const ReadTxn& tables);
  std::string Encode() const;
  // 0 for a table that is not counted.
  uint64_t Rows(Table table) const;
  // Whether a namespace's rows of the table are counted, at this feature level.
  static bool Counts(Table table, uint64_t level);
  // For a table that Counts. Adds a row with `sign` 1, and subtracts it with -1.
  void Count(Table table, absl::string_view key, absl::string_view value, int sign);

  std::array<uint64_t, kCounted.size()> rows = {};
  uint64_t bytes = 0;  // as stored, of keys, versions, services, queries and TableInfo::in_quota

  friend bool operator==(const Usage&, const Usage&) = default;
};

// Scans of kMeta list only the namespace's own rows.
class ScopedTables final : public ReadTxn {
 public:
  ScopedTables(const ReadTxn& base, uint64_t scope) : base_(base), scope_(scope) {}
  ScopedTables(std::unique_ptr<ReadTxn> base, uint64_t scope)
      : owned_(std::move(base)), base_(*owned_), scope_(scope) {}

  std::optional<absl::string_view> Get(Table table, absl::string_view key) const override;
  void Scan(Table table, absl::string_view from,
            const std::function<bool(absl::string_view, absl::string_view)>& visit) const override;

 private:
  const std::unique_ptr<ReadTxn> owned_;
  const ReadTxn& base_;
  const uint64_t scope_;
};

// For reading only: commands reach a namespace through RunInScope.
class ScopedStore final : public TableStore {
 public:
  ScopedStore(TableStore& base, uint64_t scope) : base_(base), scope_(scope) {}

  std::unique_ptr<ReadTxn> Read() override;
  std::unique_ptr<ReadTxn> Freeze() override;
  // Of scoped tables, only those in Usage::kCounted.
  uint64_t CountRows(Table table) override;
  std::unique_ptr<WriteTxn> Write() override;
  absl::StatusOr<std::unique_ptr<Replacement>> Replace() override;

 private:
  TableStore& base_;
  const uint64_t scope_;
};

// When the level reaches kLevelShares: adds the tables that count from then on to every Usage.
absl::Status CountQuotaTables(Effects& root);

// Runs a part of a command in a namespace, and updates its Usage. The result says why a write was
// dropped: its key exceeds kScopedKeyMax, or its table is shared. The caller must then discard all
// changes, so it needs an Overlay unless it can rule both out. Errors are those of Effects.
absl::StatusOr<std::string> RunInScope(Effects& root, uint64_t scope,
                                       absl::FunctionRef<absl::Status(Effects&)> run);

}  // namespace konsul::state

#endif  // KONSUL_CORE_STATE_SCOPE_H_
