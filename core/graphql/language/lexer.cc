#include "core/graphql/language/lexer.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "core/base/utf8.h"
#include "core/graphql/language/limits.h"

namespace konsul::graphql {
namespace {

bool IsDigit(char c) { return c >= '0' && c <= '9'; }
bool StartsName(char c) { return c == '_' || absl::ascii_isalpha(static_cast<unsigned char>(c)); }

// BlockStringValue(), section 2.9.4.
std::string Dedent(absl::string_view raw) {
  const std::string text = absl::StrReplaceAll(raw, {{"\r\n", "\n"}, {"\r", "\n"}});
  std::vector<absl::string_view> lines = absl::StrSplit(text, '\n');
  size_t common = text.size(), first = lines.size(), end = lines.size();
  for (size_t i = 0; i < lines.size(); ++i) {
    const size_t indent = lines[i].find_first_not_of(" \t");
    if (indent == absl::string_view::npos) continue;
    if (i > 0) common = std::min(common, indent);
    first = std::min(first, i);
    end = i + 1;
  }
  for (size_t i = 1; i < lines.size(); ++i) {
    lines[i].remove_prefix(std::min(common, lines[i].size()));
  }
  return absl::StrJoin(lines.data() + first, lines.data() + end, "\n");
}

}  // namespace

Lexer::Lexer(absl::string_view source, size_t tokens_max)
    : source_(source), tokens_max_(tokens_max) {
  if (!IsUtf8(source)) Malformed("the document is not UTF-8");
  Advance();
}

Token Lexer::Take() {
  Token token = std::exchange(token_, {});
  Advance();
  return token;
}

bool Lexer::Skip(absl::string_view text) {
  if (token_.source != text) return false;
  Take();
  return true;
}

void Lexer::Expect(absl::string_view text) {
  if (!Skip(text)) Unexpected(absl::StrCat("\"", text, "\""));
}

absl::string_view Lexer::ExpectName() {
  if (token_.kind != Token::Kind::kName) Unexpected("a name");
  return Take().source;
}

void Lexer::Fail(Error error) {
  if (!error_) error_ = std::move(error);
  token_ = {};
  at_ = source_.size();
}

void Lexer::Unexpected(absl::string_view expected) {
  std::string found = absl::StrCat("\"", token_.source.substr(0, kNameBytesMax), "\"");
  if (token_.kind == Token::Kind::kString) found = "a string";
  if (ended()) found = "the end of the document";
  Fail({kParseFailed,
        absl::StrCat("Syntax error: expected ", expected, ", found ", found),
        {token_.location}});
}

void Lexer::Malformed(absl::string_view what) {
  Fail({kParseFailed, absl::StrCat("Syntax error: ", what), {Locate()}});
}

Location Lexer::Locate() {
  for (; located_ < at_; ++located_) {
    const char c = source_[located_];
    if (c == '\n' || (c == '\r' && At(located_ + 1) != '\n')) {
      location_ = {location_.line + 1, 1};
    } else if ((static_cast<unsigned char>(c) & 0xc0) != 0x80) {
      ++location_.column;
    }
  }
  return location_;
}

bool Lexer::Consume(absl::string_view text) {
  if (!absl::StartsWith(source_.substr(at_), text)) return false;
  at_ += text.size();
  return true;
}

void Lexer::Advance() {
  do {
    at_ = std::min(source_.find_first_not_of(" \t\r\n,", at_), source_.size());
    if (At(at_) == '#') at_ = std::min(source_.find_first_of("\r\n", at_), source_.size());
  } while (Consume("\n") || Consume("\r") || Consume("\xef\xbb\xbf"));
  token_.location = Locate();
  if (at_ == source_.size()) return;
  const size_t begin = at_;
  const char c = source_[at_];
  token_.kind = Token::Kind::kPunctuator;
  if (++tokens_ > tokens_max_) {
    Fail({kLimitExceeded,
          absl::StrCat("The document has more than ", tokens_max_, " tokens"),
          {location_}});
  } else if (StartsName(c)) {
    token_.kind = Token::Kind::kName;
    while (StartsName(At(at_)) || IsDigit(At(at_))) ++at_;
    if (at_ - begin > kNameBytesMax) {
      Fail({kLimitExceeded,
            absl::StrCat("A name has more than ", kNameBytesMax, " characters"),
            {location_}});
    }
  } else if (c == '-' || IsDigit(c)) {
    Number();
  } else if (Consume(R"(""")")) {
    BlockString();
  } else if (Consume("\"")) {
    String();
  } else if (absl::StrContains("!$():=@[]{|}", c)) {
    ++at_;
  } else if (!Consume("...")) {
    const size_t size = FirstRune(source_.substr(at_)).size;
    Malformed(absl::StrCat("unexpected character \"", source_.substr(at_, size), "\""));
  }
  token_.source = source_.substr(begin, at_ - begin);
  if (error_) token_ = {};
}

void Lexer::Digits() {
  if (!IsDigit(At(at_))) Malformed("invalid number");
  while (IsDigit(At(at_))) ++at_;
}

void Lexer::Number() {
  token_.kind = Token::Kind::kInt;
  Consume("-");
  if (!Consume("0")) Digits();
  if (Consume(".")) {
    token_.kind = Token::Kind::kFloat;
    Digits();
  }
  if (Consume("e") || Consume("E")) {
    token_.kind = Token::Kind::kFloat;
    if (!Consume("+")) Consume("-");
    Digits();
  }
  if (const char c = At(at_); c == '.' || IsDigit(c) || StartsName(c)) Malformed("invalid number");
}

void Lexer::String() {
  token_.kind = Token::Kind::kString;
  while (!Consume("\"")) {
    if (at_ == source_.size() || At(at_) == '\n' || At(at_) == '\r') {
      return Malformed("unterminated string");
    }
    if (Consume("\\")) {
      Escape();
    } else {
      token_.value += source_[at_++];
    }
  }
}

std::optional<uint32_t> Lexer::Hex(size_t min, size_t max) {
  const size_t begin = at_;
  while (at_ - begin < max && absl::ascii_isxdigit(static_cast<unsigned char>(At(at_)))) ++at_;
  uint32_t value = 0;
  if (at_ - begin < min || !absl::SimpleHexAtoi(source_.substr(begin, at_ - begin), &value)) {
    return std::nullopt;
  }
  return value;
}

void Lexer::Escape() {
  constexpr absl::string_view kEscapes = "\"\\/bfnrt", kEscaped = "\"\\/\b\f\n\r\t";
  constexpr uint32_t kInvalid = 0x110000;
  if (const size_t found = kEscapes.find(At(at_)); found != absl::string_view::npos) {
    token_.value += kEscaped[found];
    ++at_;
    return;
  }
  uint32_t rune = kInvalid;
  if (Consume("u{")) {
    rune = Hex(1, 8).value_or(kInvalid);
    if (!Consume("}")) rune = kInvalid;
  } else if (Consume("u")) {
    rune = Hex(4, 4).value_or(kInvalid);
    if (rune >> 10 == 0xd800 >> 10 && Consume("\\u")) {
      const uint32_t low = Hex(4, 4).value_or(0);
      if (low >> 10 == 0xdc00 >> 10) rune = 0x10000 + ((rune & 0x3ff) << 10) + (low & 0x3ff);
    }
  }
  if (rune >= kInvalid || (rune >= 0xd800 && rune <= 0xdfff)) {
    return Malformed("invalid escape sequence");
  }
  AppendRune(rune, token_.value);
}

void Lexer::BlockString() {
  token_.kind = Token::Kind::kString;
  std::string raw;
  while (!Consume(R"(""")")) {
    if (at_ == source_.size()) return Malformed("unterminated string");
    if (Consume(R"(\""")")) {
      raw += R"(""")";
    } else {
      raw += source_[at_++];
    }
  }
  token_.value = Dedent(raw);
}

}  // namespace konsul::graphql
