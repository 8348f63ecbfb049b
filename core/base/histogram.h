// Durations in fixed buckets, which can be added across nodes. A value; nothing suspends or fails.
#ifndef KONSUL_CORE_BASE_HISTOGRAM_H_
#define KONSUL_CORE_BASE_HISTOGRAM_H_

#include <array>
#include <cstddef>
#include <cstdint>

#include "core/base/time.h"

namespace konsul {

struct Histogram {
  // Inclusive upper bounds. The last bucket has none.
  static constexpr std::array<Duration, 16> kBounds = {100us, 250us,  500us, 1ms,   2500us, 5ms,
                                                       10ms,  25ms,   50ms,  100ms, 250ms,  500ms,
                                                       1s,    2500ms, 5s,    10s};
  struct Bucket {
    uint64_t count = 0;
    double seconds = 0;  // the sum
  };

  void Add(Duration taken) {
    size_t at = 0;
    while (at < kBounds.size() && taken > kBounds[at]) ++at;
    ++buckets[at].count;
    buckets[at].seconds += ToSeconds(taken);
  }
  void Add(const Histogram& other) {
    for (size_t i = 0; i < buckets.size(); ++i) {
      buckets[i].count += other.buckets[i].count;
      buckets[i].seconds += other.buckets[i].seconds;
    }
  }

  std::array<Bucket, kBounds.size() + 1> buckets = {};
};

}  // namespace konsul

#endif  // KONSUL_CORE_BASE_HISTOGRAM_H_
