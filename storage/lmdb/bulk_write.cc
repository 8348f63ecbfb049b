#include "storage/lmdb/bulk_write.h"

#include "core/base/status.h"

namespace konsul::lmdb {
namespace {

constexpr size_t kPageBytes = 4096;
// Deleting adjacent rows frees their pages, so few of them stay dirty.
constexpr size_t kDeletedRowsPerPage = 64;
constexpr size_t kDeletedRowsPerStep = 4096;

}  // namespace

absl::Status BulkWrite::Put(state::Table table, absl::string_view key, absl::string_view value) {
  KONSUL_RETURN_IF_ERROR(Prepare());
  pages_ += 1 + value.size() / kPageBytes;
  return Check(rows_.Put(txn_.get(), table, key, value, 0), "cannot write");
}

absl::Status BulkWrite::DeleteRange(state::Table table, absl::string_view from,
                                    absl::string_view to) {
  for (size_t left = 0; left == 0;) {
    KONSUL_RETURN_IF_ERROR(Prepare());
    left = kDeletedRowsPerStep;
    KONSUL_RETURN_IF_ERROR(
        Check(rows_.DeleteRange(txn_.get(), table, from, to, left), "cannot delete"));
    pages_ += 1 + (kDeletedRowsPerStep - left) / kDeletedRowsPerPage;
  }
  return absl::OkStatus();
}

absl::Status BulkWrite::Finish() {
  if (txn_ == nullptr) KONSUL_RETURN_IF_ERROR(Prepare());
  return Commit(/*complete=*/true);
}

absl::Status BulkWrite::Prepare() {
  if (pages_ >= kPagesPerTransaction) KONSUL_RETURN_IF_ERROR(Commit(/*complete=*/false));
  if (txn_ == nullptr) {
    KONSUL_ASSIGN_OR_RETURN(txn_, BeginTxn(store_.env_.get(), store_.path_, 0));
  }
  return absl::OkStatus();
}

absl::Status BulkWrite::Commit(bool complete) {
  pages_ = 0;
  KONSUL_RETURN_IF_ERROR(Check(store_.MarkComplete(txn_.get(), complete), "cannot write"));
  KONSUL_RETURN_IF_ERROR(Check(mdb_txn_commit(txn_.release()), "cannot commit"));
  store_.complete_ = complete;
  return absl::OkStatus();
}

absl::Status BulkWrite::Check(int rc, absl::string_view what) const {
  if (rc == 0) return absl::OkStatus();
  if (IsDamage(rc)) store_.Damaged(rc);
  return ToStatus(rc, store_.path_, what);
}

}  // namespace konsul::lmdb
