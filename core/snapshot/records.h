// The records of all tables, and how their rows are counted when two states are compared.
#ifndef KONSUL_CORE_SNAPSHOT_RECORDS_H_
#define KONSUL_CORE_SNAPSHOT_RECORDS_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <tuple>

#include "core/features/registry/registry.h"
#include "core/federation/feature.h"
#include "core/state/table.h"
#include "core/state/table_info.h"

namespace konsul::snapshot {

// The records of all tables that have a noun (TableInfo), in any order.
using Records = registry::Features<federation::Feature>::Records;

// Calls `visit.operator()<Record>()` with the type of the table's rows. Returns `otherwise` for a
// table without one.
template <size_t kIndex = 0, typename Result>
constexpr Result VisitRecord(state::Table table, Result otherwise, auto visit) {
  if constexpr (kIndex == std::tuple_size_v<Records>) {
    return otherwise;
  } else {
    using Record = std::tuple_element_t<kIndex, Records>;
    if (table == Record::kTable) return visit.template operator()<Record>();
    return VisitRecord<kIndex + 1>(table, otherwise, visit);
  }
}

// The feature level from which the table's records exist.
constexpr uint64_t LevelOf(state::Table table) {
  // Released servers take 0 for a table without a record.
  const uint64_t otherwise = table > state::Table::kKvSchemas ? state::InfoOf(table).level : 0;
  return VisitRecord(table, otherwise, []<typename Record>() -> uint64_t {
    if constexpr (requires { Record::kLevel; }) return Record::kLevel;
    return 0;
  });
}

// How many records are stored in the table.
template <typename... Record>
constexpr int RecordsIn(state::Table table, const std::tuple<Record...>* /*records*/) {
  return ((Record::kTable == table ? 1 : 0) + ...);
}

static_assert(
    [] {
      constexpr const Records* kRecords = nullptr;
      size_t listed = 0;
      for (const state::TableInfo& info : state::kTables) {
        const int count = RecordsIn(info.table, kRecords);
        if (count > 1 || (count == 0 && !info.noun.empty())) return false;
        if (count == 1 && info.table >= state::Table::kFederation &&
            LevelOf(info.table) != info.level)
          return false;
        listed += static_cast<size_t>(count);
      }
      return listed == std::tuple_size_v<Records>;
    }(),
    "each record needs its own entry in kTables, with its level, and each entry with a noun a "
    "record");

enum class Change : uint8_t { kAdded, kChanged, kRemoved };
absl::string_view NameOf(Change change);  // "added"

struct ChangeCounts {
  uint64_t added = 0, changed = 0, removed = 0, unchanged = 0;
  uint64_t all() const { return added + changed + removed; }
  void Add(Change change) {
    ++(change == Change::kAdded ? added : change == Change::kChanged ? changed : removed);
  }
  ChangeCounts& operator+=(const ChangeCounts& other) {
    added += other.added;
    changed += other.changed;
    removed += other.removed;
    unchanged += other.unchanged;
    return *this;
  }
  friend bool operator==(const ChangeCounts&, const ChangeCounts&) = default;
};

// By number of the table. Those without a noun stay at 0.
struct ChangesByTable : std::array<ChangeCounts, state::kTableCount> {
  const ChangeCounts& of(state::Table table) const { return (*this)[static_cast<size_t>(table)]; }
  ChangeCounts& of(state::Table table) { return (*this)[static_cast<size_t>(table)]; }
};

}  // namespace konsul::snapshot

#endif  // KONSUL_CORE_SNAPSHOT_RECORDS_H_
