#include "core/eureka/xml.h"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <pugixml.hpp>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "core/base/status.h"

namespace konsul::eureka {
namespace {

namespace json = boost::json;

absl::StatusOr<json::value> Read(const pugi::xml_node& element, int depth) {
  if (depth > kXmlDepthMax) {
    return absl::InvalidArgumentError(
        absl::StrCat("elements are nested more than ", kXmlDepthMax, " deep"));
  }
  json::object object;
  for (const pugi::xml_attribute& attribute : element.attributes()) {
    // "enabled" of a port, "class" of a data centre.
    object[absl::StrCat("@", attribute.name())] = attribute.value();
  }
  bool has_elements = false;
  for (const pugi::xml_node& child : element.children()) {
    if (child.type() != pugi::node_element) continue;
    has_elements = true;
    KONSUL_ASSIGN_OR_RETURN(json::value value, Read(child, depth + 1));
    json::value* const known = object.if_contains(child.name());
    if (known == nullptr) {
      object[child.name()] = std::move(value);
    } else if (known->is_array()) {
      known->get_array().push_back(std::move(value));
    } else {
      json::array list = {std::move(*known), std::move(value)};
      *known = std::move(list);
    }
  }
  if (has_elements) return object;
  const json::string text = element.text().get();
  if (object.empty()) return text;
  if (!text.empty()) object["$"] = text;
  return object;
}

// Without what XML cannot have (https://www.w3.org/TR/xml/#charsets).
std::string TextOf(const json::value& value) {
  std::string text = value.is_string() ? std::string(value.get_string()) : json::serialize(value);
  std::erase_if(text, [](char c) { return c >= 0 && c < ' ' && !absl::StrContains("\t\n\r", c); });
  return absl::StrReplaceAll(text, {{"\xef\xbf\xbe", ""}, {"\xef\xbf\xbf", ""}});
}

// With '-' for letters that names of elements and attributes cannot have. One bad name, of some
// instance's metadata, would make the whole catalog unreadable.
std::string NameOf(absl::string_view text) {
  std::string name(text);
  std::replace_if(
      name.begin(), name.end(),
      [](char c) { return !absl::ascii_isalnum(c) && !absl::StrContains("-_.", c); }, '-');
  if (name.empty() || !(absl::ascii_isalpha(name[0]) || name[0] == '_')) name.insert(0, "_");
  return name;
}

void Write(const json::object& object, pugi::xml_node parent, state::Pace& pace);

void Write(const char* name, const json::value& value, pugi::xml_node parent, state::Pace& pace) {
  if (const auto* list = value.if_array()) {
    for (const json::value& each : *list) Write(name, each, parent, pace);
    return;
  }
  pace.Touch(0);
  if (!pace.status().ok()) return;
  pugi::xml_node element = parent.append_child(NameOf(name).c_str());
  if (const auto* object = value.if_object()) {
    Write(*object, element, pace);
  } else if (!value.is_null()) {
    element.text().set(TextOf(value).c_str());
  }
}

void Write(const json::object& object, pugi::xml_node parent, state::Pace& pace) {
  for (const auto& [key, value] : object) {
    const std::string name(key);
    if (name == "$" && parent.name() != absl::string_view("metadata")) {
      parent.text().set(TextOf(value).c_str());
    } else if (name.starts_with('@')) {
      const std::string attribute = NameOf(name.substr(1));
      parent.remove_attribute(attribute.c_str());  // none may be there twice
      parent.append_attribute(attribute.c_str()).set_value(TextOf(value).c_str());
    } else {
      Write(name.c_str(), value, parent, pace);
    }
  }
}

// Is given what is written, some kilobytes at a time.
struct Text final : pugi::xml_writer {
  explicit Text(state::Pace& pace_in) : pace(pace_in) {}
  void write(const void* data, size_t size) override {
    text.append(static_cast<const char*>(data), size);
    pace.Touch(size);
  }
  state::Pace& pace;
  std::string text;
};

}  // namespace

absl::StatusOr<json::object> FromXml(absl::string_view text) {
  pugi::xml_document document;
  const pugi::xml_parse_result parsed = document.load_buffer(text.data(), text.size());
  if (!parsed) {
    return absl::InvalidArgumentError(
        absl::StrCat("the body is no XML: ", parsed.description(), " at byte ", parsed.offset));
  }
  const pugi::xml_node root = document.document_element();
  KONSUL_ASSIGN_OR_RETURN(json::value value, Read(root, 1));
  return json::object{{root.name(), std::move(value)}};
}

std::string ToXml(const json::object& document, state::Pace& pace) {
  pugi::xml_document out;
  Write(document, out, pace);
  Text text(pace);
  out.save(text, "  ", pugi::format_indent | pugi::format_no_declaration);
  return std::move(text.text);
}

}  // namespace konsul::eureka
