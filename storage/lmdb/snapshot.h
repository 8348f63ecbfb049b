// One LMDB read transaction that any number of readers on one thread share. Nothing suspends.
// Corruption ends the process, as for Store::Read.
#ifndef KONSUL_STORAGE_LMDB_SNAPSHOT_H_
#define KONSUL_STORAGE_LMDB_SNAPSHOT_H_

#include <lmdb.h>

#include <cstdint>
#include <optional>
#include <string>

#include "absl/strings/string_view.h"
#include "core/state/table.h"
#include "storage/lmdb/handles.h"
#include "storage/lmdb/row.h"
#include "storage/lmdb/store.h"

namespace konsul::lmdb {

// The tables as committed last. It may be used and destroyed, but not created, while another thread
// writes to the store. The store outlives it.
class Snapshot {
 public:
  explicit Snapshot(Store& store)
      : store_(store), rows_(store, store.databases()), txn_(store.BeginRead()) {}
  ~Snapshot();
  Snapshot(const Snapshot&) = delete;
  Snapshot& operator=(const Snapshot&) = delete;

  // A chunked value is assembled in `large`.
  std::optional<absl::string_view> Get(state::Table table, absl::string_view key,
                                       LargeValues& large) const {
    return rows_.Get(txn_.get(), table, key, large);
  }
  // Does not read the value.
  bool Contains(state::Table table, absl::string_view key) const;
  uint64_t CountRows(state::Table table) const;
  // The pages that the tables occupy.
  uint64_t UsedBytes() const;

 private:
  friend class RowCursor;

  MDB_stat Stat(MDB_dbi database) const;

  Store& store_;
  const Rows rows_;
  Txn txn_;
};

// Iterates over one table in key order. The snapshot outlives it.
class RowCursor {
 public:
  RowCursor(const Snapshot& snapshot, state::Table table);

  // Moves to the first row at or after `key`.
  void Seek(absl::string_view key);
  void Next() { Move(MDB_NEXT); }
  bool valid() const { return valid_; }
  // Valid as long as the snapshot.
  absl::string_view key() const { return FromVal(key_); }
  // Likewise, except that a chunked value is valid until the next call.
  absl::string_view value();

 private:
  void Move(MDB_cursor_op op);

  const Snapshot& snapshot_;
  Cursor cursor_;
  MDB_val key_{};
  MDB_val stored_{};
  bool valid_ = false;
  std::string large_;
};

}  // namespace konsul::lmdb

#endif  // KONSUL_STORAGE_LMDB_SNAPSHOT_H_
