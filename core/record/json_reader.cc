#include "core/record/json_reader.h"

#include <algorithm>
#include <boost/json/parse.hpp>
#include <optional>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "core/record/text.h"

namespace konsul::record {
namespace {

absl::string_view View(const boost::json::string& text) { return {text.data(), text.size()}; }

constexpr char kNoObject[] = "the body is not a JSON object";

absl::Status Failed(absl::string_view what) {
  return absl::InvalidArgumentError(absl::StrCat(kDecodeFailed, what));
}

// Nothing for what is neither a text nor null.
std::optional<std::string> TextOf(const boost::json::value& value) {
  if (value.is_null()) return "";
  if (!value.is_string()) return std::nullopt;
  return std::string(View(value.get_string()));
}

size_t CountObjects(const boost::json::value& value) {
  size_t objects = value.is_object() ? 1 : 0;
  if (const auto* members = value.if_object()) {
    for (const auto& member : *members) objects += CountObjects(member.value());
  } else if (const auto* items = value.if_array()) {
    for (const boost::json::value& item : *items) objects += CountObjects(item);
  }
  return objects;
}

// An empty object takes three bytes of a body, but becomes a whole record. A body that is full of
// them would hold the event loop for long enough to cause an election.
absl::Status CheckDensity(const boost::json::value& value, size_t bytes) {
  constexpr size_t kObjectsMax = 16'384, kBytesPerFurtherObject = 16;
  const bool is_short = bytes <= 3 * kObjectsMax;
  if (is_short) return absl::OkStatus();
  const size_t objects = CountObjects(value);
  if (objects <= std::max(kObjectsMax, bytes / kBytesPerFurtherObject)) return absl::OkStatus();
  return Failed(absl::StrCat("the body has ", objects, " objects, which are nearly empty; at most ",
                             kObjectsMax, " such objects are allowed"));
}

}  // namespace

absl::StatusOr<boost::json::value> ParseJson(absl::string_view body) {
  boost::system::error_code error;
  boost::json::value value = boost::json::parse({body.data(), body.size()}, error);
  if (error) return Failed(absl::StrCat("the body is no JSON: ", error.message()));
  KONSUL_RETURN_IF_ERROR(CheckDensity(value, body.size()));
  return value;
}

absl::Status Within(absl::string_view key, const absl::Status& error) {
  absl::string_view what = error.message();
  if (!absl::ConsumePrefix(&what, kDecodeFailed)) return error;
  if (what == kNoObject) return Failed(absl::StrCat("\"", key, "\" is not an object"));
  if (!absl::ConsumePrefix(&what, "\"")) return error;
  return Failed(absl::StrCat("\"", key, ".", what));
}

JsonReader::JsonReader(const boost::json::value& value) : object_(value.if_object()) {
  if (object_ == nullptr) status_ = Failed(kNoObject);
}

const boost::json::value* JsonReader::Find(absl::string_view key) const {
  if (object_ == nullptr || !status_.ok()) return nullptr;
  for (const auto& [name, member] : *object_) {
    if (!absl::EqualsIgnoreCase({name.data(), name.size()}, key)) continue;
    return member.is_null() ? nullptr : &member;
  }
  return nullptr;
}

void JsonReader::Known(absl::Span<const absl::string_view> keys) {
  if (object_ == nullptr || !status_.ok()) return;
  for (const auto& [name, member] : *object_) {
    const auto same = [&](absl::string_view key) {
      return absl::EqualsIgnoreCase({name.data(), name.size()}, key);
    };
    if (std::any_of(keys.begin(), keys.end(), same)) continue;
    // As Go's decoder says it.
    status_ = Failed(absl::StrCat("json: unknown field \"",
                                  absl::Utf8SafeCEscape({name.data(), name.size()}), "\""));
    return;
  }
}

bool JsonReader::Mentions(absl::string_view key) const {
  if (object_ == nullptr) return false;
  for (const auto& [name, member] : *object_) {
    if (absl::EqualsIgnoreCase({name.data(), name.size()}, key)) return true;
  }
  return false;
}

bool JsonReader::IsNumber(absl::string_view key) const {
  const auto* value = Find(key);
  return value != nullptr && value->is_number();
}

void JsonReader::Fail(absl::string_view key, absl::string_view what) {
  if (status_.ok()) status_ = Failed(absl::StrCat("\"", key, "\" is not ", what));
}

void JsonReader::Read(absl::string_view key, std::string& out) {
  const auto* value = Find(key);
  if (value == nullptr) return;
  if (!value->is_string()) return Fail(key, "a string");
  out = std::string(View(value->get_string()));
}

void JsonReader::Read(absl::string_view key, bool& out) {
  const auto* value = Find(key);
  if (value == nullptr) return;
  if (!value->is_bool()) return Fail(key, "true or false");
  out = value->get_bool();
}

void JsonReader::Read(absl::string_view key, uint64_t& out) {
  const auto* value = Find(key);
  if (value == nullptr) return;
  boost::system::error_code error;
  const auto number = value->to_number<uint64_t>(error);
  if (uint64_t quoted = 0;
      value->is_string() && absl::SimpleAtoi(value->get_string().c_str(), &quoted)) {
    return Fail(key, "a whole number but a string: remove the quotes");
  }
  if (error) return Fail(key, "a whole number from 0 to 2^64-1");
  out = number;
}

void JsonReader::Read(absl::string_view key, Duration& out) {
  const auto* value = Find(key);
  if (value == nullptr) return;
  boost::system::error_code error;
  std::optional<Duration> time;
  if (const auto* text = value->if_string()) {
    time = ParseDuration(View(*text));
  } else if (const auto number = value->to_number<int64_t>(error); !error) {
    time = Duration(number);
  }
  // Clients look for the last words, which are Go's.
  if (!time) return Fail(key, "like \"10s\", or a number of nanoseconds: invalid duration");
  out = *time;
}

void JsonReader::Read(absl::string_view key, std::vector<std::string>& out) {
  const auto* value = Find(key);
  if (value == nullptr) return;
  if (!value->is_array()) return Fail(key, "a list");
  out.clear();
  for (const auto& each : value->get_array()) {
    std::optional<std::string> text = TextOf(each);
    if (!text) return Fail(key, "a list of strings");
    out.push_back(*std::move(text));
  }
}

void JsonReader::Read(absl::string_view key, std::map<std::string, std::string>& out) {
  const auto* value = Find(key);
  if (value == nullptr) return;
  if (!value->is_object()) return Fail(key, "an object");
  for (const auto& [name, each] : value->get_object()) {
    std::optional<std::string> text = TextOf(each);
    if (!text) return Fail(key, "an object of strings");
    out[std::string(name.data(), name.size())] = *std::move(text);
  }
}

void JsonReader::Bytes(absl::string_view key, std::string& out) {
  if (!IsThere(key)) return;
  std::string text;
  Read(key, text);
  text.erase(
      std::remove_if(text.begin(), text.end(), [](char c) { return c == '\r' || c == '\n'; }),
      text.end());
  // What Abseil reads beyond the standard: no padding, dots for it, and blanks.
  const bool strict = text.size() % 4 == 0 && text.find_first_of(". \t\v\f") == std::string::npos;
  if (!strict || !absl::Base64Unescape(text, &out)) Fail(key, "base64");
}

const boost::json::value* JsonReader::Object(absl::string_view key) {
  const auto* value = Find(key);
  if (value == nullptr || value->is_object()) return value;
  Fail(key, "an object");
  return nullptr;
}

const boost::json::array* JsonReader::List(absl::string_view key) {
  const auto* value = Find(key);
  if (value == nullptr) return nullptr;
  if (!value->is_array()) Fail(key, "a list");
  return value->if_array();
}

absl::StatusOr<std::string> ReadText(absl::string_view body, absl::string_view key) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value value, ParseJson(body));
  JsonReader reader(value);
  std::string text;
  reader.Read(key, text);
  KONSUL_RETURN_IF_ERROR(reader.status());
  return text;
}

}  // namespace konsul::record
