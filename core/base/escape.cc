#include "core/base/escape.h"

#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "core/base/utf8.h"

namespace konsul {

std::string EscapeControls(absl::string_view text, absl::string_view kept) {
  std::string out;
  while (!text.empty()) {
    const Rune rune = FirstRune(text);
    const bool is_control =
        rune.valid && (rune.value < 0x20 || (rune.value >= 0x7f && rune.value < 0xa0));
    if (is_control && !absl::StrContains(kept, text[0])) {
      absl::StrAppendFormat(&out, "\\u%04x", rune.value);
    } else {
      out.append(text.data(), rune.size);
    }
    text.remove_prefix(rune.size);
  }
  return out;
}

}  // namespace konsul
