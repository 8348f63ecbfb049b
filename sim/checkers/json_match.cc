#include "sim/checkers/json_match.h"

#include <boost/json.hpp>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/record/json_view.h"

namespace konsul::checkers {
namespace {

namespace json = boost::json;
using record::JsonView;

constexpr char kExact[] = "(exactly)";
constexpr size_t kShownMax = 600;

bool IsEmpty(const json::value& value) {
  if (const auto* object = value.if_object()) return object->size() == object->count(kExact);
  return value.is_null() || value == "" || (value.is_array() && value.get_array().empty());
}

std::string Compare(const json::value& actual, const json::value& expected,
                    const std::string& place) {
  if (actual == expected || (IsEmpty(actual) && IsEmpty(expected))) return "";
  if (actual.is_object() && expected.is_object()) {
    const json::object &has = actual.get_object(), &wanted = expected.get_object();
    for (const auto& [key, value] : wanted) {
      if (key == kExact) continue;
      std::string difference =
          Compare(JsonView(has.if_contains(key)).Value(), value, place + "/" + std::string(key));
      if (!difference.empty()) return difference;
    }
    if (!wanted.contains(kExact) || has.size() + 1 == wanted.size()) return "";
  } else if (actual.is_array() && expected.is_array() &&
             actual.get_array().size() == expected.get_array().size()) {
    for (size_t i = 0; i < actual.get_array().size(); ++i) {
      std::string difference = Compare(actual.at(i), expected.at(i), absl::StrCat(place, "/", i));
      if (!difference.empty()) return difference;
    }
    return "";
  }
  return absl::StrCat(place.empty() ? "the result" : place, " is ",
                      json::serialize(actual).substr(0, kShownMax), " instead of ",
                      json::serialize(expected).substr(0, kShownMax));
}

}  // namespace

std::string Difference(const json::value& actual, const json::value& expected) {
  return Compare(actual, expected, "");
}

json::value Exactly(json::value object) {
  object.as_object()[kExact] = true;
  return object;
}

const json::value& At(const json::value& document, const std::string& pointer) {
  return JsonView(document).At(pointer).Value();
}

std::string TextAt(const json::value& document, const std::string& pointer) {
  return JsonView(document).At(pointer).Text();
}

json::value MustParse(absl::string_view text) {
  boost::system::error_code error;
  json::value value = json::parse({text.data(), text.size()}, error);
  KONSUL_CHECK(!error, "no JSON: ", text);
  return value;
}

}  // namespace konsul::checkers
