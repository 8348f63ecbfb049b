// The JSON messages of /v1/ws (docs/reference/api/websocket.md), and the server-sent events from
// which most of them are made. Nothing suspends.
#ifndef KONSUL_NET_WEBSOCKET_PROTOCOL_H_
#define KONSUL_NET_WEBSOCKET_PROTOCOL_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/http/message.h"

namespace konsul::websocket {

inline constexpr size_t kIdBytesMax = 128;
// Of a subscription's path and parameters, and of its token: both must fit into a forwarded
// request.
inline constexpr size_t kTargetBytesMax = 16 << 10;
inline constexpr size_t kTokenBytesMax = 4 << 10;
inline constexpr absl::string_view kHeartbeat = R"({"Event":"heartbeat"})";

struct Command {
  std::string id;
  bool subscribe = false;  // false: unsubscribe, which has only the ID
  bool query = false;      // false: `request` opens a stream
  http::Request request;   // path and query, without `index`
  uint64_t index = 0;      // 0: none
  std::string token;
};

// InvalidArgument, fit for the client; `command.id` is set even then, if it is valid.
absl::Status ParseCommand(absl::string_view text, Command& command);

// `data` is JSON text. An `index` or `status` of 0 is omitted.
std::string EventMessage(absl::string_view id, absl::string_view event, uint64_t index, int status,
                         absl::string_view data);
std::string ErrorMessage(absl::string_view id, int status, absl::string_view error);

struct StreamEvent {
  std::string name, data;
  uint64_t index = 0;  // 0: not a resume point
  bool last = false;
  friend bool operator==(const StreamEvent&, const StreamEvent&) = default;
};

// The inverse of api::AppendEvent. Skips comments and unknown fields.
class EventReader {
 public:
  void Append(absl::string_view bytes) { input_.append(bytes.data(), bytes.size()); }
  // Nothing: more input is needed.
  std::optional<StreamEvent> Next();
  size_t buffered() const { return input_.size(); }

 private:
  std::string input_;
  size_t consumed_ = 0;
};

}  // namespace konsul::websocket

#endif  // KONSUL_NET_WEBSOCKET_PROTOCOL_H_
