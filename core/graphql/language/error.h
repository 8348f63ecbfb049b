// GraphQL errors (specification of October 2021, section 7.1.2). Plain values.
#ifndef KONSUL_CORE_GRAPHQL_LANGUAGE_ERROR_H_
#define KONSUL_CORE_GRAPHQL_LANGUAGE_ERROR_H_

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "absl/strings/string_view.h"

namespace konsul::graphql {

// Values of `extensions.code`, named as in Apollo Server where it has them.
inline constexpr absl::string_view kParseFailed = "GRAPHQL_PARSE_FAILED";
inline constexpr absl::string_view kValidationFailed = "GRAPHQL_VALIDATION_FAILED";
inline constexpr absl::string_view kBadRequest = "BAD_REQUEST";
inline constexpr absl::string_view kBadUserInput = "BAD_USER_INPUT";
inline constexpr absl::string_view kLimitExceeded = "LIMIT_EXCEEDED";
inline constexpr absl::string_view kForbidden = "FORBIDDEN";
inline constexpr absl::string_view kTooManyRequests = "TOO_MANY_REQUESTS";
inline constexpr absl::string_view kServerError = "INTERNAL_SERVER_ERROR";

// Both start at 1; columns count characters.
struct Location {
  uint32_t line = 1;
  uint32_t column = 1;
};

struct Error {
  absl::string_view code;  // a constant
  std::string message;
  std::vector<Location> locations = {};
  std::vector<std::variant<absl::string_view, uint64_t>> path = {};

  std::string ToJson() const;
};

}  // namespace konsul::graphql

#endif  // KONSUL_CORE_GRAPHQL_LANGUAGE_ERROR_H_
