#include "core/mesh/config/place.h"

#include <boost/json/value.hpp>
#include <cstddef>
#include <initializer_list>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"

namespace konsul::mesh {

Place Place::operator[](absl::string_view member) const {
  const boost::json::object* object = value_ != nullptr ? value_->if_object() : nullptr;
  return Place(object != nullptr ? object->if_contains({member.data(), member.size()}) : nullptr,
               absl::StrCat(path_, path_.empty() ? "" : ".", member));
}

std::vector<Place> Place::items() const {
  std::vector<Place> items;
  if (value_ != nullptr && value_->is_array()) {
    for (const boost::json::value& each : value_->get_array()) {
      items.emplace_back(&each, absl::StrCat(path_, "[", items.size(), "]"));
    }
  } else if (value_ != nullptr && value_->is_object()) {
    for (const auto& each : value_->get_object()) {
      const std::string key = each.key();
      items.emplace_back(&each.value(), absl::StrCat(path_, "[", InQuotes(key), "]"), key);
    }
  }
  return items;
}

size_t Place::size() const {
  if (value_ == nullptr) return 0;
  if (value_->is_array()) return value_->get_array().size();
  return value_->is_object() ? value_->get_object().size() : text().size();
}

int Place::Count(std::initializer_list<absl::string_view> members) const {
  int count = 0;
  for (const absl::string_view member : members) count += (*this)[member] ? 1 : 0;
  return count;
}

absl::string_view Place::text() const {
  if (value_ == nullptr || !value_->is_string()) return {};
  return {value_->get_string().data(), value_->get_string().size()};
}

double Place::number() const {
  if (value_ != nullptr && value_->is_bool()) return value_->get_bool() ? 1 : 0;
  return value_ != nullptr && value_->is_number() ? value_->to_number<double>() : 0;
}

absl::Status Place::Invalid(absl::string_view problem) const {
  return absl::InvalidArgumentError(absl::StrCat(path_, path_.empty() ? "" : " ", problem));
}

std::string InQuotes(absl::string_view text) {
  constexpr size_t kShownMax = 300;
  return absl::StrCat("\"", absl::Utf8SafeCEscape(text.substr(0, kShownMax)),
                      text.size() > kShownMax ? "...\"" : "\"");
}

}  // namespace konsul::mesh
