// The server's end of an open WebSocket connection: text messages in both directions, pings,
// heartbeats and the closing handshake.
#ifndef KONSUL_NET_WEBSOCKET_SOCKET_H_
#define KONSUL_NET_WEBSOCKET_SOCKET_H_

#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/env/env.h"
#include "core/env/network.h"
#include "core/fiber/mutex.h"
#include "core/fiber/scheduler.h"
#include "core/http/reply_memory.h"
#include "net/websocket/frame.h"
#include "net/websocket/limits.h"

namespace konsul::websocket {

// Owned by the connection's fiber; all references outlive it. Only its own fiber writes to the
// stream, so cancelling a sender never leaves half a frame.
class Socket {
 public:
  // `received` was read from `stream` already. `heartbeat` is sent when nothing else is. Unsent
  // bytes are counted in `memory`.
  Socket(const env::Env& env, env::Stream& stream, absl::string_view received,
         absl::string_view heartbeat, const Limits& limits, http::ReplyMemory& memory);

  // Suspends until a text message arrives. Nothing: the connection is over; call Finish. One fiber
  // only.
  std::optional<std::string> Receive();
  // Queues a text message; suspends while the queue is full. From any fiber. Unavailable once the
  // connection is closing, or Cancelled.
  absl::Status Send(absl::string_view text) { return Queue(Opcode::kText, text); }
  // Starts the closing handshake, which has Limits::close_timeout. Never suspends.
  void Close(CloseCode code, absl::string_view reason) { CloseWith(ClosePayload(code, reason)); }
  // Suspends until the close frame, if there is one, has had the chance to reach the client.
  void Finish();

 private:
  absl::Status Queue(Opcode opcode, absl::string_view payload);
  void Append(Opcode opcode, absl::string_view payload);
  void CloseWith(absl::string_view payload);
  // Reads more input. False: there is none.
  bool Fill();
  absl::Status WriteLoop();

  const env::Env& env_;
  env::Stream& stream_;
  const absl::string_view heartbeat_;
  const Limits& limits_;
  http::ReplyMemory& memory_;
  http::ReplyMemory::Part unsent_;
  FrameReader reader_;
  std::string queue_;
  bool closing_ = false;  // nothing more is queued
  bool written_ = false;  // the writer has ended
  fiber::Condition queued_, taken_;
  fiber::Group fibers_;  // last: they use everything above
};

}  // namespace konsul::websocket

#endif  // KONSUL_NET_WEBSOCKET_SOCKET_H_
