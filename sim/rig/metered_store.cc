#include "sim/rig/metered_store.h"

#include <algorithm>
#include <utility>

namespace konsul::sim::rig {

using state::Table;

class MeteredStore::Txn final : public state::WriteTxn {
 public:
  Txn(MeteredStore& store, std::unique_ptr<ReadTxn> inner, WriteTxn* writer)
      : store_(store), meter_(store.meter_), inner_(std::move(inner)), writer_(writer) {
    ++meter_.open_reads;
  }
  ~Txn() override { --meter_.open_reads; }

  std::optional<absl::string_view> Get(Table table, absl::string_view key) const override {
    if (store_.check_key_ && !store_.check_key_(key)) return std::nullopt;
    return store_.Pass(table, key, inner_->Get(table, key));
  }
  void Scan(Table table, absl::string_view from,
            const std::function<bool(absl::string_view, absl::string_view)>& visit) const override {
    inner_->Scan(table, from, [&](absl::string_view key, absl::string_view value) {
      ++meter_.scanned_rows;
      const std::optional<absl::string_view> seen = store_.Pass(table, key, value);
      return !seen || visit(key, *seen);
    });
  }
  absl::Status Put(Table table, absl::string_view key, absl::string_view value) override {
    meter_.written += table == Table::kMeta ? 0 : 1;
    return writer_->Put(table, key, value);
  }
  absl::Status Delete(Table table, absl::string_view key) override {
    ++meter_.written;
    return writer_->Delete(table, key);
  }
  absl::Status Commit() override { return writer_->Commit(); }

 private:
  MeteredStore& store_;
  Meter& meter_;
  const std::unique_ptr<ReadTxn> inner_;
  WriteTxn* const writer_;  // null: a reader
};

std::unique_ptr<state::ReadTxn> MeteredStore::Read() {
  return std::make_unique<Txn>(*this, inner_->Read(), nullptr);
}

std::unique_ptr<state::ReadTxn> MeteredStore::Freeze() {
  return std::make_unique<Txn>(*this, inner_->Freeze(), nullptr);
}

std::unique_ptr<state::WriteTxn> MeteredStore::Write() {
  std::unique_ptr<state::WriteTxn> txn = inner_->Write();
  state::WriteTxn* const writer = txn.get();
  return std::make_unique<Txn>(*this, std::move(txn), writer);
}

std::optional<absl::string_view> MeteredStore::Pass(Table table, absl::string_view key,
                                                    std::optional<absl::string_view> value) {
  const uint64_t turn = scheduler_.switches();
  if (std::exchange(turn_, turn) != turn || meter_.busiest_turn == 0) in_turn_ = 0;
  ++meter_.read;
  meter_.busiest_turn = std::max(meter_.busiest_turn, ++in_turn_);
  return value && meter_.lens ? meter_.lens(table, key, *value) : value;
}

}  // namespace konsul::sim::rig
