// A minimal WebSocket client for the simulator and for tests. It trusts the server, and its masks
// and handshake key are constant, so it is not for use on real networks.
#ifndef KONSUL_NET_WEBSOCKET_CLIENT_H_
#define KONSUL_NET_WEBSOCKET_CLIENT_H_

#include <cstddef>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/env/env.h"
#include "core/env/network.h"
#include "net/websocket/frame.h"

namespace konsul::websocket {

// A masked frame, as clients send them.
std::string ClientFrame(Opcode opcode, absl::string_view payload, bool final = true);
// The request that opens /v1/ws.
inline constexpr absl::string_view kHandshake =
    "GET /v1/ws HTTP/1.1\r\nHost: localhost\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
    "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n";

// Used by one fiber at a time. All calls suspend. Errors: those of env::Stream, and Unavailable
// when the connection has ended.
class Client {
 public:
  // Sends `request` and returns the head of the response.
  absl::StatusOr<std::string> Connect(const env::Env& env, const env::Endpoint& server,
                                      Instant deadline, absl::string_view request = kHandshake);
  absl::Status Write(absl::string_view bytes, Instant deadline) {
    return stream_->Write(bytes, deadline);
  }
  absl::Status Send(absl::string_view text, Instant deadline) {
    return Write(ClientFrame(Opcode::kText, text), deadline);
  }
  // The next frame of any kind. Pings are not answered.
  absl::StatusOr<Message> Receive(Instant deadline);

 private:
  // Reads until `input_` has this size.
  absl::Status Fill(size_t size, Instant deadline);

  std::unique_ptr<env::Stream> stream_;
  std::string input_;
};

}  // namespace konsul::websocket

#endif  // KONSUL_NET_WEBSOCKET_CLIENT_H_
