#include "net/websocket/protocol.h"

#include <algorithm>
#include <array>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "core/http/uri.h"
#include "core/record/json_reader.h"
#include "core/record/json_writer.h"

namespace konsul::websocket {
namespace {

// A subscription keeps its parameters, and even an empty one takes 64 bytes in each copy.
constexpr size_t kParametersMax = 256;

struct Topic {
  absl::string_view name, path;
};
constexpr std::array<Topic, 4> kStreams = {{{"kv", "/v1/stream"},
                                            {"services", "/v1/stream/services"},
                                            {"health", "/v1/stream/health"},
                                            {"events", "/v1/stream/events"}}};

absl::Status ReadParameters(const boost::json::object& parameters, http::Request& request) {
  for (const auto& parameter : parameters) {
    const boost::json::array* list = parameter.value().if_array();
    // One string stands for a list of one.
    const boost::json::value* begin = list == nullptr ? &parameter.value() : list->begin();
    const boost::json::value* end = list == nullptr ? begin + 1 : list->end();
    for (const boost::json::value* value = begin; value != end; ++value) {
      if (!value->is_string()) {
        return absl::InvalidArgumentError(
            R"(Invalid Params: values must be lists of strings, as in {"prefix":["app/"]})");
      }
      // Bounds the copies of a long name with many values.
      if (parameter.key().size() * request.query.size() > 16 * kTargetBytesMax) {
        return absl::InvalidArgumentError("Invalid Params: too many values");
      }
      request.query.push_back({std::string(parameter.key()), std::string(value->get_string())});
    }
  }
  return absl::OkStatus();
}

absl::Status ReadTarget(absl::string_view topic, absl::string_view path, Command& command) {
  http::Request& request = command.request;
  command.query = topic == "query";
  if (command.query) {
    if (!absl::StartsWith(path, "/")) {
      return absl::InvalidArgumentError(
          R"(Topic "query" needs a Path, such as "/v1/catalog/services")");
    }
    return http::ParseTarget("GET", path, request.path, request.query);
  }
  const auto* stream = std::ranges::find(kStreams, topic, &Topic::name);
  if (stream == kStreams.end()) {
    return absl::InvalidArgumentError("Unknown Topic: use kv, services, health, events or query");
  }
  if (!path.empty()) return absl::InvalidArgumentError(R"(Path is only for Topic "query")");
  request.path = std::string(stream->path);
  return absl::OkStatus();
}

absl::Status CheckSubscription(const Command& command) {
  const http::Request& request = command.request;
  if (request.HasQuery("index") || request.HasQuery("wait")) {
    return absl::InvalidArgumentError(
        "The parameters index and wait are not allowed: resume with the Index field");
  }
  if (request.HasQuery("raw")) {
    return absl::InvalidArgumentError("The parameter raw is not allowed: results must be JSON");
  }
  if (http::BuildTarget(request.path, request.query).size() > kTargetBytesMax) {
    return absl::InvalidArgumentError(
        absl::StrCat("Path and Params are limited to ", kTargetBytesMax, " bytes, URL-encoded"));
  }
  if (request.query.size() > kParametersMax) {
    return absl::InvalidArgumentError(
        absl::StrCat("Path and Params are limited to ", kParametersMax, " parameter values"));
  }
  if (command.token.size() > kTokenBytesMax ||
      std::ranges::any_of(command.token, absl::ascii_iscntrl)) {
    return absl::InvalidArgumentError(absl::StrCat("Invalid Token: use at most ", kTokenBytesMax,
                                                   " bytes and no control characters"));
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status ParseCommand(absl::string_view text, Command& command) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value value, record::ParseJson(text));
  record::JsonReader reader(value);
  std::string id, op, topic, path;
  reader.Read("ID", id);
  KONSUL_RETURN_IF_ERROR(reader.status());
  if (id.empty() || id.size() > kIdBytesMax) {
    return absl::InvalidArgumentError(
        absl::StrCat("Invalid ID: use a string of 1 to ", kIdBytesMax, " bytes"));
  }
  command.id = std::move(id);
  reader.Known({"Op", "ID", "Topic", "Path", "Params", "Index", "Token"});
  reader.Read("Op", op);
  reader.Read("Topic", topic);
  reader.Read("Path", path);
  reader.Read("Index", command.index);
  reader.Read("Token", command.token);
  const boost::json::value* parameters = reader.Object("Params");
  KONSUL_RETURN_IF_ERROR(reader.status());
  if (op == "unsubscribe") return absl::OkStatus();
  if (op != "subscribe") {
    return absl::InvalidArgumentError("Unknown Op: use subscribe or unsubscribe");
  }
  command.subscribe = true;
  absl::StripAsciiWhitespace(&command.token);
  KONSUL_RETURN_IF_ERROR(ReadTarget(topic, path, command));
  if (parameters != nullptr) {
    KONSUL_RETURN_IF_ERROR(ReadParameters(parameters->get_object(), command.request));
  }
  return CheckSubscription(command);
}

std::string EventMessage(absl::string_view id, absl::string_view event, uint64_t index, int status,
                         absl::string_view data) {
  record::JsonWriter json(false);
  json.BeginObject();
  json.Add("ID", id);
  json.Add("Event", event);
  if (index != 0) json.Add("Index", index);
  if (status != 0) json.Add("Status", static_cast<uint64_t>(status));
  return absl::StrCat(json.Take(), R"(,"Data":)", data, "}");
}

std::string ErrorMessage(absl::string_view id, int status, absl::string_view error) {
  record::JsonWriter json(false);
  json.BeginObject();
  json.Add("ID", id);
  json.Add("Event", absl::string_view("error"));
  json.Add("Status", static_cast<uint64_t>(status));
  json.Add("Error", error);
  json.EndObject();
  return json.Take();
}

std::optional<StreamEvent> EventReader::Next() {
  for (size_t end = 0; (end = input_.find("\n\n", consumed_)) != std::string::npos;) {
    const absl::string_view block = absl::string_view(input_).substr(consumed_, end - consumed_);
    consumed_ = end + 2;
    StreamEvent event;
    for (absl::string_view line : absl::StrSplit(block, '\n')) {
      if (absl::ConsumePrefix(&line, "event: ")) {
        event.name = std::string(line);
      } else if (absl::ConsumePrefix(&line, "data: ")) {
        event.data = std::string(line);
      } else if (absl::ConsumePrefix(&line, "id: ")) {
        if (!absl::SimpleAtoi(line, &event.index)) event.index = 0;
      } else if (line == "id") {
        event.last = true;
      }
    }
    if (!event.name.empty() && !event.data.empty()) return event;
  }
  input_.erase(0, std::exchange(consumed_, 0));
  if (input_.empty()) input_.shrink_to_fit();
  return std::nullopt;
}

}  // namespace konsul::websocket
