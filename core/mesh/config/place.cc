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
#include "core/mesh/defaults/name.h"
#include "core/record/json_view.h"

namespace konsul::mesh {

using record::JsonView;

Place Place::operator[](absl::string_view member) const {
  return Place(JsonView(value_).Object().if_contains({member.data(), member.size()}),
               absl::StrCat(path_, path_.empty() ? "" : ".", member));
}

std::vector<Place> Place::items() const {
  std::vector<Place> items;
  for (const boost::json::value& each : JsonView(value_).Array()) {
    items.emplace_back(&each, absl::StrCat(path_, "[", items.size(), "]"));
  }
  for (const auto& [key, each] : JsonView(value_).Members()) {
    items.emplace_back(&each.Value(), absl::StrCat(path_, "[", InQuotes(key), "]"), key);
  }
  return items;
}

size_t Place::size() const {
  return JsonView(value_).Array().size() + JsonView(value_).Object().size() + text().size();
}

int Place::Count(std::initializer_list<absl::string_view> members) const {
  int count = 0;
  for (const absl::string_view member : members) count += (*this)[member] ? 1 : 0;
  return count;
}

absl::string_view Place::text() const { return JsonView(value_).TextView(); }

double Place::number() const {
  if (value_ != nullptr && value_->is_bool()) return value_->get_bool() ? 1 : 0;
  return value_ != nullptr && value_->is_number() ? value_->to_number<double>() : 0;
}

absl::Status Place::Invalid(absl::string_view problem) const {
  return absl::InvalidArgumentError(absl::StrCat(path_, path_.empty() ? "" : " ", problem));
}

std::string InQuotes(absl::string_view key) {
  const std::string text = Name::FromKey(key).Text();
  constexpr size_t kShownMax = 300;
  return absl::StrCat("\"", absl::Utf8SafeCEscape(text.substr(0, kShownMax)),
                      text.size() > kShownMax ? "...\"" : "\"");
}

}  // namespace konsul::mesh
