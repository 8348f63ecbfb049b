#include "sim/cluster/measured_tables.h"

#include <optional>
#include <utility>

#include "core/base/status.h"
#include "core/state/meta.h"

namespace konsul::cluster {
namespace {

using state::Table;
using Visitor = std::function<bool(absl::string_view, absl::string_view)>;

// For both kinds of transaction, which read alike.
template <typename Base>
class MeasuredTxn : public Base {
 public:
  MeasuredTxn(std::unique_ptr<Base> txn, const OnRow& on_row)
      : txn_(std::move(txn)), on_row_(on_row) {}

  std::optional<absl::string_view> Get(Table table, absl::string_view key) const override {
    const std::optional<absl::string_view> value = txn_->Get(table, key);
    on_row_(value.value_or("").size());
    return value;
  }
  void Scan(Table table, absl::string_view from, const Visitor& visit) const override {
    txn_->Scan(table, from, [&](absl::string_view key, absl::string_view value) {
      on_row_(value.size());
      return visit(key, value);
    });
  }

 protected:
  const std::unique_ptr<Base> txn_;
  const OnRow& on_row_;
};

class MeasuredWriteTxn final : public MeasuredTxn<state::WriteTxn> {
 public:
  MeasuredWriteTxn(std::unique_ptr<state::WriteTxn> txn, const OnRow& on_row,
                   const OnPartialCommit& on_partial)
      : MeasuredTxn(std::move(txn), on_row), on_partial_(on_partial) {}

  absl::Status Put(Table table, absl::string_view key, absl::string_view value) override {
    on_row_(value.size());
    changed_ = true;
    applied_ |= table == Table::kMeta && key == state::kMetaApplied;
    digest_ |= table == Table::kMeta && key == state::kMetaDigest;
    return txn_->Put(table, key, value);
  }
  absl::Status Delete(Table table, absl::string_view key) override {
    on_row_(0);
    changed_ = true;
    return txn_->Delete(table, key);
  }
  absl::Status DeletePrefix(Table table, absl::string_view prefix) override {
    on_row_(0);
    changed_ = true;
    return txn_->DeletePrefix(table, prefix);
  }
  absl::Status Commit() override {
    if (changed_ && !(applied_ && digest_)) on_partial_();
    return txn_->Commit();
  }

 private:
  const OnPartialCommit& on_partial_;
  bool changed_ = false, applied_ = false, digest_ = false;
};

class MeasuredReplacement final : public state::Replacement {
 public:
  MeasuredReplacement(std::unique_ptr<state::Replacement> replacement, const OnRow& on_row)
      : replacement_(std::move(replacement)), on_row_(on_row) {}

  absl::Status Add(absl::Span<const Row> rows) override {
    for (const Row& row : rows) on_row_(row.value.size());
    return replacement_->Add(rows);
  }
  absl::Status Finish() override { return replacement_->Finish(); }

 private:
  const std::unique_ptr<state::Replacement> replacement_;
  const OnRow& on_row_;
};

class MeasuredTables final : public state::TableStore {
 public:
  MeasuredTables(state::TableStore& tables, OnRow on_row, OnPartialCommit on_partial)
      : tables_(tables), on_row_(std::move(on_row)), on_partial_(std::move(on_partial)) {}

  std::unique_ptr<state::ReadTxn> Read() override {
    return std::make_unique<MeasuredTxn<state::ReadTxn>>(tables_.Read(), on_row_);
  }
  std::unique_ptr<state::ReadTxn> Freeze() override {
    return std::make_unique<MeasuredTxn<state::ReadTxn>>(tables_.Freeze(), on_row_);
  }
  uint64_t CountRows(state::Table table) override { return tables_.CountRows(table); }
  absl::Status AwaitCapacity() override { return tables_.AwaitCapacity(); }
  std::unique_ptr<state::WriteTxn> Write() override {
    return std::make_unique<MeasuredWriteTxn>(tables_.Write(), on_row_, on_partial_);
  }
  absl::StatusOr<std::unique_ptr<state::Replacement>> Replace() override {
    KONSUL_ASSIGN_OR_RETURN(auto replacement, tables_.Replace());
    return std::make_unique<MeasuredReplacement>(std::move(replacement), on_row_);
  }

 private:
  state::TableStore& tables_;
  const OnRow on_row_;
  const OnPartialCommit on_partial_;
};

}  // namespace

std::unique_ptr<state::TableStore> Measured(state::TableStore& tables, OnRow on_row,
                                            OnPartialCommit on_partial) {
  return std::make_unique<MeasuredTables>(tables, std::move(on_row), std::move(on_partial));
}

}  // namespace konsul::cluster
