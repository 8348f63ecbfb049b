// Texts, as consul-template has them: what is worked on comes last, so that it can be piped in.
#include <algorithm>
#include <clocale>
#include <cwctype>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "core/base/utf8.h"
#include "core/template/functions.h"
#include "core/template/regex.h"

namespace konsul::templates {
namespace {

absl::string_view LastRune(absl::string_view text) {
  size_t at = text.size() - 1;
  while (at > 0 && (text[at] & 0xc0) == 0x80) --at;
  return text.substr(at);
}

// Unicode's White_Space property, as in Go's unicode.IsSpace.
bool IsSpace(Rune rune) {
  const uint32_t c = rune.value;
  return rune.valid && (c == ' ' || (c >= '\t' && c <= '\r') || c == 0x85 || c == 0xa0 ||
                        c == 0x1680 || (c >= 0x2000 && c <= 0x200a) || c == 0x2028 || c == 0x2029 ||
                        c == 0x202f || c == 0x205f || c == 0x3000);
}

absl::string_view TrimSpace(absl::string_view text) {
  while (!text.empty() && IsSpace(FirstRune(text))) text.remove_prefix(FirstRune(text).size);
  size_t end = 0;
  for (size_t at = 0; at < text.size();) {
    const Rune rune = FirstRune(text.substr(at));
    at += rune.size;
    if (!IsSpace(rune)) end = at;
  }
  return text.substr(0, end);
}

Value Trim(Arguments& arguments) {
  const std::string& set = arguments.Text(0);
  absl::string_view text = arguments.Text(1);
  while (!text.empty() && absl::StrContains(set, text.substr(0, FirstRune(text).size))) {
    text.remove_prefix(FirstRune(text).size);
  }
  while (!text.empty() && absl::StrContains(set, LastRune(text))) {
    text.remove_suffix(LastRune(text).size());
  }
  return Value(text);
}

enum class Case { kLower, kUpper, kTitle };

std::string InCase(Case wanted, absl::string_view text) {
  static const locale_t unicode = newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  static const locale_t locale =
      unicode != nullptr ? unicode : newlocale(LC_CTYPE_MASK, "C", nullptr);
  std::string out;
  for (bool in_word = false; !text.empty();) {
    const Rune rune = FirstRune(text);
    if (!rune.valid || (wanted == Case::kTitle && in_word)) {
      out.append(text.data(), rune.size);
    } else {
      AppendRune((wanted == Case::kLower ? towlower_l : towupper_l)(rune.value, locale), out);
    }
    in_word = absl::ascii_isalnum(text[0]) || text[0] == '_' || text[0] == '\'' || rune.size > 1;
    text.remove_prefix(rune.size);
  }
  return out;
}

Value Indent(Arguments& arguments) {
  const int64_t spaces = arguments.Int(0);
  constexpr int64_t kSpacesMax = 1000;  // of a text for people
  if (spaces < 0 || spaces > kSpacesMax) {
    return arguments.Fail(absl::StrCat("from 0 to ", kSpacesMax, " spaces, not ", spaces));
  }
  const std::string before(static_cast<size_t>(spaces), ' ');
  std::string out;
  bool begins = true;
  for (const char c : arguments.Text(1)) {
    if (begins && c != '\n') out += before;
    out += c;
    begins = c == '\n';
    if (out.size() > kLengthMax) return arguments.Fail("the result is too long");
  }
  return Value(std::move(out));
}

Value Split(Arguments& arguments) {
  const absl::string_view text = TrimSpace(arguments.Text(1));
  Value::List parts;
  if (text.empty() || arguments.Text(0).empty()) {
    for (absl::string_view rest = text; !rest.empty(); rest.remove_prefix(FirstRune(rest).size)) {
      parts.emplace_back(rest.substr(0, FirstRune(rest).size));
    }
    return Value::Of(std::move(parts));
  }
  for (const absl::string_view part : absl::StrSplit(text, arguments.Text(0))) {
    parts.emplace_back(part);
  }
  return Value::Of(std::move(parts));
}

// "a=1,b=2" with "," and "=".
Value SplitToMap(Arguments& arguments) {
  const absl::string_view text = TrimSpace(arguments.Text(2));
  const std::string& between = arguments.Text(1);
  Value::Map map;
  for (const absl::string_view part : absl::StrSplit(text, arguments.Text(0))) {
    const size_t at = part.find(between);
    if (at == absl::string_view::npos) continue;
    map[std::string(part.substr(0, at))] = Value(part.substr(at + between.size()));
  }
  return Value::Of(std::move(map), true);
}

Value Join(Arguments& arguments) {
  std::vector<absl::string_view> texts;
  for (const Value& part : arguments.List(1)) {
    if (part.kind() != Value::Kind::kText) {
      return arguments.Fail(absl::StrCat("there is a ", part.TypeName(), " in the list"));
    }
    texts.push_back(part.text());
  }
  return Value(absl::StrJoin(texts, arguments.Text(0)));
}

Value ReplaceAll(Arguments& arguments) {
  const std::string& from = arguments.Text(0);
  if (from.empty()) return arguments.Fail("what is to be replaced is empty");
  const std::string& to = arguments.Text(1);
  const std::string& text = arguments.Text(2);
  size_t size = text.size();
  for (size_t at = text.find(from); at != text.npos; at = text.find(from, at + from.size())) {
    size += to.size() - std::min(to.size(), from.size());
    if (size > kLengthMax) return arguments.Fail("the result is too long");
  }
  return Value(absl::StrReplaceAll(text, {{from, to}}));
}

}  // namespace

void AddTexts(Functions& functions) {
  functions["trim"] = {2, 2, Trim};
  functions["trimSpace"] = {1, 1, [](Arguments& a) { return Value(TrimSpace(a.Text(0))); }};
  functions["trimPrefix"] = {
      2, 2, [](Arguments& a) { return Value(absl::StripPrefix(a.Text(1), a.Text(0))); }};
  functions["trimSuffix"] = {
      2, 2, [](Arguments& a) { return Value(absl::StripSuffix(a.Text(1), a.Text(0))); }};
  functions["toLower"] = {1, 1,
                          [](Arguments& a) { return Value(InCase(Case::kLower, a.Text(0))); }};
  functions["toUpper"] = {1, 1,
                          [](Arguments& a) { return Value(InCase(Case::kUpper, a.Text(0))); }};
  functions["toTitle"] = {1, 1,
                          [](Arguments& a) { return Value(InCase(Case::kTitle, a.Text(0))); }};
  functions["indent"] = {2, 2, Indent};
  functions["split"] = {2, 2, Split};
  functions["splitToMap"] = {3, 3, SplitToMap};
  functions["join"] = {2, 2, Join};
  functions["replaceAll"] = {3, 3, ReplaceAll};
  functions["regexMatch"] = {2, 2, RegexMatch};
  functions["regexReplaceAll"] = {3, 3, RegexReplaceAll};
}

}  // namespace konsul::templates
