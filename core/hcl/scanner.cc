#include "core/hcl/scanner.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "core/base/place.h"
#include "core/base/status.h"
#include "core/base/utf8.h"

namespace konsul::hcl {
namespace {

constexpr absl::string_view kSigns = "{}[]=,";

// All beyond ASCII may be in a word.
bool BeginsWord(char c) { return absl::ascii_isalpha(c) || c == '_' || (c & 0x80) != 0; }
bool IsInWord(char c) { return BeginsWord(c) || absl::ascii_isdigit(c) || c == '-' || c == '.'; }
bool IsInAnchor(char c) { return BeginsWord(c) || absl::ascii_isdigit(c); }

// The first characters of `text` that `set` has.
absl::string_view Leading(absl::string_view text, bool (*set)(char)) {
  return text.substr(0, std::find_if_not(text.begin(), text.end(), set) - text.begin());
}

// Nothing but a number, or an error.
template <typename Number>
std::errc ParseAll(absl::string_view text, Number& out, auto... base) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), out, base...);
  return error == std::errc() && end != text.data() + text.size() ? std::errc::invalid_argument
                                                                  : error;
}

// Without the blanks that all lines have in common with the one behind them. When one has less, an
// empty one for instance, all stay as they are: so HCL 1 has it.
std::string Unindent(absl::string_view body, absl::string_view indent) {
  std::vector<absl::string_view> lines = absl::StrSplit(body, '\n');
  for (size_t i = 0; i + 1 < lines.size(); ++i) {
    if (!absl::ConsumePrefix(&lines[i], indent)) return std::string(body);
  }
  return absl::StrJoin(lines, "\n");
}

}  // namespace

absl::Status Scanner::ErrorAt(absl::string_view source, absl::string_view what) const {
  const size_t offset = static_cast<size_t>(source.data() - text_.data());
  return absl::InvalidArgumentError(absl::StrCat(PlaceOf(text_, offset), ": ", what));
}

absl::Status Scanner::SkipSpace() {
  while (at_ < text_.size()) {
    if (absl::ascii_isspace(text_[at_])) {
      ++at_;
    } else if (text_[at_] == '#' || absl::StartsWith(rest(), "//")) {
      if (text_.find('\n') == text_.npos &&
          absl::StrContains(absl::StripAsciiWhitespace(rest()), '\r')) {
        return ErrorAt(rest(),
                       "the lines end in CR, so this comment would hide the rest: save the file "
                       "with LF or CRLF line ends");
      }
      at_ = std::min(text_.find('\n', at_), text_.size());
    } else if (absl::StartsWith(rest(), "/*")) {
      const size_t end = text_.find("*/", at_ + 2);
      if (end == absl::string_view::npos) return ErrorAt(rest(), "a comment without its end, */");
      at_ = end + 2;
    } else {
      break;
    }
  }
  return absl::OkStatus();
}

absl::StatusOr<Token> Scanner::Next() {
  KONSUL_RETURN_IF_ERROR(SkipSpace());
  Token token;
  const size_t start = at_;
  const char c = at_ < text_.size() ? text_[at_] : '\0';
  if (c == '\0') {
    token.kind = Token::Kind::kEnd;
  } else if (absl::StrContains(kSigns, c)) {
    token.kind = Token::Kind::kSign;
    ++at_;
  } else if (c == '"') {
    token.kind = Token::Kind::kText;
    KONSUL_ASSIGN_OR_RETURN(token.value, Text());
  } else if (c == '<') {
    token.kind = Token::Kind::kHeredoc;
    KONSUL_ASSIGN_OR_RETURN(token.value, Heredoc());
  } else if (BeginsWord(c)) {
    token.kind = Token::Kind::kWord;
    const absl::string_view word = Leading(rest(), IsInWord);
    at_ += word.size();
    token.value = std::string(word);
  } else if (absl::ascii_isdigit(c) || c == '-' || c == '.') {
    token.kind = Token::Kind::kNumber;
    KONSUL_ASSIGN_OR_RETURN(token.value, Number());
  } else {
    return ErrorAt(rest(), absl::StrCat("\"", rest().substr(0, 1), "\" means nothing here"));
  }
  token.source = Since(start);
  return token;
}

absl::StatusOr<std::string> Scanner::Text() {
  const absl::string_view all = rest();
  std::string out;
  // Within "${...}", which others may replace, all stays as it is.
  size_t braces = 0;
  for (++at_; at_ < text_.size(); ++at_) {
    const char c = text_[at_];
    if (braces > 0) {
      braces = braces + (c == '{') - (c == '}');
    } else if (c == '"') {
      ++at_;
      for (absl::string_view left = out; !left.empty(); left.remove_prefix(FirstRune(left).size)) {
        if (!FirstRune(left).valid)
          return ErrorAt(all, "the escaped bytes of this text are no UTF-8");
      }
      return out;
    } else if (c == '\n') {
      break;
    } else if (c == '\\') {
      KONSUL_RETURN_IF_ERROR(Escape(out));
      continue;
    } else if (absl::StartsWith(rest(), "${")) {
      out += c;
      ++at_;
      braces = 1;
    }
    out += text_[at_];
  }
  return ErrorAt(all, "a text without its closing quote");
}

