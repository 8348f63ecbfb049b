// The tokens of GraphQL (specification of October 2021, section 2.1), with one token of lookahead.
// After the first error, the input seems to have ended, so parsers need no checks of their own.
// Nothing suspends.
#ifndef KONSUL_CORE_GRAPHQL_LANGUAGE_LEXER_H_
#define KONSUL_CORE_GRAPHQL_LANGUAGE_LEXER_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "absl/strings/string_view.h"
#include "core/graphql/language/error.h"

namespace konsul::graphql {

struct Token {
  enum class Kind : uint8_t { kEnd, kPunctuator, kName, kInt, kFloat, kString };
  Kind kind = Kind::kEnd;
  Location location;
  absl::string_view source;
  std::string value;  // of a string
};

class Lexer {
 public:
  // `source` outlives it and its tokens.
  Lexer(absl::string_view source, size_t tokens_max);

  const Token& peek() const { return token_; }
  bool ended() const { return token_.kind == Token::Kind::kEnd; }
  Token Take();
  // Takes the next token if it is this punctuator or keyword.
  bool Skip(absl::string_view text);
  // These fail if the next token is something else.
  void Expect(absl::string_view text);
  absl::string_view ExpectName();

  void Fail(Error error);
  void Unexpected(absl::string_view expected);
  const std::optional<Error>& error() const { return error_; }

 private:
  void Advance();
  Location Locate();
  void Malformed(absl::string_view what);
  bool Consume(absl::string_view text);
  // 0 beyond the end.
  char At(size_t position) const { return position < source_.size() ? source_[position] : '\0'; }
  void Digits();
  void Number();
  void String();
  void Escape();
  // Nothing: there are fewer than `min` digits.
  std::optional<uint32_t> Hex(size_t min, size_t max);
  void BlockString();

  const absl::string_view source_;
  const size_t tokens_max_;
  size_t tokens_ = 0;
  size_t at_ = 0;
  size_t located_ = 0;  // the position of location_
  Location location_;
  Token token_;
  std::optional<Error> error_;
};

}  // namespace konsul::graphql

#endif  // KONSUL_CORE_GRAPHQL_LANGUAGE_LEXER_H_
