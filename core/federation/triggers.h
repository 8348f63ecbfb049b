// The triggers that record changes of replicated tables in the journal. Compile-time data; the
// triggers suspend and fail as journal.h describes.
#ifndef KONSUL_CORE_FEDERATION_TRIGGERS_H_
#define KONSUL_CORE_FEDERATION_TRIGGERS_H_

#include <algorithm>
#include <array>
#include <cstddef>
#include <iterator>
#include <optional>
#include <utility>

#include "core/federation/journal.h"
#include "core/state/effects.h"
#include "core/state/table_info.h"

namespace konsul::federation {

// The tables that declare a stream, ascending.
inline constexpr auto kReplicatedTables = [] {
  constexpr auto kCount =
      std::count_if(std::begin(state::kTables), std::end(state::kTables),
                    [](const state::TableInfo& info) { return info.replicated(); });
  std::array<state::Table, kCount> tables = {};
  size_t next = 0;
  for (const state::TableInfo& info : state::kTables) {
    if (info.replicated()) tables[next++] = info.table;
  }
  return tables;
}();

template <state::Table kTable>
inline constexpr state::Trigger kJournals = {
    kTable,
    [](state::Effects& effects, absl::string_view key, std::optional<absl::string_view> value) {
      return NoteWrite(effects, kTable, key, !value);
    }};

inline constexpr state::Trigger kNamespaceEnd = {state::Table::kNamespaces, &NoteNamespaceEnd,
                                                 true};

inline constexpr auto kJournalTriggers = []<size_t... I>(std::index_sequence<I...>) {
  return std::array{&kNamespaceEnd, &kJournals<kReplicatedTables[I]>...};
}(std::make_index_sequence<kReplicatedTables.size()>());

}  // namespace konsul::federation

#endif  // KONSUL_CORE_FEDERATION_TRIGGERS_H_
