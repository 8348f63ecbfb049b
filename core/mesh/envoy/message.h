// Building proto3 JSON. Everything is out of line, because brace
// initializers of boost::json are slow to compile. Nothing suspends or fails.
#ifndef KONSUL_CORE_MESH_ENVOY_MESSAGE_H_
#define KONSUL_CORE_MESH_ENVOY_MESSAGE_H_

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <optional>
#include <string>

#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/record/json_view.h"

namespace konsul::envoy {

using record::JsonView;

// A protobuf message under construction. A path such as "a.b" creates the messages on its way.
class Message {
 public:
  struct Value {  // converts implicitly
    Value(const char* text);
    Value(const std::string& text);
    Value(bool flag);
    Value(int number);
    Value(int64_t number);
    Value(Duration time);  // zero if it is negative, else from 1 ms to ten years
    Value(Message message);
    boost::json::value json;
  };

  Message();
  explicit Message(boost::json::object json);
  Message(absl::string_view path, Value value);

  Message& Set(absl::string_view path, Value value);
  Message& Add(absl::string_view path, Value value);  // to a repeated field
  // Sets an entry of a map, whose key may contain dots.
  Message& Put(absl::string_view path, absl::string_view key, Value value);
  // These set nothing if `from` is zero or empty.
  Message& SetText(absl::string_view path, JsonView from);
  Message& SetCount(absl::string_view path, JsonView from);
  Message& SetTime(absl::string_view path, JsonView from);

  boost::json::object json;

 private:
  boost::json::value& At(absl::string_view path);
};

// An Any of the type "envoy.extensions." + `type`.
Message Any(absl::string_view type, Message message = {});
// A filter, transport socket or logger: {name: "envoy." + `name`, typed_config: Any(...)}.
Message Extension(absl::string_view name, absl::string_view type, Message config = {});
// envoy.config.core.v3.Address
Message SocketAddress(const std::string& host, int64_t port);
// The ConfigSource that refers to the ADS stream.
Message Ads();
// A name in CamelCase or lowerCamelCase, as proto3 JSON's other spelling.
std::string SnakeCase(const std::string& name);
// The object in the text of an escape hatch; nothing if it is not one.
std::optional<Message> ParseMessage(absl::string_view text);

}  // namespace konsul::envoy

#endif  // KONSUL_CORE_MESH_ENVOY_MESSAGE_H_
