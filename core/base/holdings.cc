#include "core/base/holdings.h"

#include "core/base/check.h"

namespace konsul {

void Holdings::Add(absl::string_view owner, size_t weight) {
  if (weight == 0) return;
  auto held = by_owner_.find(owner);
  if (held == by_owner_.end()) held = by_owner_.emplace(owner, 0).first;
  held->second += weight;
  total_ += weight;
  if (held->second > total_ / 2) largest_ = held->first;
}

void Holdings::Remove(absl::string_view owner, size_t weight) {
  if (weight == 0) return;
  const auto held = by_owner_.find(owner);
  KONSUL_CHECK(held != by_owner_.end() && held->second >= weight);
  held->second -= weight;
  total_ -= weight;
  if (held->second == 0) by_owner_.erase(held);
}

bool Holdings::Spares(absl::string_view owner) const {
  return owner != largest_ && HeldBy(largest_) > total_ / 2;
}

size_t Holdings::HeldBy(absl::string_view owner) const {
  const auto held = by_owner_.find(owner);
  return held == by_owner_.end() ? 0 : held->second;
}

}  // namespace konsul
