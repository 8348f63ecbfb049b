// A write buffer in front of the LMDB tables (docs/internals/formats/tables.md). Commits go to
// memory. A fiber seals the buffer when it is large or old and writes it to LMDB through
// env::Disk::Offload, so the event loop never waits for a write to the table file.
//
// Transactions behave as core/state/table_store.h says, except that their writes cannot fail: the
// error of a flush is returned by AwaitCapacity. After a crash, LMDB holds an earlier commit.
#ifndef KONSUL_STORAGE_BUFFER_STORE_H_
#define KONSUL_STORAGE_BUFFER_STORE_H_

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/base/time.h"
#include "core/env/env.h"
#include "core/fiber/scheduler.h"
#include "core/state/table.h"
#include "core/state/table_info.h"
#include "core/state/table_store.h"
#include "storage/buffer/view.h"
#include "storage/lmdb/store.h"

namespace konsul::buffer {

struct Options {
  // The buffer is flushed at this size, or this long after its first write.
  size_t flush_bytes = 8 << 20;
  Duration flush_age = std::chrono::seconds(1);
  // At this size AwaitCapacity waits for the previous flush. At least `flush_bytes`.
  size_t bytes_max = 64 << 20;
};

// Used by the fibers of one scheduler. Must outlive its transactions and RunFlusher.
class Store final : public state::TableStore {
 public:
  // `tables` outlives the store and has no other user.
  Store(const env::Env& env, lmdb::Store& tables, const Options& options = {});

  // The body of the flusher fiber. Retries a failed flush every second. When cancelled, it flushes
  // once more and returns.
  void RunFlusher();
  // Suspends until earlier commits are in LMDB, even if cancelled. While a write transaction is
  // open, only an already sealed buffer is flushed. Errors are those of lmdb::BulkWrite.
  absl::Status Flush();

  std::unique_ptr<state::ReadTxn> Read() override;
  std::unique_ptr<state::ReadTxn> Freeze() override { return Read(); }
  uint64_t CountRows(state::Table table) override;
  // Returns the error of the last flush until a retry succeeds.
  absl::Status AwaitCapacity() override;
  std::unique_ptr<state::WriteTxn> Write() override;
  // Its calls suspend. It writes rows in batches, so a later call may report an earlier row's
  // error.
  absl::StatusOr<std::unique_ptr<state::Replacement>> Replace() override;

  // The LMDB pages that the tables occupy, as of the last flush.
  uint64_t UsedBytes() const { return view_.snapshot->UsedBytes(); }

 private:
  class Writer;
  class Replacer;
  // By table. Modulo 2^64, so that a difference can be negative.
  using Counts = std::array<uint64_t, state::kTableCount>;

  // Suspends until a flush is due. False when cancelled.
  bool AwaitFlushDue();
  // Flushes the sealed buffer; if there is none, seals the active one first.
  absl::Status FlushOne();
  // Suspends until no other fiber writes to LMDB.
  void AwaitTables();
  // After AwaitTables: runs `work` off the event loop, then renews the snapshot.
  absl::Status Offload(absl::FunctionRef<absl::Status()> work);
  void ResetActive();
  // LMDB now holds everything below the active buffer.
  void DropSealed();
  void EndWrite();

  const env::Env env_;
  lmdb::Store& tables_;
  const Options options_;
  View view_;            // as committed last
  Counts rows_below_{};  // the active buffer
  Counts rows_added_{};  // by the active buffer
  Instant flush_at_ = Instant::Never();
  absl::Status flush_error_;
  bool writing_ = false;
  bool offloading_ = false;
  fiber::WaitList flush_due_;
  fiber::WaitList progress_;  // a buffer was sealed or dropped, or Offload ended
};

}  // namespace konsul::buffer

#endif  // KONSUL_STORAGE_BUFFER_STORE_H_
