#include "core/edge/store/topic.h"

#include "absl/strings/match.h"
#include "absl/strings/strip.h"
#include "core/base/utf8.h"

namespace konsul::edge {

bool IsMqttText(absl::string_view text) {
  while (!text.empty()) {
    const Rune rune = static_cast<uint8_t>(text[0]) < 0x80 ? Rune{text[0] != 0} : FirstRune(text);
    if (!rune.valid) return false;
    text.remove_prefix(rune.size);
  }
  return true;
}

bool IsTopic(absl::string_view text) {
  return !text.empty() && text.find_first_of("+#") == text.npos && IsMqttText(text);
}

bool IsFilter(absl::string_view text) {
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '+' && text[i] != '#') continue;
    if (i > 0 && text[i - 1] != '/') return false;
    if (i + 1 < text.size() && (text[i] == '#' || text[i + 1] != '/')) return false;
  }
  return !text.empty() && text.size() <= kFilterBytesMax && IsMqttText(text);
}

bool Covers(absl::string_view filter, absl::string_view other) {
  if (absl::StartsWith(other, "$") && !absl::StartsWith(filter, "$")) return false;
  while (filter != "#") {
    const size_t end = filter.find('/'), other_end = other.find('/');
    const absl::string_view level = filter.substr(0, end);
    if (other == "#" || (level != "+" && level != other.substr(0, other_end))) return false;
    if (end == filter.npos) return other_end == other.npos;
    filter.remove_prefix(end + 1);
    if (other_end == other.npos) return filter == "#";
    other.remove_prefix(other_end + 1);
  }
  return true;
}

absl::string_view LiteralPrefix(absl::string_view filter) {
  return absl::StripSuffix(filter.substr(0, filter.find_first_of("+#")), "/");
}

}  // namespace konsul::edge
