#include "storage/lmdb/snapshot.h"

#include <utility>

namespace konsul::lmdb {

Snapshot::~Snapshot() { store_.EndRead(std::move(txn_)); }

bool Snapshot::Contains(state::Table table, absl::string_view key) const {
  MDB_val wanted = ToVal(key);
  MDB_val found;
  const int rc = mdb_get(txn_.get(), rows_.DatabaseOf(table), &wanted, &found);
  if (rc != 0 && rc != MDB_NOTFOUND) store_.Damaged(rc);
  return rc == 0;
}

MDB_stat Snapshot::Stat(MDB_dbi database) const {
  MDB_stat stat;
  const int rc = mdb_stat(txn_.get(), database, &stat);
  if (rc != 0) store_.Damaged(rc);
  return stat;
}

uint64_t Snapshot::CountRows(state::Table table) const {
  return Stat(rows_.DatabaseOf(table)).ms_entries;
}

uint64_t Snapshot::UsedBytes() const {
  uint64_t bytes = 0;
  for (const MDB_dbi database : rows_.databases()) {
    const MDB_stat stat = Stat(database);
    bytes += stat.ms_psize * (stat.ms_branch_pages + stat.ms_leaf_pages + stat.ms_overflow_pages);
  }
  return bytes;
}

RowCursor::RowCursor(const Snapshot& snapshot, state::Table table) : snapshot_(snapshot) {
  MDB_cursor* raw = nullptr;
  const int rc = mdb_cursor_open(snapshot.txn_.get(), snapshot.rows_.DatabaseOf(table), &raw);
  if (rc != 0) snapshot.store_.Damaged(rc);
  cursor_.reset(raw);
}

void RowCursor::Seek(absl::string_view key) {
  key_ = ToVal(key);
  Move(key.empty() ? MDB_FIRST : MDB_SET_RANGE);
}

void RowCursor::Move(MDB_cursor_op op) {
  const int rc = mdb_cursor_get(cursor_.get(), &key_, &stored_, op);
  if (rc != 0 && rc != MDB_NOTFOUND) snapshot_.store_.Damaged(rc);
  valid_ = rc == 0;
}

absl::string_view RowCursor::value() {
  return snapshot_.rows_.ValueOf(snapshot_.txn_.get(), key(), stored_,
                                 [this]() -> std::string& { return large_; });
}

}  // namespace konsul::lmdb
