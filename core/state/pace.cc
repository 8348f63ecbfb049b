#include "core/state/pace.h"

#include "core/base/status.h"

namespace konsul::state {

void Pace::Touch(size_t bytes) {
  if (yield_ == nullptr || !status_.ok()) return;
  touched_ += CostOf(bytes);
  if (touched_ >= rows_per_turn_) GiveWay().IgnoreError();
}

absl::Status Pace::GiveWay() {
  touched_ = 0;
  gave_way_ = true;
  if (yield_ != nullptr && status_.ok()) status_ = yield_();
  return status_;
}

std::optional<absl::string_view> PacedTxn::Get(Table table, absl::string_view key) const {
  const std::optional<absl::string_view> value = txn_.Get(table, key);
  pace_.Touch(value.value_or("").size());
  return value;
}

void PacedTxn::Scan(Table table, absl::string_view from,
                    const std::function<bool(absl::string_view, absl::string_view)>& visit) const {
  txn_.Scan(table, from, [&](absl::string_view key, absl::string_view value) {
    pace_.Touch(value.size());
    return pace_.status().ok() && visit(key, value);
  });
}

absl::Status PacedTxn::Put(Table table, absl::string_view key, absl::string_view value) {
  pace_.Touch(value.size());
  KONSUL_RETURN_IF_ERROR(pace_.status());
  return txn_.Put(table, key, value);
}

absl::Status PacedTxn::Delete(Table table, absl::string_view key) {
  pace_.Touch(0);
  KONSUL_RETURN_IF_ERROR(pace_.status());
  return txn_.Delete(table, key);
}

absl::Status PacedTxn::DeletePrefix(Table table, absl::string_view prefix) {
  pace_.Touch(0);
  KONSUL_RETURN_IF_ERROR(pace_.status());
  return txn_.DeletePrefix(table, prefix);
}

absl::Status PacedTxn::Commit() {
  KONSUL_RETURN_IF_ERROR(pace_.status());
  return txn_.Commit();
}

std::optional<absl::string_view> PacedTables::Get(Table table, absl::string_view key) const {
  const std::optional<absl::string_view> value = tables_->Get(table, key);
  pace_.Touch(value.value_or("").size());
  return value;
}

void PacedTables::Scan(
    Table table, absl::string_view from,
    const std::function<bool(absl::string_view, absl::string_view)>& visit) const {
  tables_->Scan(table, from, [&](absl::string_view key, absl::string_view value) {
    pace_.Touch(value.size());
    return pace_.status().ok() && visit(key, value);
  });
}

}  // namespace konsul::state
