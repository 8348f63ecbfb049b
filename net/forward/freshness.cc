#include "net/forward/freshness.h"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"

namespace konsul::forward {

absl::StatusOr<Freshness> ParseFreshness(const http::Request& request) {
  Freshness out;
  std::optional<Duration> max_age, stale_if_error;
  const std::string all = absl::AsciiStrToLower(request.headers.Get("Cache-Control").value_or(""));
  for (const absl::string_view each : absl::StrSplit(all, ',')) {
    const std::pair<absl::string_view, absl::string_view> parts =
        absl::StrSplit(absl::StripAsciiWhitespace(each), absl::MaxSplits('=', 1));
    if (parts.first == "must-revalidate") out.revalidate = true;
    const bool age = parts.first == "max-age";
    if (!age && parts.first != "stale-if-error") continue;
    uint32_t seconds = 0;
    if (!absl::SimpleAtoi(parts.second, &seconds)) {
      return absl::InvalidArgumentError("Invalid Cache-Control header.");
    }
    (age ? max_age : stale_if_error) = std::chrono::seconds(seconds);
  }
  if (max_age == Duration::zero()) out.revalidate = true;
  if (out.revalidate) out.age_max = stale_if_error.value_or(Duration(-1));
  return out;
}

}  // namespace konsul::forward
