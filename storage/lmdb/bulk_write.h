// Writes any number of changes to a Store in bounded memory. Blocks; lives on one thread.
//
// LMDB copies each page that a transaction changes to the heap and never frees those copies, so a
// large write is split into several transactions. From the first until the last of them, the file
// has no boot ID, and Store::Open discards it. Readers must hide the intermediate states.
#ifndef KONSUL_STORAGE_LMDB_BULK_WRITE_H_
#define KONSUL_STORAGE_LMDB_BULK_WRITE_H_

#include <cstddef>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/state/table.h"
#include "storage/lmdb/handles.h"
#include "storage/lmdb/row.h"
#include "storage/lmdb/store.h"

namespace konsul::lmdb {

// Errors are those of ToStatus. After one, some changes may be committed: destroy the object, then
// repeat all changes in a new one or replace the tables.
class BulkWrite {
 public:
  // About how many pages one transaction changes.
  static constexpr size_t kPagesPerTransaction = 1024;

  // The store outlives it, and has no other write transaction meanwhile.
  explicit BulkWrite(Store& store) : store_(store), rows_(store, store.databases()) {}

  absl::Status Put(state::Table table, absl::string_view key, absl::string_view value);
  // Deletes the rows from `from`, which is not empty, up to but excluding `to`.
  absl::Status DeleteRange(state::Table table, absl::string_view from, absl::string_view to);
  absl::Status Finish();

 private:
  // Leaves an open transaction that has room.
  absl::Status Prepare();
  absl::Status Commit(bool complete);
  absl::Status Check(int rc, absl::string_view what) const;

  Store& store_;
  Rows rows_;
  Txn txn_;
  size_t pages_ = 0;  // estimated, of `txn_`
};

}  // namespace konsul::lmdb

#endif  // KONSUL_STORAGE_LMDB_BULK_WRITE_H_
