#include "core/mesh/intention/permission.h"

#include <boost/json/object.hpp>
#include <string>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/filter/regex.h"
#include "core/mesh/intention/intention.h"

namespace konsul::intention {
namespace {

namespace json = boost::json;

bool IsSet(const json::value& object, const char* key) {
  const json::value* member = object.is_object() ? object.get_object().if_contains(key) : nullptr;
  return member != nullptr && member->is_bool() && member->get_bool();
}

bool MatchesWhole(absl::string_view pattern, absl::string_view text) {
  const auto regex = filter::Regex::Compile(absl::StrCat("^(?:", pattern, ")$"));
  return regex.ok() && regex->Finds(text);
}

bool ValueMatches(const json::value& header, absl::string_view value) {
  if (const absl::string_view regex = TextOf(header, "Regex"); !regex.empty()) {
    return MatchesWhole(regex, value);
  }
  const auto fold = [&](absl::string_view text) {
    return IsSet(header, "IgnoreCase") ? absl::AsciiStrToLower(text) : std::string(text);
  };
  const std::string text = fold(value), exact = fold(TextOf(header, "Exact"));
  return (exact.empty() || text == exact) &&
         absl::StartsWith(text, fold(TextOf(header, "Prefix"))) &&
         absl::EndsWith(text, fold(TextOf(header, "Suffix"))) &&
         absl::StrContains(text, fold(TextOf(header, "Contains")));
}

bool HeaderMatches(const json::value& header, const HttpRequest& request) {
  const auto found = request.headers.find(absl::AsciiStrToLower(TextOf(header, "Name")));
  const bool invert = IsSet(header, "Invert");
  // Envoy inverts no comparison with a missing header, only the test for its presence.
  if (found == request.headers.end()) return invert && IsSet(header, "Present");
  return ValueMatches(header, found->second) != invert;
}

}  // namespace

bool Applies(const json::value& permission, const HttpRequest& request) {
  const json::value* http =
      permission.is_object() ? permission.get_object().if_contains("HTTP") : nullptr;
  if (http == nullptr) return false;
  const absl::string_view exact = TextOf(*http, "PathExact"), regex = TextOf(*http, "PathRegex");
  const json::array& methods = ListOf(*http, "Methods");
  return (exact.empty() || request.path == exact) &&
         absl::StartsWith(request.path, TextOf(*http, "PathPrefix")) &&
         (regex.empty() || MatchesWhole(regex, request.path)) &&
         (methods.empty() || absl::c_linear_search(methods, json::value(request.method))) &&
         absl::c_all_of(ListOf(*http, "Header"),
                        [&](const json::value& header) { return HeaderMatches(header, request); });
}

}  // namespace konsul::intention
