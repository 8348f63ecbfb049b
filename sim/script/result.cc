#include "sim/script/result.h"

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "core/record/json_view.h"
#include "re2/re2.h"
#include "sim/checkers/json_match.h"
#include "sim/script/syntax.h"

namespace konsul::script {
namespace {

constexpr size_t kShownMax = 900;

std::string TextOf(const Json& value) {
  return value.is_string() ? std::string(value.get_string()) : boost::json::serialize(value);
}

// A "*" in the pointer makes a list of all items or members.
Json Project(const Json& value, const std::string& pointer) {
  const size_t star = (pointer + "/").find("/*/");
  const record::JsonView part(checkers::At(value, pointer.substr(0, star)));
  if (star == std::string::npos || !part.Value().is_structured()) return part.Value();
  const std::string rest = pointer.substr(star + 2);
  boost::json::array all;
  for (const Json& item : part.Array()) all.push_back(Project(item, rest));
  for (const auto& member : part.Object()) all.push_back(Project(member.value(), rest));
  return all;
}

absl::StatusOr<Json> Select(const Result& result, const std::string& subject, bool as_text) {
  if (subject == ".") return as_text ? Json(result.body) : JsonOrText(result.body);
  if (subject == "elapsed") return Json(ToMillis(result.elapsed));
  if (subject == "hex") return Json(absl::BytesToHexString(result.body));
  if (subject.starts_with('/')) return Project(JsonOrText(result.body), subject);
  if (subject.starts_with('@')) {
    const auto value = result.headers.Get(subject.substr(1));
    return value ? Json(std::string(*value)) : Json();
  }
  if (!subject.starts_with("lines"))
    return absl::InvalidArgumentError("the subject is ., /POINTER, @HEADER, lines, hex or elapsed");
  boost::json::array lines;
  for (const absl::string_view line : absl::StrSplit(result.body, '\n')) {
    const Json value = JsonOrText(absl::StripPrefix(line, "data: "));
    if (value.is_structured()) lines.push_back(value);
  }
  return Project(lines, subject.substr(5));
}

absl::Status Unless(bool holds, const Json& actual) {
  if (holds) return absl::OkStatus();
  return absl::FailedPreconditionError("it is " + TextOf(actual).substr(0, kShownMax));
}

absl::StatusOr<bool> Matches(const Json& value, absl::string_view text, std::string* group) {
  RE2::Options options(RE2::Latin1);
  options.set_log_errors(false);
  options.set_dot_nl(true);
  const RE2 pattern(std::string(text), options);
  if (!pattern.ok() || text.empty())
    return absl::InvalidArgumentError("the pattern is empty or invalid: " + pattern.error());
  return group == nullptr ? RE2::PartialMatch(TextOf(value), pattern)
                          : RE2::PartialMatch(TextOf(value), pattern, group);
}

bool MatchesInAnyOrder(const Json& actual, const Json& expected) {
  if (!actual.is_array() || !expected.is_array()) return false;
  boost::json::array left = actual.get_array();
  for (const Json& wanted : expected.get_array()) {
    const auto found = std::ranges::find_if(
        left, [&](const Json& each) { return checkers::Difference(each, wanted).empty(); });
    if (found == left.end()) return false;
    left.erase(found);
  }
  return left.empty();
}

absl::Status ExpectNumber(const Json& actual, absl::string_view bounds) {
  double low = 0, high = 0, number = 0;
  const std::string first = TakeWord(bounds);
  if (!absl::SimpleAtod(first, &low) || !absl::SimpleAtod(bounds.empty() ? first : bounds, &high))
    return absl::InvalidArgumentError("one or two numbers must follow the subject");
  return Unless(absl::SimpleAtod(TextOf(actual), &number) && low <= number && number <= high,
                actual);
}

}  // namespace

Json JsonOrText(absl::string_view text) {
  boost::system::error_code error;
  boost::json::parse_options options;
  options.max_depth = 64;
  Json value = boost::json::parse({text.data(), text.size()}, error, {}, options);
  return error ? Json(std::string(text)) : value;
}

absl::Status Expect(const Result& result, absl::string_view kind, absl::string_view operands) {
  const std::string subject = TakeWord(operands);
  if (kind == "<") {
    return Unless(
        absl::StrCat(result.status) == subject && absl::StrContains(result.body, operands),
        Json(absl::StrCat(result.status, " ", result.body.substr(0, kShownMax))));
  }
  const bool textual = kind == "~" || kind == "!~";
  KONSUL_ASSIGN_OR_RETURN(const Json actual, Select(result, subject, textual));
  if (textual) {
    KONSUL_ASSIGN_OR_RETURN(const bool found, Matches(actual, operands, nullptr));
    return Unless(found == (kind == "~"), actual);
  }
  if (kind == "range") return ExpectNumber(actual, operands);
  if (kind == "len") {
    if (actual.is_null()) return Unless(false, actual);
    const record::JsonView view(actual);
    return ExpectNumber(
        actual.is_structured() ? view.Array().size() + view.Object().size() : TextOf(actual).size(),
        operands);
  }
  // A header is text, also if it looks like a number.
  if (subject.starts_with('@') && actual == Json(std::string(operands))) return absl::OkStatus();
  const Json expected = JsonOrText(operands);
  if (kind == "==") return Unless(actual == expected, actual);
  if (kind == "<>") return Unless(MatchesInAnyOrder(actual, expected), actual);
  const std::string difference = checkers::Difference(actual, expected);
  return difference.empty() ? absl::OkStatus() : absl::FailedPreconditionError(difference);
}

absl::StatusOr<std::string> Capture(const Result& result, absl::string_view operands) {
  KONSUL_ASSIGN_OR_RETURN(const Json value, Select(result, TakeWord(operands), true));
  KONSUL_RETURN_IF_ERROR(Unless(!value.is_null(), value));
  if (operands.empty()) return TextOf(value);
  std::string group;
  KONSUL_ASSIGN_OR_RETURN(const bool found, Matches(value, operands, &group));
  KONSUL_RETURN_IF_ERROR(Unless(found, value));
  return group;
}

}  // namespace konsul::script
