#include "core/state/rows.h"

#include "absl/strings/str_cat.h"
#include "core/state/table_info.h"

namespace konsul::state {

absl::Status DeleteOwned(Effects& effects, Table owner, absl::string_view key) {
  const std::string prefix = absl::StrCat(key, absl::string_view("\0", 1));
  for (const TableInfo& info : kTables) {
    if (info.owner != owner) continue;
    std::vector<std::string> rows;  // a scan does not survive a write
    effects.read().ScanPrefix(info.table, prefix, [&](absl::string_view row, absl::string_view) {
      rows.emplace_back(row);
      return true;
    });
    for (const std::string& row : rows) KONSUL_RETURN_IF_ERROR(effects.Delete(info.table, row));
  }
  return absl::OkStatus();
}

}  // namespace konsul::state
