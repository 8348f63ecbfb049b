// The tables under the replicated state machine, as core sees them; storage/lmdb implements it.
//
// Ordered byte keys in named tables, one writer at a time, readers see one moment (MVCC).
// Transactions do not suspend. What a transaction returns points into the store and is valid until
// it ends or, in a write transaction, until the next write in it. Values of large rows go earlier,
// see ReadTxn.
#ifndef KONSUL_CORE_STATE_TABLE_STORE_H_
#define KONSUL_CORE_STATE_TABLE_STORE_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "absl/types/span.h"
#include "core/state/table.h"

namespace konsul::state {

class ReadTxn {
 public:
  // Of key and value together. The value of a larger row is valid until `visit` of a scan returns
  // (ScannedRows keeps it), or until kLargeValuesKept others were got after it.
  static constexpr size_t kSmallRowBytes = 2000;
  static constexpr size_t kLargeValuesKept = 16;

  virtual ~ReadTxn() = default;

  virtual std::optional<absl::string_view> Get(Table table, absl::string_view key) const = 0;
  // Calls `visit(key, value)` for each key at or after `from`, ascending by bytes, until it returns
  // false or the table ends.
  virtual void Scan(
      Table table, absl::string_view from,
      const std::function<bool(absl::string_view, absl::string_view)>& visit) const = 0;
  // As Scan, but only keys that begin with `prefix`.
  void ScanPrefix(Table table, absl::string_view prefix,
                  const std::function<bool(absl::string_view, absl::string_view)>& visit) const {
    Scan(table, prefix, [&](absl::string_view key, absl::string_view value) {
      return key.substr(0, prefix.size()) == prefix && visit(key, value);
    });
  }
};

// Ends without a trace when destroyed before Commit.
class WriteTxn : public ReadTxn {
 public:
  // Keys are 1 to kMaxKeySize bytes. ResourceExhausted when the store or the disk is full.
  virtual absl::Status Put(Table table, absl::string_view key, absl::string_view value) = 0;
  // OK when it is missing already.
  virtual absl::Status Delete(Table table, absl::string_view key) = 0;
  // Deletes every row whose key begins with `prefix`; by default one at a time.
  virtual absl::Status DeletePrefix(Table table, absl::string_view prefix);
  virtual absl::Status Commit() = 0;
};

// All tables made anew beside the present ones, unseen until it is finished. Ends without a trace
// when it is destroyed before, or when the process ends. After an error every later call returns
// it. Calls may suspend.
class Replacement {
 public:
  struct Row {
    Table table = Table::kMeta;
    std::string key, value;
    friend bool operator==(const Row&, const Row&) = default;
  };

  virtual ~Replacement() = default;
  // In ascending order of keys within each table, over all calls; one transaction. InvalidArgument
  // when they are not, ResourceExhausted when the store or the disk is full.
  virtual absl::Status Add(absl::Span<const Row> rows) = 0;
  // In one step, what was added takes the place of what was there, whatever was written to it
  // meanwhile. Transactions that are open go on with the old tables.
  virtual absl::Status Finish() = 0;
};

class TableStore {
 public:
  static constexpr size_t kMaxKeySize = 511;

  virtual ~TableStore() = default;
  // Must not outlive the store. A read transaction is not held across a suspension: pages that are
  // freed while it lives are not used again, so the store would grow. The exception is Freeze().
  virtual std::unique_ptr<ReadTxn> Read() = 0;
  // As Read, for a pass over everything: may be held across suspensions and any number of commits.
  // Few at a time, and not for longer than needed.
  virtual std::unique_ptr<ReadTxn> Freeze() = 0;
  // How many rows a table has, as committed last. Cheap, however many they are. Rows removed by
  // DeletePrefix may be counted until the store has erased them.
  virtual uint64_t CountRows(Table table) = 0;
  // Suspends while a store that buffers commits is too far behind to take another. Cancelled, or
  // ResourceExhausted when the store or the disk is full.
  virtual absl::Status AwaitCapacity() { return absl::OkStatus(); }
  // At most one at a time; not held across a suspension either.
  virtual std::unique_ptr<WriteTxn> Write() = 0;
  // At most one at a time; it is held across suspensions, and others write meanwhile.
  // ResourceExhausted.
  virtual absl::StatusOr<std::unique_ptr<Replacement>> Replace() = 0;
};

}  // namespace konsul::state

#endif  // KONSUL_CORE_STATE_TABLE_STORE_H_
