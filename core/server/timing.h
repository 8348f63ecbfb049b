// How long something takes: since the start, and lately.
#ifndef KONSUL_CORE_SERVER_TIMING_H_
#define KONSUL_CORE_SERVER_TIMING_H_

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "core/base/histogram.h"
#include "core/base/time.h"

namespace konsul::server {

// Quantiles of what ended in the last ten to twenty seconds. They are at most a tenth off, for
// times are counted in steps of a fifth: that takes a kilobyte, however many there are.
class RecentTimes {
 public:
  static constexpr Duration kSpan = 10s;

  void Add(Instant end, Duration taken);
  void Add(const RecentTimes& other);
  // What this share of them, 0 to 1, did not exceed. Nothing when there were none.
  std::optional<Duration> Quantile(double share, Instant now) const;

 private:
  // Four for each doubling, from a microsecond to four minutes; what is beyond counts as that.
  static constexpr size_t kSteps = 4 * 28;
  using Counts = std::array<uint32_t, kSteps>;

  void MoveTo(int64_t span);

  int64_t span_ = 0;  // since the clock's origin
  Counts counts_{};   // of that span
  Counts before_{};   // of the one before
};

struct Timing {
  uint64_t count = 0;
  Duration sum{};
  Duration max{};  // never falls
  RecentTimes recent;
  Histogram histogram;

  void Add(Instant begin, Instant end) {
    const Duration taken = end - begin;
    ++count;
    sum += taken;
    max = std::max(max, taken);
    recent.Add(end, taken);
    histogram.Add(taken);
  }
  void Add(const Timing& other) {
    count += other.count;
    sum += other.sum;
    max = std::max(max, other.max);
    recent.Add(other.recent);
    histogram.Add(other.histogram);
  }
};

}  // namespace konsul::server

#endif  // KONSUL_CORE_SERVER_TIMING_H_
