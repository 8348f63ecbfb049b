// A table store of std::map, for tests only. It keeps the contract of table_store.h strictly, so
// that code which is careless with it fails here first: what a transaction returned is destroyed at
// the moment when it stops being valid (the address sanitizer then names the culprit), key sizes
// and the number of writers are checked.
#ifndef KONSUL_TESTS_SUPPORT_CORE_STATE_MEMORY_STORE_H_
#define KONSUL_TESTS_SUPPORT_CORE_STATE_MEMORY_STORE_H_

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "core/state/table_store.h"

namespace konsul::state {

// Must outlive its transactions. A write transaction copies all tables: keep them small.
class MemoryStore : public TableStore {
 public:
  using Tables = std::array<std::map<std::string, std::string>, kTableCapacity>;

  std::unique_ptr<ReadTxn> Read() override;
  std::unique_ptr<ReadTxn> Freeze() override;
  uint64_t CountRows(Table table) override { return (*tables_)[static_cast<size_t>(table)].size(); }
  std::unique_ptr<WriteTxn> Write() override;
  absl::StatusOr<std::unique_ptr<Replacement>> Replace() override;

  // What the next Commit, Add or Finish returns instead of doing it.
  void FailNextCommit(absl::Status status) { next_commit_ = std::move(status); }
  // What was committed last.
  const Tables& tables() const { return *tables_; }
  int open_transactions() const { return readers_ + writers_; }
  // That readers have looked at since the beginning; writers are not counted.
  uint64_t rows_read() const { return rows_read_; }
  // Likewise of writers.
  uint64_t rows_read_by_writers() const { return rows_read_by_writers_; }
  // Those that must not be held across a suspension.
  int unfrozen_transactions() const { return open_transactions() - frozen_; }

 private:
  friend class MemoryReadTxn;
  friend class MemoryWriteTxn;
  friend class MemoryReplacement;

  std::shared_ptr<const Tables> tables_ = std::make_shared<Tables>();
  absl::Status next_commit_;
  uint64_t rows_read_ = 0, rows_read_by_writers_ = 0;
  int readers_ = 0;
  int frozen_ = 0;  // of the readers
  int writers_ = 0;
  int replacements_ = 0;
};

}  // namespace konsul::state

#endif  // KONSUL_TESTS_SUPPORT_CORE_STATE_MEMORY_STORE_H_
