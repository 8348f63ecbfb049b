// The rule for a limit that all namespaces share (docs/reference/limits.md#shares).
#ifndef KONSUL_CORE_API_RESERVE_H_
#define KONSUL_CORE_API_RESERVE_H_

#include <cstddef>

namespace konsul::api {

// One namespace may use the whole limit. Beyond it lies a reserve of one eighth, for the namespaces
// that hold less than half of that.
constexpr bool FitsReserve(size_t limit, size_t used_by_all, size_t used_by_namespace) {
  const size_t reserve = limit / 8;
  return used_by_all < limit + reserve && used_by_namespace < reserve / 2;
}

constexpr bool FitsLimitOrReserve(size_t limit, size_t used_by_all, size_t used_by_namespace) {
  return used_by_all < limit || FitsReserve(limit, used_by_all, used_by_namespace);
}

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_RESERVE_H_
