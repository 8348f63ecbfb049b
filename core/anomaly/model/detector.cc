#include "core/anomaly/model/detector.h"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <type_traits>

#include "absl/strings/str_format.h"

namespace konsul::anomaly {
namespace {

// In samples.
constexpr uint64_t kLearningSamples = 96;
constexpr uint64_t kBlockSamples = 24;
constexpr uint64_t kQuietSamples = 80;
constexpr double kRecentSamples = 300;
constexpr double kUsualSamples = 15000;
// Weekly peaks must outlast a week at any sample rate.
constexpr double kUsualSecondsMin = 35 * 86400;

// In widths of a normal range.
constexpr double kWarningScore = 0.24;
constexpr double kCriticalScore = 2;
// Divided by the number of samples: a short history has not shown its extremes yet.
constexpr double kEarlyMargin = 60;
// In the order of Feature. kSurprise is noisy; it finds incidents that an earlier one would hide.
constexpr std::array<double, 8> kVoteWeights = {2, 1, 1, 1, 1, 1, 0.5, 1};
constexpr std::array<double, 8> kVoteMargins = {0, 0, 0, 0, 1, 0, 0, 0};

// Roots give bursty series a similar spread at every level, and IEEE 754 defines every bit of them.
double SignedRoot(double x) { return std::copysign(std::sqrt(std::abs(x)), x); }
double SignedSquare(double x) { return x * std::abs(x); }

// The plain mean of the first `span` values, and an exponential one after them.
void MoveMean(double& mean, double x, uint64_t count, double span) {
  mean += (x - mean) / std::clamp(static_cast<double>(count), 1.0, span);
}

std::string Rounded(double x) {
  const bool whole = std::abs(x) >= 1000 && std::abs(x) < 1e15;
  return whole ? absl::StrFormat("%.0f", x) : absl::StrFormat("%.4g", x);
}

}  // namespace

Detector::Range Detector::Channel::Normal() const {
  return {std::min(usual.low, recent.low), std::max(usual.high, recent.high)};
}

double Detector::Channel::Excess(double width_min) const {
  // A recent spike does not count towards the width on the opposite side.
  const auto [low, high] = Normal();
  if (value > high) return (value - high) / std::max(width_min, high - usual.low);
  if (value < low) return (value - low) / std::max(width_min, usual.high - low);
  return 0;
}

void Detector::Channel::Learn(double width_min, double expiry) {
  if (count % kBlockSamples == 0) block = {value, value};
  block = {std::min(block.low, value), std::max(block.high, value)};
  if (++count % kBlockSamples != 0) return;
  if (count == kBlockSamples) recent = block;
  const auto follow = [&](Range& range, double rate, double growth_max) {
    const double up = block.high - range.high, down = range.low - block.low;
    range.high += up > 0 ? std::min(up, growth_max) : up * rate;
    range.low -= down > 0 ? std::min(down, growth_max) : down * rate;
  };
  follow(recent, kBlockSamples / kRecentSamples, INFINITY);
  // Doubling takes a few repeats to make an incident usual.
  const double growth = usual.width() > 0 ? usual.width() : recent.width() / 16;
  follow(usual, kBlockSamples * expiry, std::max(width_min, growth));
  // A spike at startup is no more usual than a later one.
  const bool calmer = 10 * block.width() < usual.width();
  if (count == kBlockSamples || (count <= kLearningSamples && calmer)) usual = block;

  // Decay alone would take months to undo a long incident of a hundred times the usual size.
  if (age == 0) reached = block;
  reached = {std::min(reached.low, block.low), std::max(reached.high, block.high)};
  age += kBlockSamples * expiry;
  if (age < 0.25) return;
  age = 0;
  const double slack = reached.width();
  usual = {std::max(usual.low, reached.low - slack), std::min(usual.high, reached.high + slack)};
}

template <size_t kHours>
void Detector::Season<kHours>::Learn(uint64_t hour, double mean) {
  const size_t slot = hour % kHours;
  double change = mean - means[slot];
  if (counts[slot] > 0) {
    // Without a limit, the absence of an incident is an anomaly one period later.
    MoveMean(error, std::abs(change), ++errors, 168);
    change = std::copysign(std::min(std::abs(change), 4 * error), change);
  }
  if (counts[slot] < 4) ++counts[slot];
  means[slot] = static_cast<float>(std::clamp(means[slot] + change / counts[slot], -1e38, 1e38));
}

template <size_t kHours>
std::optional<Detector::Range> Detector::Season<kHours>::Expected(uint64_t time) const {
  const size_t slot = time / 3600 % kHours;
  if (counts[slot] == 0) return std::nullopt;
  const size_t nearest = (slot + (time % 3600 < 1800 ? kHours - 1 : 1)) % kHours;
  const float other = means[counts[nearest] > 0 ? nearest : slot];
  return Range{std::min(means[slot], other), std::max(means[slot], other)};
}

std::optional<Finding> Detector::Add(int64_t time, double value) {
  if (!(std::abs(value) <= kMagnitudeMax)) return std::nullopt;
  const auto now = static_cast<uint64_t>(time);
  const double elapsed = samples_ == 0 ? 0 : static_cast<double>(static_cast<int64_t>(now - time_));
  const double increment = value - last_;
  const bool irregular = elapsed <= 0 || elapsed > 10 * spacing_;
  const bool after_gap = irregular && std::abs(elapsed) >= 1800;
  if (elapsed > 0) {
    spacing_ = spacing_ > 0 ? spacing_ + (std::min(elapsed, 2 * spacing_) - spacing_) / 8 : elapsed;
  }
  ClassifyCounter(value);
  ++samples_;
  time_ = now;
  last_ = value;
  if (is_counter_) {
    if (increment < 0 || irregular) return std::nullopt;
    value = increment / elapsed;
  }
  UpdateFeatures(value, after_gap);
  return Vote();
}

void Detector::ClassifyCounter(double value) {
  bool counter = is_counter_ != 0;
  if (value < last_) {
    if (since_fall_ < 16) counter = false;  // too soon for another reset
    since_fall_ = rises_ = 0;
  } else {
    ++since_fall_;
    rises_ += value > last_;
    // The last condition excludes the rising half of a season.
    if (rises_ >= 24 && rises_ > since_fall_ / 4 && since_fall_ > samples_ / 3 * 2) counter = true;
  }
  if (counter != (is_counter_ != 0)) model_ = {};
  is_counter_ = counter;
}

void Detector::UpdateFeatures(double value, bool after_gap) {
  Model& m = model_;
  const double root = SignedRoot(value);
  if (time_ / 3600 != m.hour && m.hour_count > 0) {
    m.day.Learn(m.hour, m.hour_mean);
    m.week.Learn(m.hour, m.hour_mean);
    m.hour_count = 0;
  }
  m.hour = time_ / 3600;
  MoveMean(m.hour_mean, root, ++m.hour_count, 3600);
  const auto daily = m.day.Expected(time_), weekly = m.week.Expected(time_);

  // The level may have drifted during a gap, even to a part of the day that is still unknown.
  if (after_gap && !daily) m.muted_until = m.count + kBlockSamples;
  if (++m.count == 1 || after_gap) m.level = m.channels[kValue].value = value;
  const auto smooth = [&](Feature feature, double x, double span) {
    MoveMean(m.channels[feature].value, x, m.count, span);
  };
  smooth(kJitter, std::sqrt(std::abs(value - m.channels[kValue].value)), 32);
  m.channels[kValue].value = value;
  smooth(kShortMean, root, 8);
  smooth(kLongMean, root, 32);
  if (daily) smooth(kDaily, root - std::clamp(root, daily->low, daily->high), 8);
  if (weekly) smooth(kWeekly, root - std::clamp(root, weekly->low, weekly->high), 8);

  const double change = value - m.level;
  // A return towards the baseline is no anomaly, for as long as `level` is catching up with it.
  if (std::abs(value - m.baseline) < std::abs(m.level - m.baseline)) {
    m.recovery = change;
  } else if (change * m.recovery <= 0 || std::abs(change) > 1.5 * std::abs(m.recovery)) {
    m.recovery = 0;
  }
  const bool recovery = m.recovery != 0;
  const double noise =
      m.deviation + m.usual_deviation / 10 + std::abs(change) / 1000 + std::abs(m.level) / 1000;
  m.channels[kChange].value = recovery ? 0 : change;
  m.channels[kSurprise].value = !recovery && noise > 0 && m.count > 16 ? change / noise : 0;
  MoveMean(m.level, value, m.count, 128);
  MoveMean(m.deviation, std::abs(change), m.count, 128);
  MoveMean(m.baseline, value, m.count, 2000);
  MoveMean(m.usual_deviation, std::abs(change), m.count, 1000);
}

std::optional<Finding> Detector::Vote() {
  Model& m = model_;
  // A constant series has ranges of no width, and rounding errors must not leave them.
  const Channel& raw = m.channels[kValue];
  const double size = std::abs(m.level) + 1e-100, root = std::sqrt(size);
  const std::array<double, kFeatures> widths_min = {size / 100, root / 200, root / 200, size / 100,
                                                    2,          root / 10,  root / 50,  root / 50};
  const auto known = [&](int i) {
    return (i != kDaily || m.day.Expected(time_)) && (i != kWeekly || m.week.Expected(time_));
  };
  std::array<double, kFeatures> votes{};
  double score = 0;
  int top = kValue;
  for (int i = 0; i < kFeatures; ++i) {
    Channel& channel = m.channels[i];
    if (channel.count < kLearningSamples || !known(i)) continue;
    // A season's errors differ by the hour, so it votes after a day of them.
    if ((i == kDaily && m.day.errors < 24) || (i == kWeekly && m.week.errors < 24)) {
      channel.usual = channel.Normal();
      continue;
    }
    const double margin = kVoteMargins[i] + kEarlyMargin / static_cast<double>(channel.count);
    votes[i] = kVoteWeights[i] * std::max(0.0, std::abs(channel.Excess(widths_min[i])) - margin);
    score += votes[i];
    if (votes[i] > votes[top]) top = i;
  }

  std::optional<Finding> finding;
  // More than a sample in five minutes gives noise more chances a day to set a record.
  if (score > kWarningScore * 300 / std::clamp(spacing_, 100.0, 300.0)) {
    if (votes[kValue] > 0) top = kValue;  // the plainest explanation
    const bool up = m.channels[top].Excess(widths_min[top]) > 0;
    const double beyond_block = up ? raw.value - raw.block.high : raw.block.low - raw.value;
    const bool much_larger =
        votes[kValue] > 1 &&
        beyond_block > (up ? raw.block.high - raw.usual.low : raw.usual.high - raw.block.low);
    const bool opposite =
        votes[kValue] > kWarningScore && m.direction != (up ? 1 : -1) && beyond_block > 0;
    if (m.count > m.muted_until && (m.count > m.quiet_until || much_larger || opposite)) {
      finding = Explain(static_cast<Feature>(top), up);
      finding->critical = score > kCriticalScore;
    }
    if (finding || m.count <= m.muted_until) m.direction = up ? 1 : -1;
    m.quiet_until = m.count + kQuietSamples;
  }
  const double expiry = std::min(1 / kUsualSamples, std::max(spacing_, 1.0) / kUsualSecondsMin);
  for (int i = 0; i < kFeatures; ++i) {
    if (known(i)) m.channels[i].Learn(widths_min[i], expiry);
  }
  return finding;
}

Finding Detector::Explain(Feature feature, bool up) const {
  const Channel& channel = model_.channels[feature];
  const auto [low, high] = channel.Normal();
  const Range values = model_.channels[kValue].Normal();
  const auto text = [&](double x) { return Rounded(x) + (is_counter_ ? " per second" : ""); };
  const std::string now = text(model_.channels[kValue].value);
  const char* verb = up ? "rose" : "fell";
  const char* side = up ? "high" : "low";
  Finding found{.direction = up ? 1 : -1, .low = values.low, .high = values.high};
  if (feature == kValue) {
    const std::string usual =
        Rounded(low) == Rounded(high) ? "value of " : "range of " + Rounded(low) + " to ";
    found.explanation = absl::StrFormat("%s to %s, %s its usual %s%s", verb, now,
                                        up ? "above" : "below", usual, Rounded(high));
  } else if (feature == kShortMean || feature == kLongMean) {
    found.low = SignedSquare(low);
    found.high = SignedSquare(high);
    found.explanation =
        absl::StrFormat("has stayed unusually %s, and is now %s; its usual level is %s to %s", side,
                        now, Rounded(found.low), Rounded(found.high));
  } else if (feature == kDaily || feature == kWeekly) {
    const Range expected =
        *(feature == kDaily ? model_.day.Expected(time_) : model_.week.Expected(time_));
    found.low = std::max(SignedSquare(expected.low + low), std::min(values.low, 0.0));
    found.high = std::max(SignedSquare(expected.high + high), found.low);
    found.explanation = absl::StrFormat(
        "has been unusually %s for this time of %s, and is now %s instead of about %s", side,
        feature == kDaily ? "day" : "the week", now,
        Rounded(SignedSquare((expected.low + expected.high) / 2)));
  } else if (feature == kJitter) {
    found.direction = 0;
    found.explanation =
        absl::StrFormat("varies %s than usual, and is now %s", up ? "more" : "less", now);
  } else {
    const double unit = feature == kChange ? 1 : model_.deviation;
    found.low = std::max(model_.level + low * unit, values.low);
    found.high = std::max(model_.level + high * unit, found.low);
    found.explanation =
        absl::StrFormat("%s unusually fast, from about %s to %s", verb, Rounded(model_.level), now);
  }
  return found;
}

uint64_t Detector::samples() const { return samples_; }
bool Detector::learning() const { return model_.count < kLearningSamples; }

// LMDB gives a row of over 2 KiB a page of its own.
static_assert(std::is_trivially_copyable_v<Detector> && sizeof(Detector) <= 1900);

std::string Detector::Save() const { return {reinterpret_cast<const char*>(this), sizeof(*this)}; }

Detector Detector::Load(std::string_view bytes) {
  Detector loaded;
  const uint64_t version = loaded.version_;
  if (bytes.size() == sizeof(loaded)) std::memcpy(&loaded, bytes.data(), sizeof(loaded));
  return loaded.version_ == version ? loaded : Detector();
}

}  // namespace konsul::anomaly
