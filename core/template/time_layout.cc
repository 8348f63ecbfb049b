#include "core/template/time_layout.h"

#include <algorithm>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"

namespace konsul::templates {
namespace {

struct Part {
  absl::string_view text, format;
  absl::string_view zero = "0";  // what leading zeros become
};
// Of two that begin alike, the longer one first.
constexpr Part kParts[] = {{"January", "%B"},
                           {"Jan", "%b"},
                           {"Monday", "%A"},
                           {"Mon", "%a"},
                           {"MST", "UTC"},
                           {"2006", "%Y"},
                           {"_2006", "_%Y"},
                           {"06", "%y"},
                           {"01", "%m"},
                           {"02", "%d"},
                           {"_2", "%e"},
                           {"002", "%j"},
                           {"__2", "%j", " "},
                           {"15", "%H"},
                           {"03", "%I"},
                           {"04", "%M"},
                           {"05", "%S"},
                           {"PM", "%p"},
                           {"pm", "%P"},
                           {"Z07:00:00", "Z"},
                           {"Z070000", "Z"},
                           {"Z07:00", "Z"},
                           {"Z0700", "Z"},
                           {"Z07", "Z"},
                           {"-07:00:00", "+00:00:00"},
                           {"-070000", "+000000"},
                           {"-07:00", "+00:00"},
                           {"-0700", "+0000"},
                           {"-07", "+00"},
                           {"1", "%m", ""},
                           {"2", "%d", ""},
                           {"3", "%I", ""},
                           {"4", "%M", ""},
                           {"5", "%S", ""}};

// ".000", or ".999" without trailing zeros.
bool TakeFraction(absl::string_view& layout, absl::Time time, std::string& out) {
  if (layout.size() < 2 || !absl::StrContains(".,", layout[0]) ||
      !absl::StrContains("09", layout[1]))
    return false;
  const size_t end = std::min(layout.find_first_not_of(layout[1], 1), layout.size());
  if (end < layout.size() && absl::ascii_isdigit(layout[end])) return false;
  std::string digits = absl::FormatTime("%E9f", time, absl::UTCTimeZone()).substr(0, end - 1);
  if (layout[1] == '9') digits.erase(digits.find_last_not_of('0') + 1);
  if (!digits.empty()) out += layout[0] + digits;
  layout.remove_prefix(end);
  return true;
}

}  // namespace

std::string InLayout(absl::string_view layout, absl::Time time) {
  std::string out;
  while (!layout.empty()) {
    if (TakeFraction(layout, time, out)) continue;
    const Part* const part = absl::c_find_if(kParts, [&](const Part& each) {
      const bool in_word = (each.text == "Jan" || each.text == "Mon") && layout.size() > 3 &&
                           absl::ascii_islower(layout[3]);
      return absl::StartsWith(layout, each.text) && !in_word;
    });
    if (part == std::end(kParts)) {
      out += layout.front();
      layout.remove_prefix(1);
      continue;
    }
    const std::string written = absl::FormatTime(part->format, time, absl::UTCTimeZone());
    absl::string_view rest = written;
    while (rest.size() > 1 && absl::ConsumePrefix(&rest, "0")) absl::StrAppend(&out, part->zero);
    absl::StrAppend(&out, rest);
    layout.remove_prefix(part->text.size());
  }
  return out;
}

}  // namespace konsul::templates
