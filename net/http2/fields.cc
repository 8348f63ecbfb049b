#include "net/http2/fields.h"

#include <algorithm>
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/http/uri.h"

namespace konsul::http2 {
namespace {

// Fields that are about one connection of HTTP/1.1, or said otherwise here.
// `name` is in lower case.
bool StaysBehind(absl::string_view name) {
  static constexpr absl::string_view kNames[] = {
      "connection", "proxy-connection", "keep-alive", "transfer-encoding", "upgrade", "host",
      "expect"};
  return std::find(std::begin(kNames), std::end(kNames), name) != std::end(kNames);
}

void AddAll(const http::Headers& from, bool with_length, http::Headers& to) {
  std::string name, value;
  for (size_t i = 0; i < from.size(); ++i) {
    name.assign(from[i].name.data(), from[i].name.size());
    for (char& c : name) c = absl::ascii_tolower(static_cast<unsigned char>(c));
    if (StaysBehind(name) || (name == "content-length" && !with_length)) continue;
    // As in HTTP/1.1: no value can be more than a value.
    const absl::string_view stripped = absl::StripAsciiWhitespace(from[i].value);
    value.assign(stripped.data(), stripped.size());
    if (name == "te" && value != "trailers") continue;
    const auto is_control = [](char c) {
      return static_cast<unsigned char>(c) < 0x20 || c == 0x7f;
    };
    std::replace_if(value.begin(), value.end(), is_control, ' ');
    to.Add(name, value);
  }
}

}  // namespace

http::Headers FieldsOf(const http::Request& request, absl::string_view authority) {
  http::Headers fields;
  fields.Add(":method", request.method);
  fields.Add(":scheme", absl::ConsumePrefix(&authority, "https://") ? "https" : "http");
  fields.Add(":authority", authority);
  fields.Add(":path", request.target.empty() ? http::BuildTarget(request.path, request.query)
                                             : request.target);
  const bool gathered = request.upload == nullptr;
  AddAll(request.headers, !gathered, fields);
  if (gathered && !request.body.empty()) {
    fields.Add("content-length", absl::StrCat(request.body.size()));
  }
  return fields;
}

http::Headers FieldsOf(const http::Response& response) {
  http::Headers fields;
  fields.Add(":status", absl::StrCat(response.status));
  AddAll(response.headers, false, fields);
  if (response.stream == nullptr && response.status != 204 && response.status != 304) {
    fields.Add("content-length", absl::StrCat(response.body.size()));
  }
  return fields;
}

absl::Status ReadFields(const http::Headers& fields, http::Request& request) {
  request.Clear();
  for (size_t i = 0; i < fields.size(); ++i) {
    const auto& [name, value] = fields[i];
    if (name == ":method") {
      request.method = std::string(value);
    } else if (name == ":path") {
      request.target = std::string(value);
    } else if (name == ":authority") {
      request.headers.Add("Host", value);
    } else if (!absl::StartsWith(name, ":")) {
      request.headers.Add(name, value);
    }
  }
  return http::ParseTarget(request.method, request.target, request.path, request.query);
}

void ReadFields(const http::Headers& fields, http::Response& response) {
  response.status = 0;
  for (size_t i = 0; i < fields.size(); ++i) {
    const auto& [name, value] = fields[i];
    if (name == ":status") {
      if (!absl::SimpleAtoi(value, &response.status)) response.status = 0;
    } else if (!absl::StartsWith(name, ":")) {
      response.headers.Add(name, value);
    }
  }
}

}  // namespace konsul::http2
