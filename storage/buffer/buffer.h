// Changes to the tables, held in memory: one copy-on-write search tree (a treap) per table, in an
// arena. A set of roots is an immutable version, so readers need no sequence numbers and an aborted
// transaction needs no undo. Nothing suspends or fails.
#ifndef KONSUL_STORAGE_BUFFER_BUFFER_H_
#define KONSUL_STORAGE_BUFFER_BUFFER_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "absl/strings/string_view.h"
#include "core/state/table.h"
#include "core/state/table_info.h"

namespace konsul::buffer {

// A row, or a range tombstone that hides the rows below the buffer from `key` up to but excluding
// `data`. The entries of one tree do not overlap.
struct Entry {
  absl::string_view key;
  absl::string_view data;  // a row's value, a tombstone's end
  bool tombstone = false;

  uint32_t priority = 0;             // not above its parent's
  uint64_t txn = 0;                  // the only transaction that may modify it in place
  std::array<Entry*, 2> children{};  // smaller keys, larger keys
};

// By table; null for a table without changes.
using Roots = std::array<Entry*, state::kTableCount>;

// The first entry that covers `key` or follows it; null if there is none.
const Entry* Seek(const Entry* root, absl::string_view key);
// The same, except that it skips a row with this key.
const Entry* SeekAfter(const Entry* root, absl::string_view key);
// The row with this key or the tombstone that covers it; null if there is neither.
const Entry* Find(const Entry* root, absl::string_view key);

// Owns all entries and their bytes. One writer; once it has stopped, any thread may read.
class Buffer {
 public:
  Buffer() = default;
  Buffer(const Buffer&) = delete;
  Buffer& operator=(const Buffer&) = delete;

  // Starts a transaction, which modifies its own copy of roots(). To abort it, drop that copy.
  void Begin();
  // `found` is Find(root, key).
  void Put(Entry*& root, const Entry* found, absl::string_view key, absl::string_view value);
  // Replaces everything from `from` up to but excluding `to` by a tombstone, which is merged with
  // an adjacent one before it. No tombstone may cover `to`.
  void Erase(Entry*& root, absl::string_view from, absl::string_view to);
  // Without `keep_older`, earlier versions become invalid and their entries are reused.
  void Commit(const Roots& roots, bool keep_older);

  // As committed last.
  const Roots& roots() const { return roots_; }
  // Memory in use, including overwritten values.
  size_t bytes() const { return bytes_; }

 private:
  char* Allocate(size_t bytes);
  absl::string_view Copy(absl::string_view bytes);
  Entry* Clone(const Entry& entry);
  Entry* MakeLeaf(const Entry& entry);
  // `entry` itself, or a copy if other versions share it.
  Entry* Own(Entry* entry);
  // Replaces an entry with the same key. Returns the new root.
  Entry* Insert(Entry* root, const Entry& entry);
  // The entries before `key`, and the rest.
  std::pair<Entry*, Entry*> Split(Entry* root, absl::string_view key);
  Entry* Join(Entry* left, Entry* right);

  Roots roots_{};
  uint64_t txn_ = 0;
  uint64_t leaves_made_ = 0;
  std::vector<Entry*> replaced_;  // by copies, in this transaction
  std::vector<Entry*> unused_;
  std::vector<std::unique_ptr<char[]>> blocks_;
  char* next_ = nullptr;
  size_t left_ = 0;  // at `next_`
  size_t bytes_ = 0;
};

}  // namespace konsul::buffer

#endif  // KONSUL_STORAGE_BUFFER_BUFFER_H_
