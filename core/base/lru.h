// A cache that evicts the least recently used entries once their total weight exceeds a limit.
// While one owner holds more than half, only its entries are evicted. Owns its values; never
// suspends. Hash order has no effect.
#ifndef KONSUL_CORE_BASE_LRU_H_
#define KONSUL_CORE_BASE_LRU_H_

#include <array>
#include <cstddef>
#include <list>
#include <string>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "absl/hash/hash.h"
#include "absl/strings/string_view.h"
#include "core/base/holdings.h"

namespace konsul {

template <typename Value>
class Lru {
 public:
  explicit Lru(size_t weight_max) : weight_max_(weight_max) {}
  Lru(const Lru&) = delete;
  Lru& operator=(const Lru&) = delete;

  // Null when missing. Valid until the next Put or Erase.
  Value* Find(absl::string_view key) {
    const Index& index = IndexOf(key);
    const auto found = index.find(key);
    if (found == index.end()) return nullptr;
    if (next_swept_ == found->second) ++next_swept_;
    entries_.splice(entries_.begin(), entries_, found->second);
    return &found->second->value;
  }

  void Put(absl::string_view key, Value value, size_t weight = 1, absl::string_view owner = "") {
    Erase(key);
    entries_.push_front({std::string(key), std::move(value), weight, std::string(owner)});
    const absl::string_view stored = entries_.front().key;
    IndexOf(stored)[stored] = entries_.begin();
    holdings_.Add(owner, weight);
    while (holdings_.total() > weight_max_) {
      while (holdings_.Spares(entries_.back().owner)) Find(entries_.back().key);
      Erase(entries_.back().key);
    }
  }

  void Erase(absl::string_view key) {
    Index& index = IndexOf(key);
    const auto found = index.find(key);
    if (found == index.end()) return;
    const auto entry = found->second;
    index.erase(found);
    if (next_swept_ == entry) ++next_swept_;
    holdings_.Remove(entry->owner, entry->weight);
    entries_.erase(entry);
  }

  // Examines up to `most` entries, starting where the last call ended, and erases those for which
  // `is_obsolete(key, value)` holds.
  template <typename Predicate>
  void Sweep(size_t most, Predicate is_obsolete) {
    if (next_swept_ == entries_.end()) next_swept_ = entries_.begin();
    for (size_t n = 0; n < most && next_swept_ != entries_.end(); ++n) {
      const Entry& entry = *next_swept_;
      ++next_swept_;
      if (is_obsolete(entry.key, entry.value)) Erase(entry.key);
    }
  }

  size_t size() const { return entries_.size(); }

 private:
  struct Entry {
    std::string key;
    Value value;
    size_t weight;
    std::string owner;
  };

  using Index = absl::flat_hash_map<absl::string_view, typename std::list<Entry>::iterator>;

  // By the high bits of the hash, which an index itself does not use.
  Index& IndexOf(absl::string_view key) {
    const size_t hash = absl::Hash<absl::string_view>()(key);
    return indexes_[hash >> (8 * sizeof(hash) - kIndexBits)];
  }

  // There are several indexes, because one of 100,000 keys takes 100 ms to grow.
  static constexpr size_t kIndexBits = 6;
  const size_t weight_max_;
  Holdings holdings_;
  std::list<Entry> entries_;  // most recently used first
  typename std::list<Entry>::iterator next_swept_ = entries_.end();
  std::array<Index, 1 << kIndexBits> indexes_;
};

}  // namespace konsul

#endif  // KONSUL_CORE_BASE_LRU_H_
