// A view of a table store that counts rows, and can damage or hide them. Suspension and errors are
// those of the store.
#ifndef KONSUL_SIM_RIG_METERED_STORE_H_
#define KONSUL_SIM_RIG_METERED_STORE_H_

#include <functional>
#include <memory>
#include <optional>

#include "core/fiber/scheduler.h"
#include "core/state/table_store.h"

namespace konsul::sim::rig {

// Row counters and faults of the tables.
struct Meter {
  // Sees each row that is found. Returns the value that the reader gets; nothing hides the row.
  std::function<std::optional<absl::string_view>(state::Table table, absl::string_view key,
                                                 absl::string_view value)>
      lens;
  uint64_t more_rows = 0;        // added to the row count of each table
  size_t read = 0, written = 0;  // rows; look-ups that find none count, too
  size_t scanned_rows = 0;       // those of `read` that scans visited
  size_t busiest_turn = 0;       // most rows read without a suspension
  size_t open_reads = 0;         // transactions
};

// Outlives its transactions.
class MeteredStore final : public state::TableStore {
 public:
  // Sees the key of each look-up. False: it finds nothing and is not counted.
  using KeyCheck = std::function<bool(absl::string_view key)>;

  // `scheduler` and `meter` outlive it.
  MeteredStore(const fiber::Scheduler& scheduler, std::unique_ptr<TableStore> inner, Meter& meter,
               KeyCheck check_key = nullptr)
      : scheduler_(scheduler),
        inner_(std::move(inner)),
        meter_(meter),
        check_key_(std::move(check_key)) {}

  // The tables without counters and faults.
  TableStore& inner() { return *inner_; }

  std::unique_ptr<state::ReadTxn> Read() override;
  std::unique_ptr<state::ReadTxn> Freeze() override;
  uint64_t CountRows(state::Table table) override {
    return inner_->CountRows(table) + meter_.more_rows;
  }
  std::unique_ptr<state::WriteTxn> Write() override;
  absl::StatusOr<std::unique_ptr<state::Replacement>> Replace() override {
    return inner_->Replace();
  }

 private:
  class Txn;
  // Counts a read, and returns what the reader gets.
  std::optional<absl::string_view> Pass(state::Table table, absl::string_view key,
                                        std::optional<absl::string_view> value);

  const fiber::Scheduler& scheduler_;
  const std::unique_ptr<TableStore> inner_;
  Meter& meter_;
  const KeyCheck check_key_;
  uint64_t turn_ = 0;
  size_t in_turn_ = 0;
};

}  // namespace konsul::sim::rig

#endif  // KONSUL_SIM_RIG_METERED_STORE_H_
