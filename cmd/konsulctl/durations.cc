#include "cmd/konsulctl/durations.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "cmd/flags/flags.h"
#include "core/record/text.h"

namespace konsul::ctl {

std::optional<std::string> GoDuration(absl::string_view text) {
  const size_t unit = text.find('d');
  if (unit == text.npos) {
    if (!record::ParseDuration(text) && !flags::ParseDuration(text)) return std::nullopt;
    return std::string(text);
  }
  constexpr Duration kDaysMax = 36'500h;  // counted in hours, like `days`
  const absl::string_view number = text.substr(0, unit);
  const absl::string_view rest = text.substr(unit + 1);
  const std::optional<Duration> days = flags::ParseDuration(absl::StrCat(number, "h"));
  const std::optional<Duration> more = flags::ParseDuration(rest.empty() ? "0" : rest);
  if (number.find_first_not_of("0123456789.") != number.npos) return std::nullopt;
  if (!days || !more || *days > kDaysMax) return std::nullopt;
  return record::FormatDuration(*days * 24 + *more);
}

std::string ShowDuration(Duration time) {
  if (time <= 0s) return record::FormatDuration(time);
  if (time < 1s) return absl::StrFormat("%gms", static_cast<double>(time / 100us) / 10);
  std::string text;
  for (const auto& [unit, name] : {std::pair<Duration, char>(24h, 'd'), {1h, 'h'}, {1min, 'm'}}) {
    if (time >= unit) absl::StrAppendFormat(&text, "%d%c", time / unit, name);
    time %= unit;
  }
  if (time >= 1ms) absl::StrAppendFormat(&text, "%gs", static_cast<double>(time / 1ms) / 1e3);
  return text;
}

std::string ShowDuration(const std::string& text) {
  const std::optional<Duration> time = record::ParseDuration(text);
  return time ? ShowDuration(*time) : text;
}

}  // namespace konsul::ctl
