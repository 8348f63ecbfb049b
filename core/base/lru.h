// A cache that evicts the least recently used entries once their total weight exceeds a limit.
// Owns its values; never suspends. It cannot be iterated, so hash order has no effect.
#ifndef KONSUL_CORE_BASE_LRU_H_
#define KONSUL_CORE_BASE_LRU_H_

#include <cstddef>
#include <list>
#include <string>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "absl/strings/string_view.h"

namespace konsul {

template <typename Value>
class Lru {
 public:
  explicit Lru(size_t weight_max) : weight_max_(weight_max) {}
  Lru(const Lru&) = delete;
  Lru& operator=(const Lru&) = delete;

  // Null when missing. Valid until the next Put or Erase.
  Value* Find(absl::string_view key) {
    const auto found = by_key_.find(key);
    if (found == by_key_.end()) return nullptr;
    entries_.splice(entries_.begin(), entries_, found->second);
    return &found->second->value;
  }

  void Put(absl::string_view key, Value value, size_t weight = 1) {
    Erase(key);
    entries_.push_front({std::string(key), std::move(value), weight});
    by_key_[entries_.front().key] = entries_.begin();
    weight_ += weight;
    while (weight_ > weight_max_) Erase(entries_.back().key);
  }

  void Erase(absl::string_view key) {
    const auto found = by_key_.find(key);
    if (found == by_key_.end()) return;
    const auto entry = found->second;
    by_key_.erase(found);
    weight_ -= entry->weight;
    entries_.erase(entry);
  }

  size_t size() const { return entries_.size(); }

 private:
  struct Entry {
    std::string key;
    Value value;
    size_t weight;
  };

  const size_t weight_max_;
  size_t weight_ = 0;
  std::list<Entry> entries_;  // most recently used first
  absl::flat_hash_map<absl::string_view, typename std::list<Entry>::iterator> by_key_;
};

}  // namespace konsul

#endif  // KONSUL_CORE_BASE_LRU_H_
