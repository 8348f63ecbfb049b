#include "core/base/escape.h"

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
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

std::string ShellWord(absl::string_view text) {
  const auto plain = [](unsigned char c) {
    return absl::ascii_isalnum(c) || absl::StrContains("-_./:,", static_cast<char>(c));
  };
  if (!text.empty() && absl::c_all_of(text, plain)) return std::string(text);
  if (absl::c_all_of(text, &absl::ascii_isprint))
    return absl::StrCat("'", absl::StrReplaceAll(text, {{"'", R"('\'')"}}), "'");
  // Without \', so that a shell that lacks $'...' still sees one quoted word.
  return absl::StrCat("$'", absl::StrReplaceAll(absl::CEscape(text), {{R"(\')", R"(\047)"}}), "'");
}

}  // namespace konsul
