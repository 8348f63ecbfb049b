#include "core/mesh/envoy/message.h"

#include <algorithm>
#include <boost/json.hpp>
#include <cstddef>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"

namespace konsul::envoy {
namespace {

namespace json = boost::json;

json::string_view Key(absl::string_view text) { return {text.data(), text.size()}; }

json::object& ObjectIn(json::value& value) {
  return value.is_object() ? value.get_object() : value.emplace_object();
}

}  // namespace

Message::Value::Value(const char* text) : json(text) {}
Message::Value::Value(const std::string& text) : json(Key(text)) {}
Message::Value::Value(bool flag) : json(flag) {}
Message::Value::Value(int number) : json(number) {}
Message::Value::Value(int64_t number) : json(number) {}
Message::Value::Value(Message message) : json(std::move(message.json)) {}
Message::Value::Value(Duration time) {
  constexpr int64_t kSecond = 1'000'000'000;
  // Envoy rejects shorter and longer ones in some places, also ten times one that it is given.
  constexpr Duration kMin = 1ms, kMax = 10 * 365 * 24h;
  const int64_t ns = time <= Duration() ? 0 : std::clamp(time, kMin, kMax).count();
  json = Key(ns % kSecond == 0 ? absl::StrCat(ns / kSecond, "s")
                               : absl::StrFormat("%d.%09ds", ns / kSecond, ns % kSecond));
}

Message::Message() = default;
Message::Message(json::object json) : json(std::move(json)) {}
Message::Message(absl::string_view path, Value value) { At(path) = std::move(value.json); }

json::value& Message::At(absl::string_view path) {
  json::object* object = &json;
  for (size_t dot = path.find('.'); dot != absl::string_view::npos; dot = path.find('.')) {
    object = &ObjectIn((*object)[Key(path.substr(0, dot))]);
    path.remove_prefix(dot + 1);
  }
  return (*object)[Key(path)];
}

Message& Message::Set(absl::string_view path, Value value) {
  At(path) = std::move(value.json);
  return *this;
}

Message& Message::Add(absl::string_view path, Value value) {
  json::value& list = At(path);
  (list.is_array() ? list.get_array() : list.emplace_array()).push_back(std::move(value.json));
  return *this;
}

Message& Message::Put(absl::string_view path, absl::string_view key, Value value) {
  ObjectIn(At(path))[Key(key)] = std::move(value.json);
  return *this;
}

Message& Message::SetText(absl::string_view path, JsonView from) {
  return from.Text().empty() ? *this : Set(path, from.Text());
}

Message& Message::SetCount(absl::string_view path, JsonView from) {
  return from.Count() == 0 ? *this : Set(path, from.Count());
}

Message& Message::SetTime(absl::string_view path, JsonView from) {
  // Consul writes "no timeout" as a negative duration, and Envoy as 0.
  return from.Time() == 0s ? *this : Set(path, std::max(from.Time(), Duration()));
}

Message Any(absl::string_view type, Message message) {
  Message any("@type", absl::StrCat("type.googleapis.com/envoy.extensions.", type));
  for (auto& member : message.json) any.json[member.key()] = std::move(member.value());
  return any;
}

Message Extension(absl::string_view name, absl::string_view type, Message config) {
  Message extension("name", absl::StrCat("envoy.", name));
  extension.Set("typed_config", Any(type, std::move(config)));
  return extension;
}

Message SocketAddress(const std::string& host, int64_t port) {
  return Message("socket_address.address", host).Set("socket_address.port_value", port);
}

Message Ads() { return Message("ads", Message()).Set("resource_api_version", "V3"); }

std::string SnakeCase(const std::string& name) {
  std::string result;
  for (const char c : name) {
    if (absl::ascii_isupper(static_cast<unsigned char>(c)) && !result.empty()) result += '_';
    result += absl::ascii_tolower(static_cast<unsigned char>(c));
  }
  return result;
}

std::optional<Message> ParseMessage(absl::string_view text) {
  json::error_code error;
  json::parse_options options;
  options.max_depth = 64;
  json::value value = json::parse(Key(text), error, {}, options);
  if (error || !value.is_object()) return std::nullopt;
  return Message(std::move(value.get_object()));
}

}  // namespace konsul::envoy
