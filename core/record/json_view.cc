#include "core/record/json_view.h"

#include <algorithm>
#include <cmath>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "core/record/text.h"

namespace konsul::record {
namespace {

std::string FoldedOptionKey(absl::string_view key) {
  std::string folded = absl::AsciiStrToLower(key);
  std::erase(folded, '_');
  return folded;
}

}  // namespace

JsonView::JsonView(const boost::json::object& object, absl::string_view key)
    : value_(object.if_contains({key.data(), key.size()})) {}

JsonView JsonView::operator[](absl::string_view key) const { return {Object(), key}; }

JsonView JsonView::At(absl::string_view pointer) const {
  boost::system::error_code missing;
  return JsonView(Value().find_pointer({pointer.data(), pointer.size()}, missing));
}

JsonView JsonView::Option(absl::string_view key) const {
  if (Array().size() == 1) return JsonView(Array()[0]).Option(key);
  if (const JsonView exact = (*this)[key]) return exact;
  const std::string wanted = FoldedOptionKey(key);
  for (const auto& [name, member] : Object()) {
    if (FoldedOptionKey({name.data(), name.size()}) == wanted) return JsonView(member);
  }
  return {};
}

bool JsonView::IsEmpty() const {
  if (Value().is_number()) return Number() == 0;
  return !IsTrue() && TextView().empty() && Array().empty() && Object().empty();
}

const boost::json::value& JsonView::Value() const {
  static const auto* const kNull = new boost::json::value();
  return value_ != nullptr ? *value_ : *kNull;
}

const boost::json::object& JsonView::Object() const {
  static const auto* const kEmpty = new boost::json::object();
  return Value().is_object() ? value_->get_object() : *kEmpty;
}

const boost::json::array& JsonView::Array() const {
  static const auto* const kEmpty = new boost::json::array();
  return Value().is_array() ? value_->get_array() : *kEmpty;
}

std::vector<JsonView> JsonView::List() const {
  std::vector<JsonView> list;
  for (const boost::json::value& each : Array()) list.emplace_back(each);
  return list;
}

std::vector<std::pair<std::string, JsonView>> JsonView::Members() const {
  std::vector<std::pair<std::string, JsonView>> members;
  for (const auto& each : Object()) members.emplace_back(each.key(), &each.value());
  return members;
}

absl::string_view JsonView::TextView() const {
  const boost::json::string* text = Value().if_string();
  return text == nullptr ? "" : absl::string_view(text->data(), text->size());
}

std::string JsonView::Text(absl::string_view fallback) const {
  return std::string(TextView().empty() ? fallback : TextView());
}

std::vector<std::string> JsonView::Texts() const {
  std::vector<std::string> texts;
  for (const boost::json::value& each : Array()) {
    if (each.is_string()) texts.emplace_back(each.get_string());
  }
  return texts;
}

uint64_t JsonView::Unsigned() const {
  boost::system::error_code inexact;
  return Value().to_number<uint64_t>(inexact);
}

double JsonView::Number() const {
  if (Value().is_number()) return value_->to_number<double>();
  double number = 0;
  return absl::SimpleAtod(TextView(), &number) && std::isfinite(number) ? number : 0;
}

bool JsonView::Bool() const {
  return IsTrue() || absl::EqualsIgnoreCase(TextView(), "true") || Number() != 0;
}

int64_t JsonView::Count() const {
  return static_cast<int64_t>(std::clamp(Number(), 0.0, 4294967295.0));
}

Duration JsonView::Time() const {
  return ParseDuration(TextView())
      .value_or(Duration(static_cast<int64_t>(std::clamp(Number(), -1e18, 1e18))));
}

}  // namespace konsul::record
