#include "core/mesh/intention/permission.h"

#include <boost/json/object.hpp>
#include <string>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/filter/regex.h"
#include "core/mesh/intention/intention.h"
#include "core/record/json_view.h"

namespace konsul::intention {
namespace {

namespace json = boost::json;
using record::JsonView;

bool MatchesWhole(absl::string_view pattern, absl::string_view text) {
  const auto regex = filter::Regex::Compile(absl::StrCat("^(?:", pattern, ")$"));
  return regex.ok() && regex->Finds(text);
}

bool ValueMatches(const json::value& header, absl::string_view value) {
  if (const absl::string_view regex = JsonView(header)["Regex"].TextView(); !regex.empty()) {
    return MatchesWhole(regex, value);
  }
  const auto fold = [&](absl::string_view text) {
    return JsonView(header)["IgnoreCase"].IsTrue() ? absl::AsciiStrToLower(text)
                                                   : std::string(text);
  };
  const std::string text = fold(value), exact = fold(JsonView(header)["Exact"].TextView());
  return (exact.empty() || text == exact) &&
         absl::StartsWith(text, fold(JsonView(header)["Prefix"].TextView())) &&
         absl::EndsWith(text, fold(JsonView(header)["Suffix"].TextView())) &&
         absl::StrContains(text, fold(JsonView(header)["Contains"].TextView()));
}

bool HeaderMatches(const json::value& header, const HttpRequest& request) {
  const auto found =
      request.headers.find(absl::AsciiStrToLower(JsonView(header)["Name"].TextView()));
  const bool invert = JsonView(header)["Invert"].IsTrue();
  // Envoy inverts no comparison with a missing header, only the test for its presence.
  if (found == request.headers.end()) return invert && JsonView(header)["Present"].IsTrue();
  return ValueMatches(header, found->second) != invert;
}

}  // namespace

bool Applies(const json::value& permission, const HttpRequest& request) {
  const json::value* http = JsonView(permission).Object().if_contains("HTTP");
  if (http == nullptr) return false;
  const absl::string_view exact = JsonView(*http)["PathExact"].TextView(),
                          regex = JsonView(*http)["PathRegex"].TextView();
  const json::array& methods = JsonView(*http)["Methods"].Array();
  return (exact.empty() || request.path == exact) &&
         absl::StartsWith(request.path, JsonView(*http)["PathPrefix"].TextView()) &&
         (regex.empty() || MatchesWhole(regex, request.path)) &&
         (methods.empty() || absl::c_linear_search(methods, json::value(request.method))) &&
         absl::c_all_of(JsonView(*http)["Header"].Array(),
                        [&](const json::value& header) { return HeaderMatches(header, request); });
}

}  // namespace konsul::intention
