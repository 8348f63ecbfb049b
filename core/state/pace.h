// Lets other fibers run while a command touches many rows. Every command reads and writes through
// this (effects.h), so that none has to think of it.
#ifndef KONSUL_CORE_STATE_PACE_H_
#define KONSUL_CORE_STATE_PACE_H_

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/state/table_store.h"

namespace konsul::state {

// Counts rows, and gives way when there were enough. On the stack of whoever has commands applied,
// for one transaction.
class Pace {
 public:
  // Less than half a millisecond, so that others hardly notice.
  static constexpr size_t kRowsPerTurn = 128;
  // What no turn exceeds, whatever it does beside that.
  static constexpr size_t kRowsPerTurnMax = 512;
  // Of these rows, a large value is several.
  static constexpr size_t CostOf(size_t value_bytes) { return 1 + value_bytes / 4096; }
  // May suspend. An error (Cancelled) ends the work.
  using Yield = std::function<absl::Status()>;

  // Never gives way: for what is known to be short.
  Pace() = default;
  Pace(size_t rows_per_turn, Yield yield)
      : rows_per_turn_(rows_per_turn), yield_(std::move(yield)) {}

  // A row of so many bytes is read or written: may suspend.
  void Touch(size_t bytes);
  // Suspends in any case, for work that is not counted in rows. Returns status().
  absl::Status GiveWay();

  // The error of `yield`. What was read since may be cut short, and must not be committed.
  const absl::Status& status() const { return status_; }
  bool gave_way() const { return gave_way_; }

  // The namespace of the command that gave way, for the log; empty for the default one.
  std::string name_space = {};

 private:
  const size_t rows_per_turn_ = 0;
  const Yield yield_;
  size_t touched_ = 0;
  bool gave_way_ = false;
  absl::Status status_;
};

// A transaction, at a pace. Any call may suspend, also between the rows of a scan; what was read
// stays valid across that, because nobody else writes in the transaction.
class PacedTxn final : public WriteTxn {
 public:
  // Both outlive it.
  PacedTxn(WriteTxn& txn, Pace& pace) : txn_(txn), pace_(pace) {}

  std::optional<absl::string_view> Get(Table table, absl::string_view key) const override;
  void Scan(Table table, absl::string_view from,
            const std::function<bool(absl::string_view, absl::string_view)>& visit) const override;
  absl::Status Put(Table table, absl::string_view key, absl::string_view value) override;
  absl::Status Delete(Table table, absl::string_view key) override;
  absl::Status DeletePrefix(Table table, absl::string_view prefix) override;
  absl::Status Commit() override;

 private:
  WriteTxn& txn_;
  Pace& pace_;
};

// Frozen tables, at a pace: any call may suspend, also between the rows of a scan.
class PacedTables final : public ReadTxn {
 public:
  // The pace outlives it; its status() says whether what was read is complete.
  PacedTables(std::unique_ptr<ReadTxn> tables, Pace& pace)
      : tables_(std::move(tables)), pace_(pace) {}

  std::optional<absl::string_view> Get(Table table, absl::string_view key) const override;
  void Scan(Table table, absl::string_view from,
            const std::function<bool(absl::string_view, absl::string_view)>& visit) const override;

 private:
  const std::unique_ptr<ReadTxn> tables_;
  Pace& pace_;
};

}  // namespace konsul::state

#endif  // KONSUL_CORE_STATE_PACE_H_
