// The read and write transactions of buffer::Store.
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/string_view.h"
#include "core/base/check.h"
#include "core/state/table.h"
#include "core/state/table_store.h"
#include "storage/buffer/buffer.h"
#include "storage/buffer/store.h"
#include "storage/buffer/view.h"
#include "storage/lmdb/row.h"

namespace konsul::buffer {
namespace {

using state::Table;

// Of the rows that DeletePrefix removes, so many are subtracted from the count before the flush.
constexpr size_t kCountedRowsMax = 32;

// A string that follows every key with this prefix, and no other key after the prefix.
std::string EndOf(absl::string_view prefix) {
  std::string end(prefix.substr(0, prefix.find_last_not_of('\xff') + 1));
  if (end.empty()) return std::string(state::TableStore::kMaxKeySize + 1, '\xff');
  end.back() = static_cast<char>(static_cast<unsigned char>(end.back()) + 1);
  return end;
}

void CheckKey(absl::string_view key) {
  KONSUL_CHECK(!key.empty() && key.size() <= state::TableStore::kMaxKeySize, "key of ", key.size(),
               " bytes");
}

template <typename Base>
class Reader : public Base {
 public:
  explicit Reader(const View& view) : view_(view) {}

  std::optional<absl::string_view> Get(Table table, absl::string_view key) const override {
    // Keys come from requests. LMDB's wrapper would abort, and if that happened while a command is
    // applied, it would do so on every server and at every restart.
    if (key.empty() || key.size() > state::TableStore::kMaxKeySize) return std::nullopt;
    return view_.Get(table, key, large_);
  }
  void Scan(Table table, absl::string_view from,
            const std::function<bool(absl::string_view, absl::string_view)>& visit) const override {
    View::Cursor cursor = view_.Seek(table, from);
    while (cursor.valid() && visit(cursor.key(), cursor.value())) cursor.Next();
  }

 protected:
  View view_;

 private:
  mutable lmdb::LargeValues large_;
};

}  // namespace

// The active buffer is not sealed while it lives. The layers below may be flushed meanwhile, which
// does not change their rows.
class Store::Writer final : public Reader<state::WriteTxn> {
 public:
  explicit Writer(Store& store) : Reader(store.view_), store_(store), added_(store.rows_added_) {
    KONSUL_CHECK(!store_.writing_, "two write transactions at once");
    store_.writing_ = true;
    view_.active->Begin();
  }
  ~Writer() override { store_.EndWrite(); }
  Writer(const Writer&) = delete;
  Writer& operator=(const Writer&) = delete;

  absl::Status Put(Table table, absl::string_view key, absl::string_view value) override {
    if (committed_) return Ended();
    CheckKey(key);
    Entry*& root = view_.roots[static_cast<size_t>(table)];
    const Entry* found = Find(root, key);
    const bool exists = found != nullptr ? !found->tombstone : view_.ExistsBelow(table, key);
    if (!exists) ++added_[static_cast<size_t>(table)];
    view_.active->Put(root, found, key, value);
    return absl::OkStatus();
  }

  absl::Status Delete(Table table, absl::string_view key) override {
    if (committed_) return Ended();
    CheckKey(key);
    View::Cursor cursor = view_.Seek(table, key);
    if (!cursor.valid() || cursor.key() != key) return absl::OkStatus();
    cursor.Next();
    Erase(table, key, cursor, 1);
    return absl::OkStatus();
  }

  absl::Status DeletePrefix(Table table, absl::string_view prefix) override {
    if (committed_) return Ended();
    View::Cursor cursor = view_.Seek(table, prefix);
    const auto inside = [&] { return cursor.valid() && absl::StartsWith(cursor.key(), prefix); };
    if (!inside()) return absl::OkStatus();
    const absl::string_view first = cursor.key();
    size_t rows = 0;
    for (; rows < kCountedRowsMax && inside(); ++rows) cursor.Next();
    if (inside()) cursor.Seek(EndOf(prefix));
    Erase(table, first, cursor, rows);
    return absl::OkStatus();
  }

  absl::Status Commit() override {
    if (committed_) return Ended();
    committed_ = true;
    // The store and this transaction are two owners; any other is a reader.
    view_.active->Commit(view_.roots, /*keep_older=*/view_.active.use_count() > 2);
    store_.view_.roots = view_.roots;
    store_.rows_added_ = added_;
    return absl::OkStatus();
  }

 private:
  static absl::Status Ended() { return absl::FailedPreconditionError("the transaction has ended"); }

  // The tombstone extends to the next remaining row, so those of consecutive rows merge. Otherwise
  // a table used as a queue would make each scan step over all earlier deletions.
  void Erase(Table table, absl::string_view first, const View::Cursor& next, size_t rows) {
    Entry*& root = view_.roots[static_cast<size_t>(table)];
    if (next.valid()) {
      view_.active->Erase(root, first, next.key());
    } else {
      view_.active->Erase(root, first, EndOf(""));
    }
    added_[static_cast<size_t>(table)] -= rows;
  }

  Store& store_;
  Counts added_;
  bool committed_ = false;
};

std::unique_ptr<state::ReadTxn> Store::Read() {
  return std::make_unique<Reader<state::ReadTxn>>(view_);
}

std::unique_ptr<state::WriteTxn> Store::Write() { return std::make_unique<Writer>(*this); }

}  // namespace konsul::buffer
