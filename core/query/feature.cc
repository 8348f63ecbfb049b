#include "core/query/feature.h"

namespace konsul::query {

void OnRestore(const PreparedQuery& query, api::Restored& restored) {
  for (const DerivedRow& row : RowsOf(query)) restored.derived[{row.table, row.key}] = row.value;
  if (!query.session.empty()) restored.needed.emplace_back(state::Table::kSessions, query.session);
}

}  // namespace konsul::query
