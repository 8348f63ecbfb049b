// Flushes and replacements. Transactions are in transactions.cc.
#include "storage/buffer/store.h"

#include <utility>
#include <vector>

#include "absl/types/span.h"
#include "core/base/buggify.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "storage/buffer/buffer.h"
#include "storage/lmdb/bulk_write.h"
#include "storage/lmdb/snapshot.h"

namespace konsul::buffer {
namespace {

constexpr Duration kRetryAfter = std::chrono::seconds(1);
// Of a replacement's rows per trip to the I/O thread.
constexpr size_t kBatchBytes = 1 << 20;

absl::Status WriteTree(lmdb::BulkWrite& write, state::Table table, const Entry* root) {
  for (; root != nullptr; root = root->children[1]) {
    KONSUL_RETURN_IF_ERROR(WriteTree(write, table, root->children[0]));
    KONSUL_RETURN_IF_ERROR(root->tombstone ? write.DeleteRange(table, root->key, root->data)
                                           : write.Put(table, root->key, root->data));
  }
  return absl::OkStatus();
}

absl::Status WriteBuffer(lmdb::Store& tables, const Buffer& buffer) {
  lmdb::BulkWrite write(tables);
  for (size_t i = 0; i < buffer.roots().size(); ++i) {
    KONSUL_RETURN_IF_ERROR(WriteTree(write, static_cast<state::Table>(i), buffer.roots()[i]));
  }
  return write.Finish();
}

}  // namespace

class Store::Replacer final : public state::Replacement {
 public:
  Replacer(Store& store, std::unique_ptr<state::Replacement> inner)
      : store_(store), inner_(std::move(inner)) {}

  absl::Status Add(absl::Span<const Row> rows) override {
    KONSUL_RETURN_IF_ERROR(error_);
    for (const Row& row : rows) bytes_ += sizeof(row) + row.key.size() + row.value.size();
    batch_.insert(batch_.end(), rows.begin(), rows.end());
    return bytes_ < kBatchBytes ? absl::OkStatus() : WriteBatch(/*last=*/false);
  }

  absl::Status Finish() override {
    KONSUL_RETURN_IF_ERROR(error_);
    KONSUL_RETURN_IF_ERROR(WriteBatch(/*last=*/true));
    // Nothing suspends between the new snapshot and the return: the switch is one step.
    KONSUL_CHECK(!store_.writing_, "the tables are replaced during a write transaction");
    store_.ResetActive();
    store_.DropSealed();
    error_ = absl::FailedPreconditionError("the replacement is finished");
    return absl::OkStatus();
  }

 private:
  absl::Status WriteBatch(bool last) {
    store_.AwaitTables();
    error_ = store_.Offload([&]() -> absl::Status {
      KONSUL_RETURN_IF_ERROR(inner_->Add(batch_));
      return last ? inner_->Finish() : absl::OkStatus();
    });
    batch_.clear();
    bytes_ = 0;
    return error_;
  }

  Store& store_;
  const std::unique_ptr<state::Replacement> inner_;
  std::vector<Row> batch_;
  size_t bytes_ = 0;
  absl::Status error_;
};

Store::Store(const env::Env& env, lmdb::Store& tables, const Options& options)
    : env_(env),
      tables_(tables),
      options_(options),
      flush_due_(env.scheduler),
      progress_(env.scheduler) {
  view_.snapshot = std::make_shared<lmdb::Snapshot>(tables_);
  ResetActive();
  DropSealed();
}

void Store::RunFlusher() {
  while (AwaitFlushDue()) {
    if (!FlushOne().ok() && !env_.Sleep(kRetryAfter).ok()) break;
  }
  // After an error, the next start recovers these commits from the log.
  Flush().IgnoreError();
}

bool Store::AwaitFlushDue() {
  while (!env_.scheduler.cancelled()) {
    const bool due = flush_at_ <= env_.clock.Now();
    if (view_.sealed != nullptr || (due && !writing_)) return true;
    flush_due_.Wait(due ? Instant::Never() : flush_at_).IgnoreError();
  }
  return false;
}

void Store::EndWrite() {
  writing_ = false;
  const size_t bytes = view_.active->bytes();
  if (bytes == 0) return;
  const Instant now = env_.clock.Now();
  const bool first = flush_at_ == Instant::Never();
  if (first) flush_at_ = now + options_.flush_age;
  if (bytes >= options_.flush_bytes || env_.scheduler.Fires(BuggifySite::kEagerFlush)) {
    flush_at_ = now;
  }
  if (first || flush_at_ <= now) flush_due_.WakeAll();
}

absl::Status Store::Flush() {
  KONSUL_RETURN_IF_ERROR(FlushOne());
  return FlushOne();
}

absl::Status Store::FlushOne() {
  AwaitTables();
  if (view_.sealed == nullptr) {
    if (writing_ || view_.active->bytes() == 0) return absl::OkStatus();
    view_.sealed = view_.active;
    for (size_t i = 0; i < rows_below_.size(); ++i) rows_below_[i] += rows_added_[i];
    ResetActive();
  }
  // After an error LMDB may hold a part of the sealed buffer, which still covers all of it.
  const Buffer& sealed = *view_.sealed;
  const absl::Status status = Offload([&] { return WriteBuffer(tables_, sealed); });
  if (status.ok()) {
    DropSealed();
    return status;
  }
  if (flush_error_.ok() && !absl::IsCancelled(status)) {
    env_.logger.Warn("tables", "cannot flush the write buffer", {{"error", status.message()}});
  }
  flush_error_ = status;
  return status;
}

void Store::AwaitTables() {
  while (offloading_) progress_.WaitUncancellable();
}

absl::Status Store::Offload(absl::FunctionRef<absl::Status()> work) {
  // Only the simulator skips `work`, when it kills the process.
  absl::Status status = absl::CancelledError();
  offloading_ = true;
  env_.disk.Offload([&] { status = work(); });
  offloading_ = false;
  // Also when the rows are unchanged: an old snapshot keeps LMDB from reusing freed pages.
  view_.snapshot = std::make_shared<lmdb::Snapshot>(tables_);
  progress_.WakeAll();
  return status;
}

void Store::ResetActive() {
  view_.active = std::make_shared<Buffer>();
  view_.roots = {};
  rows_added_ = {};
  flush_at_ = Instant::Never();
  progress_.WakeAll();
}

void Store::DropSealed() {
  view_.sealed = nullptr;
  flush_error_ = absl::OkStatus();
  for (size_t i = 0; i < rows_below_.size(); ++i) {
    rows_below_[i] = view_.snapshot->CountRows(static_cast<state::Table>(i));
  }
}

uint64_t Store::CountRows(state::Table table) {
  return rows_below_[static_cast<size_t>(table)] + rows_added_[static_cast<size_t>(table)];
}

absl::Status Store::AwaitCapacity() {
  while (flush_error_.ok() && view_.active->bytes() >= options_.bytes_max) {
    KONSUL_RETURN_IF_ERROR(progress_.Wait());
  }
  return flush_error_;
}

absl::StatusOr<std::unique_ptr<state::Replacement>> Store::Replace() {
  std::unique_ptr<state::Replacement> inner;
  AwaitTables();
  KONSUL_RETURN_IF_ERROR(Offload([&]() -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(inner, tables_.Replace());
    return absl::OkStatus();
  }));
  return std::make_unique<Replacer>(*this, std::move(inner));
}

}  // namespace konsul::buffer
