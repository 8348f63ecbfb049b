#include "cmd/konsulctl/json.h"

#include <utility>

#include "core/record/json_view.h"

namespace konsul::ctl {

namespace json = boost::json;
using record::JsonView;

absl::Status NotUnderstood() {
  return absl::InternalError(
      "Error! The server's reply is not what /v1 promises; is it a Konsul server?");
}

absl::StatusOr<json::array> ParseArray(absl::string_view text) {
  boost::system::error_code error;
  json::value value = json::parse({text.data(), text.size()}, error);
  if (error || !value.is_array()) return NotUnderstood();
  return std::move(value.get_array());
}

absl::StatusOr<json::object> ParseObject(absl::string_view text) {
  boost::system::error_code error;
  json::value value = json::parse({text.data(), text.size()}, error);
  if (error || !value.is_object()) return NotUnderstood();
  return std::move(value.get_object());
}

uint64_t Number(const json::object& object, absl::string_view key) {
  return JsonView(object, key).Unsigned();
}

std::string Text(const json::object& object, absl::string_view key) {
  return JsonView(object, key).Text();
}

bool Bool(const json::object& object, absl::string_view key) {
  return JsonView(object, key).IsTrue();
}

std::vector<json::object> Objects(const json::object& object, absl::string_view key) {
  std::vector<json::object> objects;
  for (const json::value& element : JsonView(object, key).Array()) {
    if (element.is_object()) objects.push_back(element.get_object());
  }
  return objects;
}

}  // namespace konsul::ctl
