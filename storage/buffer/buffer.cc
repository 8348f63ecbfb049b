#include "storage/buffer/buffer.h"

#include <algorithm>
#include <new>

#include "core/base/hash.h"

namespace konsul::buffer {
namespace {

// Below the size at which malloc maps memory.
constexpr size_t kBlockBytes = 64 << 10;

const Entry* Search(const Entry* root, absl::string_view key, bool accept_equal_row) {
  const Entry* first = nullptr;
  while (root != nullptr) {
    const int order = key.compare(root->tombstone ? root->data : root->key);
    if (order == 0 && accept_equal_row && !root->tombstone) return root;
    if (order < 0) first = root;
    root = root->children[order < 0 ? 0 : 1];
  }
  return first;
}

// The last entry that starts before `key`.
const Entry* Before(const Entry* root, absl::string_view key) {
  const Entry* last = nullptr;
  while (root != nullptr) {
    const bool before = root->key < key;
    if (before) last = root;
    root = root->children[before ? 1 : 0];
  }
  return last;
}

}  // namespace

const Entry* Seek(const Entry* root, absl::string_view key) { return Search(root, key, true); }

const Entry* SeekAfter(const Entry* root, absl::string_view key) {
  return Search(root, key, false);
}

const Entry* Find(const Entry* root, absl::string_view key) {
  const Entry* entry = Seek(root, key);
  return entry != nullptr && entry->key <= key ? entry : nullptr;
}

void Buffer::Begin() {
  ++txn_;
  replaced_.clear();
}

void Buffer::Put(Entry*& root, const Entry* found, absl::string_view key, absl::string_view value) {
  if (found != nullptr && found->tombstone) {
    // Split the tombstone around the key. Appending a zero byte gives the next possible key.
    const absl::string_view from = found->key;
    const absl::string_view to = found->data;
    char* bytes = Allocate(key.size() + 1);
    *std::copy(key.begin(), key.end(), bytes) = '\0';
    const absl::string_view after(bytes, key.size() + 1);
    key = after.substr(0, key.size());
    if (from < key) root = Insert(root, {.key = from, .data = key, .tombstone = true});
    if (after < to) root = Insert(root, {.key = after, .data = to, .tombstone = true});
  } else {
    key = found != nullptr ? found->key : Copy(key);
  }
  root = Insert(root, {.key = key, .data = Copy(value)});
}

void Buffer::Erase(Entry*& root, absl::string_view from, absl::string_view to) {
  const Entry* before = Before(root, from);
  from = before != nullptr && before->tombstone && before->data >= from ? before->key : Copy(from);
  const auto [left, rest] = Split(root, from);
  Entry* right = Split(rest, to).second;
  root = Join(Join(left, MakeLeaf({.key = from, .data = Copy(to), .tombstone = true})), right);
}

void Buffer::Commit(const Roots& roots, bool keep_older) {
  roots_ = roots;
  if (!keep_older) unused_.insert(unused_.end(), replaced_.begin(), replaced_.end());
}

char* Buffer::Allocate(size_t bytes) {
  bytes = (bytes + alignof(Entry) - 1) / alignof(Entry) * alignof(Entry);
  bytes_ += bytes;
  if (bytes > left_) {
    const bool own_block = bytes > kBlockBytes / 8;
    blocks_.push_back(std::make_unique_for_overwrite<char[]>(own_block ? bytes : kBlockBytes));
    if (own_block) return blocks_.back().get();
    next_ = blocks_.back().get();
    left_ = kBlockBytes;
  }
  left_ -= bytes;
  return std::exchange(next_, next_ + bytes);
}

absl::string_view Buffer::Copy(absl::string_view bytes) {
  if (bytes.empty()) return "";
  char* copy = Allocate(bytes.size());
  std::copy(bytes.begin(), bytes.end(), copy);
  return {copy, bytes.size()};
}

Entry* Buffer::Clone(const Entry& entry) {
  void* place = nullptr;
  if (unused_.empty()) {
    place = Allocate(sizeof(Entry));
  } else {
    place = unused_.back();
    unused_.pop_back();
  }
  auto* clone = new (place) Entry(entry);
  clone->txn = txn_;
  return clone;
}

Entry* Buffer::MakeLeaf(const Entry& entry) {
  Entry* leaf = Clone(entry);
  leaf->priority = static_cast<uint32_t>(Mix64(++leaves_made_));
  return leaf;
}

Entry* Buffer::Own(Entry* entry) {
  if (entry->txn == txn_) return entry;
  replaced_.push_back(entry);
  return Clone(*entry);
}

Entry* Buffer::Insert(Entry* root, const Entry& entry) {
  if (root == nullptr) return MakeLeaf(entry);
  root = Own(root);
  const int order = entry.key.compare(root->key);
  if (order == 0) {
    root->data = entry.data;
    root->tombstone = entry.tombstone;
    return root;
  }
  const size_t side = order < 0 ? 0 : 1;
  Entry* child = Insert(root->children[side], entry);
  if (child->priority <= root->priority) {
    root->children[side] = child;
    return root;
  }
  root->children[side] = std::exchange(child->children[1 - side], root);
  return child;
}

std::pair<Entry*, Entry*> Buffer::Split(Entry* root, absl::string_view key) {
  if (root == nullptr) return {nullptr, nullptr};
  root = Own(root);
  if (root->key < key) {
    const auto [left, right] = Split(root->children[1], key);
    root->children[1] = left;
    return {root, right};
  }
  const auto [left, right] = Split(root->children[0], key);
  root->children[0] = right;
  return {left, root};
}

Entry* Buffer::Join(Entry* left, Entry* right) {
  if (left == nullptr) return right;
  if (right == nullptr) return left;
  if (left->priority >= right->priority) {
    left = Own(left);
    left->children[1] = Join(left->children[1], right);
    return left;
  }
  right = Own(right);
  right->children[0] = Join(left, right->children[0]);
  return right;
}

}  // namespace konsul::buffer
