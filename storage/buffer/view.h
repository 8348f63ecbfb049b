// The tables at one moment: the active buffer over the sealed buffer over LMDB. Nothing suspends.
#ifndef KONSUL_STORAGE_BUFFER_VIEW_H_
#define KONSUL_STORAGE_BUFFER_VIEW_H_

#include <cstddef>
#include <memory>
#include <optional>
#include <utility>

#include "absl/strings/string_view.h"
#include "core/state/table.h"
#include "storage/buffer/buffer.h"
#include "storage/lmdb/row.h"
#include "storage/lmdb/snapshot.h"

namespace konsul::buffer {

// Iterates over the rows of `Lower` with one tree's changes applied; the interface is that of
// lmdb::RowCursor. A tombstone costs one seek, however many rows it hides.
template <typename Lower>
class MergeCursor {
 public:
  // `root` outlives it.
  MergeCursor(Entry* const& root, Lower lower) : root_(root), lower_(std::move(lower)) {}

  void Seek(absl::string_view key) {
    upper_ = buffer::Seek(root_, key);
    lower_.Seek(key);
    Settle();
  }
  void Next() {
    if (at_upper_) {
      if (lower_.valid() && lower_.key() == upper_->key) lower_.Next();
      upper_ = SeekAfter(root_, upper_->key);
    } else {
      lower_.Next();
    }
    Settle();
  }
  bool valid() const { return at_upper_ || lower_.valid(); }
  absl::string_view key() const { return at_upper_ ? upper_->key : lower_.key(); }
  absl::string_view value() { return at_upper_ ? upper_->data : lower_.value(); }

 private:
  // Skips tombstones, and decides which side has the next row.
  void Settle() {
    at_upper_ = false;
    while (upper_ != nullptr && !(lower_.valid() && lower_.key() < upper_->key)) {
      at_upper_ = !upper_->tombstone;
      if (at_upper_) return;
      if (lower_.valid() && lower_.key() < upper_->data) lower_.Seek(upper_->data);
      upper_ = buffer::Seek(root_, upper_->data);
    }
  }

  Entry* const& root_;
  Lower lower_;
  const Entry* upper_ = nullptr;
  bool at_upper_ = false;
};

// Keeps its layers alive.
struct View {
  using Cursor = MergeCursor<MergeCursor<lmdb::RowCursor>>;

  std::optional<absl::string_view> Get(state::Table table, absl::string_view key,
                                       lmdb::LargeValues& large) const {
    const Entry* entry = Find(roots[static_cast<size_t>(table)], key);
    if (entry == nullptr) entry = Find(SealedRoot(table), key);
    if (entry == nullptr) return snapshot->Get(table, key, large);
    return entry->tombstone ? std::nullopt : std::optional(entry->data);
  }
  // Whether the row exists below the active buffer.
  bool ExistsBelow(state::Table table, absl::string_view key) const {
    const Entry* entry = Find(SealedRoot(table), key);
    return entry == nullptr ? snapshot->Contains(table, key) : !entry->tombstone;
  }
  // At the first row at or after `from`. The view outlives the cursor.
  Cursor Seek(state::Table table, absl::string_view from) const {
    Cursor cursor(roots[static_cast<size_t>(table)], {SealedRoot(table), {*snapshot, table}});
    cursor.Seek(from);
    return cursor;
  }
  Entry* const& SealedRoot(state::Table table) const {
    static constexpr Entry* kEmpty = nullptr;
    return sealed == nullptr ? kEmpty : sealed->roots()[static_cast<size_t>(table)];
  }

  std::shared_ptr<Buffer> active;
  Roots roots{};                         // a version of `active`
  std::shared_ptr<const Buffer> sealed;  // null unless a flush is pending
  std::shared_ptr<const lmdb::Snapshot> snapshot;
};

}  // namespace konsul::buffer

#endif  // KONSUL_STORAGE_BUFFER_VIEW_H_
