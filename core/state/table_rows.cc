#include "core/state/table_rows.h"

#include "absl/strings/str_cat.h"
#include "core/state/scope.h"
#include "core/state/table_info.h"

namespace konsul::state {
namespace {

// A scan for each handful, so that finding the place again costs little and a handful is short.
constexpr size_t kRowsAhead = 128;
constexpr size_t kBytesAhead = 64 << 10;

}  // namespace

void ScannedRows::Add(Table table, absl::string_view key, absl::string_view value) {
  // A scoped view hides a part of the key.
  const bool small = kScopeBytes + key.size() + value.size() <= ReadTxn::kSmallRowBytes;
  rows_.push_back({table, key, small ? value : large_.emplace_back(value)});
}

void ScannedRows::Clear() {
  rows_.clear();
  large_.clear();
}

absl::StatusOr<bool> TableRows::Next(Row& row) {
  if (next_ == ahead_.size() && !Fill()) return false;
  row = ahead_[next_++];
  return true;
}

bool TableRows::Fill() {
  ahead_.Clear();
  next_ = 0;
  while (ahead_.empty() && table_ < kTableCount) {
    const auto table = static_cast<Table>(table_);
    size_t bytes = 0;
    bool more = false;
    txn_->Scan(table, from_, [&](absl::string_view key, absl::string_view value) {
      ahead_.Add(table, key, value);
      bytes += value.size();
      more = ahead_.size() >= kRowsAhead || bytes >= kBytesAhead;
      return !more;
    });
    if (!more) {
      ++table_;
      from_.clear();
    } else {
      from_ = absl::StrCat(ahead_.back().key, absl::string_view("\0", 1));
    }
  }
  return !ahead_.empty();
}

}  // namespace konsul::state
