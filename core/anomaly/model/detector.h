// The default anomaly detector (docs/reference/anomaly-detectors.md). A plain value of fixed size.
// Deterministic, and sees only the past. Nothing suspends or fails.
#ifndef KONSUL_CORE_ANOMALY_MODEL_DETECTOR_H_
#define KONSUL_CORE_ANOMALY_MODEL_DETECTOR_H_

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace konsul::anomaly {

// Larger values are gaps, so that no arithmetic overflows.
inline constexpr double kMagnitudeMax = 1e100;

struct Finding {
  bool critical = false;
  int direction = 0;         // 1: too high; -1: too low; 0: an unusual pattern
  double low = 0, high = 0;  // the values that would be normal now
  std::string explanation;   // a clause that follows the series' name: "rose to 90, ..."
};

class Detector {
 public:
  // `time` is in seconds since the Unix epoch. A value that is not finite is a gap.
  std::optional<Finding> Add(int64_t time, double value);
  // Ends the quiet period, after a finding that the caller does not report.
  void Dismiss() { model_.quiet_until = 0; }
  uint64_t samples() const;
  bool learning() const;

  std::string Save() const;
  // A new detector if the bytes are not from this version's Save.
  static Detector Load(std::string_view bytes);

 private:
  enum Feature {
    kValue,
    kShortMean,
    kLongMean,
    kChange,
    kSurprise,
    kJitter,
    kDaily,
    kWeekly,
    kFeatures
  };

  struct Range {
    double width() const { return high - low; }
    double low = 0, high = 0;
  };
  // One feature of the series, and the extremes that it has reached.
  struct Channel {
    Range Normal() const;
    // The distance of `value` from Normal(), in widths of that range. Negative below it.
    double Excess(double width_min) const;
    void Learn(double width_min, double expiry);

    double value = 0;
    uint64_t count = 0;
    Range block;     // not learned yet, so that a ramp does not move its own limit
    Range recent;    // learns at once, and expires quickly
    Range usual;     // learns at a limited rate, and expires over weeks
    Range reached;   // since `age` was 0
    double age = 0;  // as a fraction of the lifetime of `usual`
  };
  // The mean root of the values in each hour of a period.
  template <size_t kHours>
  struct Season {
    void Learn(uint64_t hour, double mean);
    std::optional<Range> Expected(uint64_t time) const;

    std::array<float, kHours> means{};
    std::array<uint8_t, kHours> counts{};
    double error = 0;
    uint64_t errors = 0;
  };
  // Restarts when the series turns out to be a counter, or not to be one.
  struct Model {
    std::array<Channel, kFeatures> channels;
    Season<24> day;
    Season<168> week;
    uint64_t count = 0, hour = 0, hour_count = 0;
    double hour_mean = 0, level = 0, baseline = 0, deviation = 0, usual_deviation = 0, recovery = 0;
    uint64_t muted_until = 0, quiet_until = 0;  // in terms of `count`
    int64_t direction = 0;                      // of the last finding
  };

  void ClassifyCounter(double value);
  void UpdateFeatures(double value, bool after_gap);
  std::optional<Finding> Vote();
  Finding Explain(Feature feature, bool up) const;

  // Save copies these bytes: there is no padding, and every bit pattern is safe to use.
  uint64_t version_ = 2;  // increment when a member changes
  uint64_t samples_ = 0, time_ = 0;
  double last_ = 0, spacing_ = 0;
  uint64_t is_counter_ = 0, since_fall_ = 0, rises_ = 0;
  Model model_;
};

}  // namespace konsul::anomaly

#endif  // KONSUL_CORE_ANOMALY_MODEL_DETECTOR_H_
