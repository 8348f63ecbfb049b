#include "chaos/map_io.h"

#include <algorithm>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/status.h"
#include "core/yaml/load.h"

namespace konsul::chaos {
namespace {

constexpr uint32_t kPpmOfPercent = 10'000;
// Keeps sums and percentages of times within 64 bits.
constexpr Duration kTimeMax = 8760h;

// An error message that follows the path of the key: "spec.seed must be ...".
absl::Status Must(absl::string_view text, absl::string_view what) {
  return absl::InvalidArgumentError(absl::StrCat("must be ", what, ", not \"", text, "\""));
}

}  // namespace

void MapIo::Wrong(absl::string_view key, absl::string_view message) {
  Problem(key, absl::StrCat(PathOf(key), absl::StartsWith(message, "must") ? " " : ": ", message));
}

void MapIo::Flag(absl::string_view key, bool& value) {
  Parse(key, value, {value ? "true" : "false", Form::kNumber},
        [](absl::string_view text) -> absl::StatusOr<bool> {
          if (yaml::CoreScalar(text) == "true") return true;
          if (yaml::CoreScalar(text) == "false") return false;
          return Must(text, "true or false");
        });
}

void MapIo::Word(absl::string_view key, std::string& value) {
  Parse(key, value, {value, Form::kText},
        [](absl::string_view text) -> absl::StatusOr<std::string> { return std::string(text); });
}

void MapIo::Time(absl::string_view key, Duration& value, Duration least, Duration most) {
  Parse(key, value, {FormatDuration(value), Form::kPlain, Unit::kDuration},
        [&](absl::string_view text) -> absl::StatusOr<Duration> {
          KONSUL_ASSIGN_OR_RETURN(const Duration time, ParseDuration(text));
          if (least >= 0s && time > kTimeMax) return Must(text, "at most a year");
          if (least <= time && time <= most) return time;
          const std::string from = FormatDuration(least);
          if (most == Duration::max()) return Must(text, from + " or more");
          return Must(text, absl::StrCat("from ", from, " to ", FormatDuration(most)));
        });
}

void MapIo::Times(absl::string_view key, DurationRange& value) {
  const std::string low = FormatDuration(value.low);
  const bool one = value.low == value.high;
  Parse(key, value, {one ? low : absl::StrCat(low, "-", FormatDuration(value.high))},
        &ParseDurationRange);
}

void MapIo::Rate(absl::string_view key, Duration& value) {
  Parse(key, value, {FormatRate(value)}, &ParseRate);
}

void MapIo::Size(absl::string_view key, uint64_t& value) {
  Parse(key, value, {absl::StrCat(value)}, &ParseSize);
}

void MapIo::Sizes(absl::string_view key, SizeRange& value, uint64_t most) {
  Parse(key, value, {absl::StrCat(value.low, "-", value.high)},
        [&](absl::string_view text) -> absl::StatusOr<SizeRange> {
          KONSUL_ASSIGN_OR_RETURN(const SizeRange sizes, ParseSizeRange(text));
          if (sizes.high <= most) return sizes;
          return Must(text, absl::StrCat("at most ", most / 1024, "KiB"));
        });
}

void MapIo::Bandwidth(absl::string_view key, uint64_t& value) {
  Parse(key, value, {FormatBandwidth(value), Form::kPlain, Unit::kRate}, &ParseBandwidth);
}

uint64_t MapIo::Integer(absl::string_view key, uint64_t value, uint64_t least, uint64_t most,
                        std::optional<Unit> unit) {
  Parse(key, value, {absl::StrCat(value), Form::kNumber, unit, std::pair(least, most)},
        [&](absl::string_view text) -> absl::StatusOr<uint64_t> {
          uint64_t number = 0;
          const std::string digits = yaml::CoreScalar(text).value_or(std::string(text));
          if (absl::SimpleAtoi(digits, &number) && least <= number && number <= most) return number;
          return Must(text, absl::StrCat("a whole number from ", least, " to ", most));
        });
  return value;
}

void MapIo::Ppm(absl::string_view key, uint32_t& ppm, uint64_t most) {
  ppm = static_cast<uint32_t>(Integer(key, ppm, 0, most, Unit::kPpm));
}

void MapIo::WholePercent(absl::string_view key, uint32_t& ppm, uint64_t least) {
  const uint64_t percent = ppm / kPpmOfPercent;
  const uint64_t read = Integer(key, percent, least, 100, Unit::kWholePercent);
  if (read != percent) ppm = static_cast<uint32_t>(read) * kPpmOfPercent;
}

uint64_t MapIo::Share(absl::string_view key, uint64_t ppm) {
  Parse(key, ppm, {FormatPercent(ppm), Form::kString, Unit::kPercent}, &ParsePercent);
  return ppm;
}

void MapIo::Count(absl::string_view key, uint64_t& value) {
  Parse(key, value, {absl::StrCat(value), Form::kString},
        [](absl::string_view text) -> absl::StatusOr<uint64_t> {
          uint64_t number = 0;
          if (absl::SimpleAtoi(text, &number)) return number;
          return Must(text, "a whole number in a string");
        });
}

size_t MapIo::OneOf(absl::string_view key, size_t value, const std::vector<std::string>& names) {
  Scalar now{.text = value < names.size() ? names[value] : "", .names = &names};
  if (!Exchange(key, now)) return value;
  const auto it = std::find(names.begin(), names.end(), now.text);
  if (it != names.end()) return static_cast<size_t>(it - names.begin());
  const std::string nearest = Nearest(now.text, names);
  Problem(key, absl::StrCat(PathOf(key), " is \"", now.text, "\"; it must be one of ",
                            absl::StrJoin(names, ", "),
                            nearest.empty() ? "" : "; did you mean \"" + nearest + "\"?"));
  return value;
}

}  // namespace konsul::chaos
