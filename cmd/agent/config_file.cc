#include "cmd/agent/config_file.h"

#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <boost/json.hpp>
#include <filesystem>
#include <optional>
#include <system_error>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "cmd/flags/read_file.h"
#include "core/base/status.h"
#include "core/hcl/hcl.h"
#include "core/yaml/load.h"

namespace konsul::agent {
namespace {

namespace json = boost::json;

std::string Below(absl::string_view prefix, absl::string_view key) {
  return prefix.empty() ? std::string(key) : absl::StrCat(prefix, ".", key);
}

absl::Status NotAValue(absl::string_view key) {
  return absl::InvalidArgumentError(
      absl::StrCat("the value of \"", key, "\" must be a text, a number, true, false, or a list"));
}

std::optional<std::string> Scalar(const json::value& value) {
  if (value.is_string()) return std::string(value.get_string().data(), value.get_string().size());
  if (value.is_double()) return absl::StrFormat("%.15g", value.get_double());
  if (value.is_bool() || value.is_number()) return json::serialize(value);
  return std::nullopt;
}

constexpr absl::string_view kDashboards = "ui_config.dashboard_url_templates";

// Its keys are the user's own.
bool IsMap(absl::string_view key) {
  return key == "node_meta" || key == "dns_config.service_ttl" ||
         key == "http_config.response_headers" || key == "tagged_addresses" || key == kDashboards ||
         key == "telemetry.otlp.headers" || key == "telemetry.otlp.resource_attributes";
}

absl::Status FlattenMap(const json::object& map, absl::string_view key, FileItems& items) {
  std::vector<std::string> pairs;
  for (const auto& [name, value] : map) {
    std::optional<std::string> text = value.is_null() ? "" : Scalar(value);
    // That is no URL either, which is only a warning.
    if (!text && key == kDashboards) text = json::serialize(value);
    if (!text) return NotAValue(Below(key, std::string(name)));
    pairs.push_back(absl::StrCat(std::string(name), ":", *text));
  }
  items.emplace_back(key, std::move(pairs));
  return absl::OkStatus();
}

absl::Status Flatten(const json::object& object, absl::string_view prefix, FileItems& items) {
  for (const auto& member : object) {
    std::string key =
        absl::AsciiStrToLower(Below(prefix, {member.key().data(), member.key().size()}));
    const json::value& value = member.value();
    if (value.is_null()) continue;  // as if it were not there
    // These stay JSON.
    const bool is_definition = IsDefinition(key) || key == "connect.ca_config" ||
                               key == "config_entries.bootstrap" ||
                               key == "auto_config.authorization.static";
    std::vector<std::string> values;
    const json::array one(1, value);
    const json::array& elements = value.is_array() ? value.get_array() : one;
    // Also a list of them, which HCL makes of several blocks.
    const auto is_object = [](const json::value& each) { return each.is_object(); };
    if (!is_definition && !elements.empty() &&
        std::all_of(elements.begin(), elements.end(), is_object)) {
      for (const json::value& element : elements) {
        KONSUL_RETURN_IF_ERROR(
            (IsMap(key) ? FlattenMap : Flatten)(element.get_object(), key, items));
      }
      continue;
    }
    for (const json::value& element : elements) {
      if (element.is_null()) continue;
      std::optional<std::string> text = is_definition ? json::serialize(element) : Scalar(element);
      if (!text) return NotAValue(key);
      values.push_back(*std::move(text));
    }
    items.emplace_back(std::move(key), std::move(values));
  }
  return absl::OkStatus();
}

// A number or bool only where its JSON is what was written: 007 and 1.10 are texts.
json::value PlainScalar(const std::string& text) {
  if (text == "True" || text == "TRUE" || text == "False" || text == "FALSE") return text[0] == 'T';
  boost::system::error_code error;
  const json::value value = json::parse(text, error);
  const bool same =
      !error && (value.is_bool() || value.is_number()) && json::serialize(value) == text;
  return same ? value : json::value(text);
}

// Whether the value of this key is a number, which YAML can also spell 0x1F, +5 or 1e3.
bool TakesNumber(absl::string_view parent, absl::string_view key) {
  constexpr absl::string_view kGroups[] = {"ports", "weights", "limits", "performance",
                                           "autopilot"};
  constexpr absl::string_view kEndings[] = {"port",
                                            "expect",
                                            "size",
                                            "limit",
                                            "max",
                                            "_ms",
                                            "_mb",
                                            "bytes",
                                            "files",
                                            "logs",
                                            "threshold",
                                            "before_passing",
                                            "before_warning",
                                            "before_critical"};
  return absl::c_linear_search(kGroups, parent) ||
         absl::c_any_of(kEndings, [&](absl::string_view end) { return absl::EndsWith(key, end); });
}

// `as_text`: plain scalars are strings here, as in `tags: [1]`.
json::value ToJson(const YAML::Node& node, bool as_text = false, absl::string_view parent = "",
                   absl::string_view own_key = "") {
  if (node.IsScalar()) {
    const std::string& text = node.Scalar();
    if (as_text || node.Tag() != "?") return json::value(text);
    return PlainScalar(TakesNumber(parent, own_key) ? yaml::CoreScalar(text).value_or(text) : text);
  }
  if (node.IsSequence()) {
    json::array list;
    for (const YAML::Node& element : node) list.push_back(ToJson(element, as_text));
    return list;
  }
  if (!node.IsMap()) return nullptr;
  constexpr absl::string_view kTexts[] = {"args", "body", "header",    "id",    "key",
                                          "meta", "name", "node_meta", "notes", "tags"};
  json::object object;
  for (const auto& member : node) {
    const std::string& key = member.first.Scalar();
    const std::string lower = absl::AsciiStrToLower(key);
    object[key] =
        ToJson(member.second, as_text || absl::c_linear_search(kTexts, lower), own_key, lower);
  }
  return object;
}

absl::Status NotAnObject() {
  return absl::InvalidArgumentError("the file must hold one object of settings");
}

absl::StatusOr<FileItems> ParseJson(absl::string_view text) {
  json::stream_parser parser;
  boost::system::error_code error;
  size_t taken = parser.write_some(text.data(), text.size(), error);
  // What follows the value may only be white space.
  if (!error && !absl::StripAsciiWhitespace(text.substr(taken)).empty()) {
    error = json::error::extra_data;
  }
  if (!error) parser.finish(error);
  if (error) {
    absl::string_view before = text.substr(0, taken);
    size_t line = 1 + std::count(before.begin(), before.end(), '\n');
    size_t start = before.rfind('\n');
    size_t column = taken - (start == absl::string_view::npos ? 0 : start + 1) + 1;
    return absl::InvalidArgumentError(
        absl::StrCat("line ", line, ", column ", column, ": not JSON: ", error.message()));
  }
  json::value value = parser.release();
  if (!value.is_object()) return NotAnObject();
  FileItems items;
  KONSUL_RETURN_IF_ERROR(Flatten(value.get_object(), "", items));
  return items;
}

// Several documents count as several files.
absl::StatusOr<FileItems> ParseYaml(absl::string_view text) {
  YAML::Mark where;
  const auto documents = yaml::Load(text, where);
  if (!documents.ok()) {
    return Annotate(documents.status(), absl::StrCat("line ", where.line + 1, ", column ",
                                                     where.column + 1, ": not YAML"));
  }
  FileItems items;
  for (const YAML::Node& document : *documents) {
    if (!document.IsMap()) return NotAnObject();
    KONSUL_RETURN_IF_ERROR(Flatten(ToJson(document).get_object(), "", items));
  }
  return items;
}

absl::StatusOr<FileItems> ParseHcl(absl::string_view text) {
  // All JSON is HCL.
  if (absl::StartsWith(absl::StripLeadingAsciiWhitespace(text), "{")) return ParseJson(text);
  KONSUL_ASSIGN_OR_RETURN(const json::object settings, hcl::Parse(text));
  FileItems items;
  KONSUL_RETURN_IF_ERROR(Flatten(settings, "", items));
  return items;
}

std::optional<FileFormat> FormatOf(absl::string_view path) {
  if (absl::EndsWith(path, ".hcl")) return FileFormat::kHcl;
  if (absl::EndsWith(path, ".json")) return FileFormat::kJson;
  if (absl::EndsWith(path, ".yaml") || absl::EndsWith(path, ".yml")) return FileFormat::kYaml;
  return std::nullopt;
}

}  // namespace

bool IsDefinition(absl::string_view key) {
  return key == "service" || key == "services" || key == "check" || key == "checks" ||
         key == "watches";
}

absl::StatusOr<FileItems> ParseConfigText(FileFormat format, absl::string_view text) {
  absl::ConsumePrefix(&text, "\xEF\xBB\xBF");  // editors on Windows write a byte order mark
  if (absl::StripAsciiWhitespace(text).empty()) return FileItems();
  switch (format) {
    case FileFormat::kHcl:
      return ParseHcl(text);
    case FileFormat::kJson:
      return ParseJson(text);
    case FileFormat::kYaml:
      break;
  }
  return ParseYaml(text);
}

absl::StatusOr<FileItems> ReadConfigFile(const std::string& path,
                                         std::optional<FileFormat> format) {
  if (!format) format = FormatOf(path);
  const absl::StatusOr<std::string> text = flags::ReadFile(path);
  if (!text.ok())
    return absl::InvalidArgumentError(absl::StrCat("config file ", text.status().message()));
  if (!format) {
    return absl::InvalidArgumentError(
        absl::StrCat("config file ", path,
                     ": the name must end in .hcl, .json, .yaml or .yml; otherwise "
                     "set -config-format"));
  }
  absl::StatusOr<FileItems> items = ParseConfigText(*format, *text);
  if (!items.ok()) return Annotate(items.status(), absl::StrCat("config file ", path));
  return items;
}

size_t FindLine(const std::string& path, absl::string_view key) {
  const std::string content = absl::AsciiStrToLower(flags::ReadFile(path).value_or(""));
  const absl::string_view text = content;
  const auto is_of_word = [&](size_t at) {
    return at < text.size() && (absl::ascii_isalnum(text[at]) || text[at] == '_');
  };
  size_t at = 0;
  for (const absl::string_view word : absl::StrSplit(key, '.')) {
    size_t found = text.find(word, at);
    while (found != absl::string_view::npos &&
           ((found > 0 && is_of_word(found - 1)) || is_of_word(found + word.size()))) {
      found = text.find(word, found + 1);
    }
    if (found == absl::string_view::npos) break;
    at = found;
  }
  return 1 + static_cast<size_t>(std::count(text.begin(), text.begin() + at, '\n'));
}

absl::StatusOr<std::vector<std::string>> ListConfigDir(const std::string& path, bool any_suffix) {
  std::error_code error;
  std::vector<std::string> files;
  for (std::filesystem::directory_iterator it(path, error), end; !error && it != end;
       it.increment(error)) {
    // A link that leads nowhere is an error, once it is read.
    const bool chosen = any_suffix || FormatOf(it->path().string()).has_value();
    std::error_code none;
    if (chosen && !it->is_directory(none)) files.push_back(it->path().string());
  }
  if (error) {
    return absl::InvalidArgumentError(
        absl::StrCat("config directory ", path, " cannot be read: ", error.message()));
  }
  std::sort(files.begin(), files.end());
  return files;
}

}  // namespace konsul::agent
