// Cron schedules in the dialect of Chaos Mesh and Kubernetes, evaluated in UTC. Pure.
//
//   [SECOND] MINUTE HOUR DAY MONTH WEEKDAY    with * ? , - / and names such as JAN and MON
//   @every 90s, @hourly, @daily, @midnight, @weekly, @monthly, @yearly, @annually
#ifndef KONSUL_CHAOS_CRON_H_
#define KONSUL_CHAOS_CRON_H_

#include <array>
#include <cstdint>
#include <optional>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"

namespace konsul::chaos {

// A `cron` trigger treats the start of the fault phase as this time: Sunday, 1 January 2023, 00:00.
inline constexpr Duration kCronOrigin = std::chrono::seconds(1'672'531'200);

class Cron {
 public:
  // InvalidArgument names the wrong field. A schedule that never fires (30 February) is an error.
  static absl::StatusOr<Cron> Parse(absl::string_view text);

  // The first firing later than `after`. Both count from the Unix epoch; `after` is not negative.
  // For @every, the result is `after` plus the period.
  Duration Next(Duration after) const;
  // The same, counted from the start of the fault phase.
  Duration NextInRun(Duration after) const { return Next(kCronOrigin + after) - kCronOrigin; }

 private:
  Cron() = default;
  std::optional<Duration> Search(Duration after) const;

  Duration period_{};                  // of @every
  std::array<uint64_t, 6> allowed_{};  // by field, one bit per value
  bool either_day_ = false;            // day and weekday are both restricted: one has to match
};

}  // namespace konsul::chaos

#endif  // KONSUL_CHAOS_CRON_H_
