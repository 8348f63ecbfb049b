#include "storage/snapshot/portable.h"

#include "absl/strings/str_cat.h"
#include "core/base/status.h"

namespace konsul::snapshot {

using state::Table;

absl::Status PortableBytes::Add(const state::Row& row) {
  const state::Row guard{Table::kLockDelays, kPortableGuard, {}};
  if (!guarded_ && !Ascending(row, guard)) {
    guarded_ = true;
    if (Ascending(guard, row)) KONSUL_RETURN_IF_ERROR(writer_.Add(guard));
  }
  if (row.table <= Table::kStaged) return writer_.Add(row);
  std::string value;
  AppendRow(row, value);
  const std::string key = kWrapperMark + absl::StrCat(absl::Hex(wrapped_++, absl::kZeroPad16));
  return writer_.Add({Table::kStaged, key, value});
}

absl::StatusOr<std::string> PortableBytes::Next(size_t size) {
  while (more_ && writer_.buffered().size() < size) {
    state::Row row;
    KONSUL_ASSIGN_OR_RETURN(more_, rows_->Next(row));
    KONSUL_RETURN_IF_ERROR(more_ ? Add(row) : writer_.Finish());
  }
  std::string piece = writer_.buffered().substr(0, size);
  writer_.buffered().erase(0, size);
  return piece;
}

}  // namespace konsul::snapshot
