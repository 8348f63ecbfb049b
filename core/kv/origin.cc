#include "core/kv/origin.h"

#include <algorithm>

#include "core/state/table_info.h"

namespace konsul::kv {

bool NeedsWriteTimes(const api::Node& node) {
  static_assert(std::ranges::count(state::kTables, true, &state::TableInfo::needs_write_times) == 1,
                "each further table would cost every KV write a lookup");
  constexpr state::TableInfo kInfo =
      *std::ranges::find(state::kTables, true, &state::TableInfo::needs_write_times);
  if (node.scope == 0) return node.store.CountRows(kInfo.table) > 0;
  return node.store.Read()->Get(state::Table::kMeta, kInfo.changed).has_value();
}

}  // namespace konsul::kv
