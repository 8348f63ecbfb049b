// The limit on a list of checks in a request. Converting a body full of empty ones would hold the
// event loop for long, so the list is counted first. Nothing suspends.
#ifndef KONSUL_CORE_CATALOG_LISTED_CHECKS_H_
#define KONSUL_CORE_CATALOG_LISTED_CHECKS_H_

#include <cstddef>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"

namespace konsul::catalog {

// OutOfRange above the limit.
inline absl::Status CheckListed(size_t checks) {
  constexpr size_t kListedMax = 8192;
  if (checks <= kListedMax) return absl::OkStatus();
  return absl::OutOfRangeError(absl::StrCat("Too much for one write (", checks, " > ", kListedMax,
                                            " checks); write it in several"));
}

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_LISTED_CHECKS_H_
