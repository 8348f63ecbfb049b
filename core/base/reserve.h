// The rule for a limit that all namespaces share (docs/reference/limits.md#shares).
#ifndef KONSUL_CORE_BASE_RESERVE_H_
#define KONSUL_CORE_BASE_RESERVE_H_

#include <cstddef>

#include "absl/strings/string_view.h"
#include "core/base/holdings.h"

namespace konsul {

// One namespace may use the whole limit. Beyond it lies a reserve of one eighth, for the namespaces
// that hold less than half of that.
constexpr bool FitsReserve(size_t limit, size_t used_by_all, size_t used_by_namespace) {
  const size_t reserve = limit / 8;
  return used_by_all < limit + reserve && used_by_namespace < reserve / 2;
}

constexpr bool FitsLimitOrReserve(size_t limit, size_t used_by_all, size_t used_by_namespace) {
  return used_by_all < limit || FitsReserve(limit, used_by_all, used_by_namespace);
}

inline bool FitsLimitOrReserve(size_t limit, const Holdings& used, absl::string_view name_space) {
  return used.total() < limit || FitsReserve(limit, used.total(), used.HeldBy(name_space));
}

}  // namespace konsul

#endif  // KONSUL_CORE_BASE_RESERVE_H_
