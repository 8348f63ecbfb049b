// The limits and times of replication between datacenters (docs/reference/limits.md).
#ifndef KONSUL_CORE_FEDERATION_OPTIONS_H_
#define KONSUL_CORE_FEDERATION_OPTIONS_H_

#include <cstdint>

#include "core/base/time.h"

namespace konsul::federation {

struct Options {
  uint64_t page_rows = 1024;          // changes in one response, and rows in one compared range
  uint64_t page_bytes = 1 << 20;      // likewise; one row always fits
  uint64_t deletions_kept = 100'000;  // in each stream's journal
  Duration verify_interval = 5min;
};

}  // namespace konsul::federation

#endif  // KONSUL_CORE_FEDERATION_OPTIONS_H_