// Leaves at_ on the last character.
absl::Status Scanner::Escape(std::string& out) {
  constexpr absl::string_view kNames = "abfnrtv\\\"", kMeant = "\a\b\f\n\r\t\v\\\"";
  const absl::string_view all = rest();
  const char name = all.size() > 1 ? all[1] : '\0';
  if (const size_t i = kNames.find(name); i != absl::string_view::npos) {
    ++at_;
    out += kMeant[i];
    return absl::OkStatus();
  }
  const bool octal = name >= '0' && name <= '7';
  const size_t digits = octal ? 3 : name == 'x' ? 2 : name == 'u' ? 4 : name == 'U' ? 8 : 0;
  const absl::string_view number =
      all.substr(std::min(all.size(), size_t{octal ? 1u : 2u}), digits);
  uint32_t rune = 0;
  const bool valid = digits > 0 && number.size() == digits &&
                     ParseAll(number, rune, octal ? 8 : 16) == std::errc() &&
                     // The short ones are bytes.
                     rune < (digits < 4 ? 0x100 : 0x110000) && (rune < 0xd800 || rune > 0xdfff);
  if (!valid) {
    return ErrorAt(all, R"(\n, \t, \r, \", \\ or a character's number as \u00e9 is expected)");
  }
  at_ = number.data() + number.size() - text_.data() - 1;
  digits < 4 ? out.push_back(static_cast<char>(rune)) : AppendRune(rune, out);
  return absl::OkStatus();
}

absl::StatusOr<std::string> Scanner::Heredoc() {
  const absl::string_view all = rest();
  absl::string_view text = all;
  const bool marked = absl::ConsumePrefix(&text, "<<");
  const bool indented = absl::ConsumePrefix(&text, "-");
  const absl::string_view anchor = Leading(text, IsInAnchor);
  text.remove_prefix(anchor.size());
  if (!marked || anchor.empty() || !absl::ConsumePrefix(&text, "\n")) {
    return ErrorAt(all, "<<EOF or <<-EOF at the end of a line begins a text of several lines");
  }
  const absl::string_view body = text;
  while (!text.empty()) {
    const absl::string_view line = text.substr(0, text.find('\n'));
    if (absl::StripLeadingAsciiWhitespace(line) == anchor) {
      const absl::string_view indent = line.substr(0, line.size() - anchor.size());
      at_ = line.data() + line.size() - text_.data();
      const absl::string_view lines = body.substr(0, line.data() - body.data());
      return indented ? Unindent(lines, indent) : absl::StrCat(lines, indent);
    }
    text.remove_prefix(std::min(line.size() + 1, text.size()));
  }
  return ErrorAt(all, absl::StrCat("a text without the line that ends it, ", anchor));
}

absl::StatusOr<boost::json::value> Scanner::Number() {
  const size_t start = at_;
  for (char last = '\0'; at_ < text_.size(); last = text_[at_++]) {
    const char c = text_[at_];
    const bool sign = (c == '-' || c == '+') && (at_ == start || absl::ascii_tolower(last) == 'e');
    if (!absl::ascii_isalnum(c) && c != '.' && !sign) break;
  }
  const absl::string_view all = Since(start);
  absl::string_view digits = all;
  const absl::string_view minus = absl::ConsumePrefix(&digits, "-") ? "-" : "";
  const bool hexadecimal = absl::ConsumePrefix(&digits, "0x") || absl::ConsumePrefix(&digits, "0X");
  const bool whole = std::all_of(digits.begin(), digits.end(), absl::ascii_isdigit);
  std::errc error = std::errc::invalid_argument;
  boost::json::value value;
  if (absl::StrContains(digits, 'n')) {
    // from_chars would take "inf" and "nan".
  } else if (hexadecimal || whole) {
    const int base = hexadecimal ? 16 : digits.size() > 1 && digits[0] == '0' ? 8 : 10;
    error = ParseAll(absl::StrCat(minus, digits), value.emplace_int64(), base);
  } else {
    error = ParseAll(all, value.emplace_double());
  }
  if (error == std::errc()) return value;
  return ErrorAt(all, absl::StrCat("\"", all, "\" is ",
                                   error == std::errc::result_out_of_range ? "too large a number"
                                                                           : "no number"));
}

}  // namespace konsul::hcl
