// Bytes on a WebSocket connection, as frames, as a subscription message and as server-sent events.
// However the bytes are split, the results are the same, and responses to them are JSON.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/base/check.h"
#include "core/record/json_reader.h"
#include "net/websocket/frame.h"
#include "net/websocket/protocol.h"

namespace {

namespace ws = konsul::websocket;

constexpr size_t kMessageBytesMax = 1000;

template <typename Reader>
auto ReadAll(Reader& reader, absl::string_view bytes, size_t step) {
  std::vector<typename decltype(reader.Next())::value_type> all;
  for (size_t at = 0; at < bytes.size(); at += step) {
    reader.Append(bytes.substr(at, step));
    while (auto next = reader.Next()) all.push_back(*std::move(next));
  }
  return all;
}

void Parse(absl::string_view text) {
  ws::Command command;
  const absl::Status status = ws::ParseCommand(text, command);
  const std::string response = status.ok() ? ws::EventMessage(command.id, "state", 1, 0, "{}")
                                           : ws::ErrorMessage(command.id, 400, status.message());
  KONSUL_CHECK(konsul::record::ParseJson(response).ok(), response);
  KONSUL_CHECK(!status.ok() || (!command.id.empty() && command.request.method == "GET"));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const absl::string_view bytes(reinterpret_cast<const char*>(data), size);
  ws::FrameReader whole(kMessageBytesMax), split(kMessageBytesMax);
  const std::vector<ws::Message> messages = ReadAll(whole, bytes, size);
  KONSUL_CHECK(messages == ReadAll(split, bytes, 1) && whole.failure() == split.failure());
  for (const ws::Message& message : messages) {
    KONSUL_CHECK(message.payload.size() <= kMessageBytesMax);
    Parse(message.payload);
  }
  Parse(bytes);
  ws::EventReader whole_events, split_events;
  KONSUL_CHECK(ReadAll(whole_events, bytes, size) == ReadAll(split_events, bytes, 1 + size / 64));
  return 0;
}
