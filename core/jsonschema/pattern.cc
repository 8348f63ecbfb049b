#include "core/jsonschema/pattern.h"

#include <charconv>
#include <cstdint>
#include <optional>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"

namespace konsul::jsonschema {
namespace {

// Consumes \uXXXX or \u{X...}.
std::optional<uint32_t> TakeCodePoint(absl::string_view& text) {
  absl::string_view rest = text;
  if (!absl::ConsumePrefix(&rest, "\\u")) return std::nullopt;
  const bool braces = absl::ConsumePrefix(&rest, "{");
  const size_t size = braces ? rest.find('}') : 4;
  uint32_t code = 0;
  if (size == 0 || size > rest.size() ||
      std::from_chars(rest.data(), rest.data() + size, code, 16).ptr != rest.data() + size) {
    return std::nullopt;
  }
  text = rest.substr(size + (braces ? 1 : 0));
  return code;
}

// Consumes the escape at the start of `text`, which has at least two bytes.
std::string TakeEscape(absl::string_view& text, bool in_class) {
  const auto character = [](uint32_t code) { return absl::StrCat("\\x{", absl::Hex(code), "}"); };
  if (std::optional<uint32_t> code = TakeCodePoint(text)) {
    absl::string_view rest = text;
    const uint32_t low = TakeCodePoint(rest).value_or(0);
    if ((*code >> 10) != 0x36 || (low >> 10) != 0x37) return character(*code);
    text = rest;  // a surrogate pair
    return character(0x10000 + ((*code & 0x3FF) << 10) + (low & 0x3FF));
  }
  size_t size = 2;
  std::string out(text.substr(0, size));
  if (text[1] == 'c' && text.size() > 2 &&
      absl::ascii_isalpha(static_cast<unsigned char>(text[2]))) {
    out = character(static_cast<uint32_t>(text[size++]) % 32);
  } else if (text[1] == 'b' && in_class) {
    out = character('\b');
  } else if ((text[1] == 'p' || text[1] == 'P') && absl::StartsWith(text.substr(2), "{") &&
             absl::StrContains(text, '}')) {
    size = text.find('}') + 1;
    out = absl::StrReplaceAll(text.substr(0, size), {{"{Letter}", "{L}"},
                                                     {"{Number}", "{N}"},
                                                     {"{digit}", "{Nd}"},
                                                     {"{Uppercase_Letter}", "{Lu}"},
                                                     {"{Lowercase_Letter}", "{Ll}"},
                                                     {"Script=", ""},
                                                     {"sc=", ""}});
  } else if (static_cast<unsigned char>(text[1]) >= 0x80) {
    out.erase(0, 1);
  }
  text.remove_prefix(size);
  return out;
}

struct Group {
  std::string expression;
  bool has_alternatives = false;  // outside inner groups
};

// Consumes up to the parenthesis that closes the current group, or to the end.
Group TakeGroup(absl::string_view& text) {
  Group group;
  std::string& out = group.expression;
  bool in_class = false;
  for (int depth = 0; !text.empty() && (in_class || depth > 0 || text[0] != ')');) {
    if (text[0] == '\\' && text.size() > 1) {
      out += TakeEscape(text, in_class);
    } else if (in_class) {
      in_class = text[0] != ']';
      out += text[0] == '[' ? "\\[" : std::string(1, text[0]);
      text.remove_prefix(1);
    } else if (absl::ConsumePrefix(&text, "[^]")) {
      out += "(?s:.)";
    } else if (absl::ConsumePrefix(&text, "[]")) {
      out += "[^\\s\\S]";
    } else if (absl::StartsWith(text, "(?<") && text.size() > 3 && text[3] != '=' &&
               text[3] != '!' && absl::StrContains(text, '>')) {
      text.remove_prefix(text.find('>') + 1);
      out += "(?:";
      ++depth;
    } else {
      in_class = text[0] == '[';
      depth += text[0] == '(' ? 1 : text[0] == ')' ? -1 : 0;
      group.has_alternatives |= depth == 0 && text[0] == '|';
      out += text[0];
      text.remove_prefix(1);
    }
  }
  return group;
}

}  // namespace

std::vector<PatternPart> TranslatePattern(absl::string_view pattern) {
  absl::string_view rest = pattern;
  const Group whole = TakeGroup(rest);
  if (!rest.empty()) return {{std::string(pattern)}};
  rest = pattern;
  if (whole.has_alternatives || !absl::ConsumePrefix(&rest, "^")) return {{whole.expression}};
  std::vector<PatternPart> parts;
  while (absl::StartsWith(rest, "(?=") || absl::StartsWith(rest, "(?!")) {
    const bool matches = rest[2] == '=';
    rest.remove_prefix(3);
    parts.push_back({absl::StrCat("^(?:", TakeGroup(rest).expression, ")"), matches});
    const bool closed = absl::ConsumePrefix(&rest, ")");
    if (!closed || rest.find_first_of("*+?{") == 0) return {{whole.expression}};
  }
  parts.push_back({absl::StrCat("^", TakeGroup(rest).expression)});
  return parts;
}

}  // namespace konsul::jsonschema
