// A queue whose owners take turns, so that a long backlog delays only its own owner
// (docs/reference/limits.md#shares). Owns its items; never suspends.
#ifndef KONSUL_CORE_BASE_FAIR_QUEUE_H_
#define KONSUL_CORE_BASE_FAIR_QUEUE_H_

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/string_view.h"

namespace konsul {

template <typename Item>
class FairQueue {
 public:
  bool empty() const { return items_.empty(); }
  void Push(absl::string_view owner, Item item) {
    items_.emplace(std::string(owner), std::move(item));
  }

  // The oldest item of the next owner for which `may_go(owner)` holds, if there is one.
  template <typename Predicate>
  std::optional<Item> Pop(Predicate may_go) {
    for (const auto start : {items_.upper_bound(last_owner_), items_.begin()}) {
      for (auto first = start; first != items_.end(); first = items_.upper_bound(first->first)) {
        if (!may_go(first->first)) continue;
        last_owner_ = first->first;
        return std::move(items_.extract(first).mapped());
      }
    }
    return std::nullopt;
  }
  // The queue must not be empty.
  Item Pop() {
    return Pop([](absl::string_view) { return true; }).value();
  }

 private:
  std::multimap<std::string, Item> items_;  // those of one owner are in order of arrival
  std::string last_owner_;
};

}  // namespace konsul

#endif  // KONSUL_CORE_BASE_FAIR_QUEUE_H_
