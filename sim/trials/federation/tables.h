// A table store in memory whose rows a trial can read and damage. Nothing suspends or fails.
// Readers see one moment. Writes take effect at once, so a writer must commit without suspending.
#ifndef KONSUL_SIM_TRIALS_FEDERATION_TABLES_H_
#define KONSUL_SIM_TRIALS_FEDERATION_TABLES_H_

#include <array>
#include <map>
#include <memory>
#include <string>

#include "core/state/table_info.h"
#include "core/state/table_store.h"

namespace konsul::federation::trial {

using state::Table;

// Outlives its transactions.
class Tables final : public state::TableStore {
 public:
  using Map = std::map<std::string, std::string, std::less<>>;

  const Map& operator[](Table table) const { return *(*now_)[static_cast<size_t>(table)]; }
  // Copies the table if a reader still sees it.
  Map& Edit(Table table) {
    if (now_.use_count() > 1) now_ = std::make_shared<Moment>(*now_);
    std::shared_ptr<Map>& map = (*now_)[static_cast<size_t>(table)];
    if (map.use_count() > 1) map = std::make_shared<Map>(*map);
    return *map;
  }

  std::unique_ptr<state::ReadTxn> Read() override { return std::make_unique<Txn>(*this, now_); }
  std::unique_ptr<state::ReadTxn> Freeze() override { return Read(); }
  uint64_t CountRows(Table table) override { return (*this)[table].size(); }
  std::unique_ptr<state::WriteTxn> Write() override {
    return std::make_unique<Txn>(*this, nullptr);
  }
  absl::StatusOr<std::unique_ptr<state::Replacement>> Replace() override {
    return std::make_unique<Replacement>(*this);
  }

  std::array<uint64_t, state::kTableCount> reads{};  // rows looked at, by table

 private:
  using Moment = std::array<std::shared_ptr<Map>, state::kTableCount>;

  static std::shared_ptr<Moment> Empty() {
    auto moment = std::make_shared<Moment>();
    moment->fill(std::make_shared<Map>());
    return moment;
  }

  class Txn final : public state::WriteTxn {
   public:
    Txn(Tables& store, std::shared_ptr<Moment> seen) : store_(store), seen_(std::move(seen)) {}

    std::optional<absl::string_view> Get(Table table, absl::string_view key) const override {
      const Map& map = Of(table);
      ++store_.reads[static_cast<size_t>(table)];
      const auto row = map.find(key);
      return row == map.end() ? std::nullopt : std::optional<absl::string_view>(row->second);
    }
    void Scan(
        Table table, absl::string_view from,
        const std::function<bool(absl::string_view, absl::string_view)>& visit) const override {
      const Map& map = Of(table);
      for (auto row = map.lower_bound(from); row != map.end(); ++row) {
        ++store_.reads[static_cast<size_t>(table)];
        if (!visit(row->first, row->second)) return;
      }
    }
    absl::Status Put(Table table, absl::string_view key, absl::string_view value) override {
      if (key.empty() || key.size() > kMaxKeySize) return absl::InvalidArgumentError("key size");
      store_.Edit(table)[std::string(key)] = std::string(value);
      return absl::OkStatus();
    }
    absl::Status Delete(Table table, absl::string_view key) override {
      store_.Edit(table).erase(std::string(key));
      return absl::OkStatus();
    }
    absl::Status Commit() override { return absl::OkStatus(); }

   private:
    const Map& Of(Table table) const {
      return seen_ == nullptr ? store_[table] : *(*seen_)[static_cast<size_t>(table)];
    }

    Tables& store_;
    const std::shared_ptr<Moment> seen_;  // null in a writer
  };

  class Replacement final : public state::Replacement {
   public:
    explicit Replacement(Tables& store) : store_(store), next_(std::make_shared<Tables>()) {}
    absl::Status Add(absl::Span<const Row> rows) override {
      for (const Row& row : rows) next_->Edit(row.table)[row.key] = row.value;
      return absl::OkStatus();
    }
    absl::Status Finish() override {
      store_.now_ = next_->now_;
      return absl::OkStatus();
    }

   private:
    Tables& store_;
    const std::shared_ptr<Tables> next_;
  };

  std::shared_ptr<Moment> now_ = Empty();
};

}  // namespace konsul::federation::trial

#endif  // KONSUL_SIM_TRIALS_FEDERATION_TABLES_H_
