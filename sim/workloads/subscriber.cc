#include "sim/workloads/subscriber.h"

#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <utility>

#include "absl/strings/match.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"
#include "net/websocket/frame.h"

namespace konsul::workloads {

using websocket::Opcode;

absl::Status Subscriber::Open(const env::Endpoint& server, absl::string_view topic,
                              boost::json::object parameters, uint64_t index) {
  KONSUL_ASSIGN_OR_RETURN(const std::string head,
                          client_.Connect(env_, server, env_.After(timeout_)));
  if (!absl::StartsWith(head, "HTTP/1.1 101")) return absl::UnavailableError(head);
  const boost::json::object message = {{"Op", "subscribe"},
                                       {"ID", "a"},
                                       {"Topic", std::string(topic)},
                                       {"Params", std::move(parameters)},
                                       {"Index", index}};
  return client_.Send(boost::json::serialize(message), env_.After(timeout_));
}

absl::StatusOr<Subscriber::Message> Subscriber::Next() {
  while (true) {
    KONSUL_ASSIGN_OR_RETURN(const websocket::Message frame, client_.Receive(env_.After(timeout_)));
    if (frame.opcode == Opcode::kClose) return absl::UnavailableError("closed");
    if (frame.opcode == Opcode::kPing) {
      KONSUL_RETURN_IF_ERROR(client_.Write(websocket::ClientFrame(Opcode::kPong, frame.payload),
                                           env_.After(timeout_)));
      continue;
    }
    const absl::StatusOr<boost::json::value> value = record::ParseJson(frame.payload);
    KONSUL_CHECK(value.ok(), "a WebSocket message is not JSON: ", frame.payload);
    record::JsonReader reader(*value);
    Message message;
    reader.Read("Event", message.event);
    reader.Read("Index", message.index);
    reader.Read("Status", message.status);
    reader.Read("Error", message.text);
    if (const auto* data = reader.Object("Data")) message.text = boost::json::serialize(*data);
    KONSUL_CHECK(reader.status().ok(), reader.status().message(), ": ", frame.payload);
    if (message.event != "heartbeat") return message;
  }
}

}  // namespace konsul::workloads
