#include "core/mesh/defaults/json.h"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <string>
#include <utility>

#include "absl/strings/string_view.h"

namespace konsul::central {

namespace json = boost::json;

const json::object& AsObject(const json::value& value) {
  static const auto* const kNone = new json::object();
  return value.is_object() ? value.get_object() : *kNone;
}

const json::value& MemberOf(const json::object& object, absl::string_view name) {
  static const auto* const kNone = new json::value();
  const json::value* member = object.if_contains({name.data(), name.size()});
  return member == nullptr ? *kNone : *member;
}

const json::object& ObjectOf(const json::object& object, absl::string_view name) {
  return AsObject(MemberOf(object, name));
}

const json::array& ListOf(const json::object& object, absl::string_view name) {
  static const auto* const kNone = new json::array();
  const json::value& member = MemberOf(object, name);
  return member.is_array() ? member.get_array() : *kNone;
}

std::string AsText(const json::value& value) {
  return value.is_string() ? std::string(value.get_string()) : "";
}

std::string TextOf(const json::object& object, absl::string_view name) {
  return AsText(MemberOf(object, name));
}

std::string GatewayModeOf(const json::object& object) {
  return TextOf(ObjectOf(object, "MeshGateway"), "Mode");
}

bool IsEmpty(const json::value& value) {
  if (value.is_string()) return value.get_string().empty();
  if (value.is_array()) return value.get_array().empty();
  if (value.is_object()) return value.get_object().empty();
  if (value.is_bool()) return !value.get_bool();
  return value.is_null() || value.to_number<double>() == 0;
}

void SetIfAny(json::object& object, absl::string_view name, json::value value) {
  if (!IsEmpty(value)) object[{name.data(), name.size()}] = std::move(value);
}

}  // namespace konsul::central
