// Rows as they lie in the file (docs/internals/formats/tables.md). LMDB has no checksums, so each
// value ends with one of its own. And a value of more than half a page needs free pages that are
// neighbours: LMDB looks for them through all free pages of the file, which takes as long as an
// election when a large tree was deleted. So a large value lies in parts, each of which fits
// anywhere.
#ifndef KONSUL_STORAGE_LMDB_ROW_H_
#define KONSUL_STORAGE_LMDB_ROW_H_

#include <lmdb.h>

#include <array>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/strings/string_view.h"
#include "core/state/table.h"
#include "core/state/table_store.h"
#include "storage/lmdb/handles.h"

namespace konsul::lmdb {

class Store;

// The last chunked values that one reader has assembled. Allocates on first use.
class LargeValues {
 public:
  // Reuses the oldest.
  std::string& Next() {
    if (values_ == nullptr) values_ = std::make_unique<Values>();
    return (*values_)[next_++ % values_->size()];
  }

 private:
  using Values = std::array<std::string, state::ReadTxn::kLargeValuesKept>;
  std::unique_ptr<Values> values_;
  size_t next_ = 0;
};

// The rows of one set of tables in one transaction. Get and Scan see to it that nothing damaged is
// read (Store::Read).
class Rows {
 public:
  // `store` outlives it.
  Rows(const Store& store, const Databases& databases) : store_(store), databases_(databases) {}

  // As mdb_put and mdb_del. Neither `key` nor `value` may lie in the tables. With MDB_APPEND the
  // table must have no row with this key.
  int Put(MDB_txn* txn, state::Table table, absl::string_view key, absl::string_view value,
          unsigned flags);
  int Delete(MDB_txn* txn, state::Table table, absl::string_view key);
  // Deletes at most `left` rows from `from` up to but excluding `to`, and subtracts their number.
  int DeleteRange(MDB_txn* txn, state::Table table, absl::string_view from, absl::string_view to,
                  size_t& left);

  // As state::ReadTxn, which says how long the value of a large row is valid.
  std::optional<absl::string_view> Get(MDB_txn* txn, state::Table table,
                                       absl::string_view key) const {
    return Get(txn, table, key, large_);
  }
  std::optional<absl::string_view> Get(MDB_txn* txn, state::Table table, absl::string_view key,
                                       LargeValues& large) const;
  void Scan(MDB_txn* txn, state::Table table, absl::string_view from,
            const std::function<bool(absl::string_view, absl::string_view)>& visit) const;
  // What was put under `key`; in the result of `make_room` when it lies in parts.
  absl::string_view ValueOf(MDB_txn* txn, absl::string_view key, const MDB_val& stored,
                            absl::FunctionRef<std::string&()> make_room) const;

  const Databases& databases() const { return databases_; }
  MDB_dbi DatabaseOf(state::Table table) const { return databases_[static_cast<size_t>(table)]; }

 private:
  int PutParts(MDB_txn* txn, absl::string_view value, std::string& stored) const;
  int DeleteParts(MDB_txn* txn, state::Table table, absl::string_view key) const;
  int DeletePartsOf(MDB_txn* txn, absl::string_view stored) const;

  const Store& store_;
  const Databases databases_;
  mutable LargeValues large_;
};

}  // namespace konsul::lmdb

#endif  // KONSUL_STORAGE_LMDB_ROW_H_
