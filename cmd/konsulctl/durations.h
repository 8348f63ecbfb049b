// Durations as people type and read them. The API has Go's syntax, which lacks days. Pure
// functions.
#ifndef KONSUL_CMD_KONSULCTL_DURATIONS_H_
#define KONSUL_CMD_KONSULCTL_DURATIONS_H_

#include <optional>
#include <string>

#include "absl/strings/string_view.h"
#include "core/base/time.h"

namespace konsul::ctl {

// The placeholder of every flag that takes a duration. ParseFor validates its value.
inline constexpr absl::string_view kDurationPlaceholder = "DURATION";

// Converts leading days, as in "7d" or "1d12h", to Go's syntax. Text that already has that syntax
// is returned unchanged. Empty if `text` is not a duration.
std::optional<std::string> GoDuration(absl::string_view text);

// A short form that GoDuration accepts, such as "30d", "1h30m" or "14.6ms".
std::string ShowDuration(Duration time);
// The same for Go's syntax. Other text is returned unchanged.
std::string ShowDuration(const std::string& text);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_DURATIONS_H_
