#include "net/websocket/socket.h"

#include <array>
#include <cstddef>
#include <utility>

#include "absl/status/statusor.h"
#include "absl/types/span.h"
#include "core/base/status.h"
#include "net/http/connection.h"

namespace konsul::websocket {

Socket::Socket(const env::Env& env, env::Stream& stream, absl::string_view received,
               absl::string_view heartbeat, const Limits& limits, http::ReplyMemory& memory)
    : env_(env),
      stream_(stream),
      heartbeat_(heartbeat),
      limits_(limits),
      memory_(memory),
      unsent_(memory),
      reader_(limits.message_bytes_max),
      queued_(env.scheduler),
      taken_(env.scheduler),
      fibers_(env.scheduler) {
  reader_.Append(received);
  fibers_.Spawn("websocket-writer", [this] {
    if (!WriteLoop().ok()) stream_.Close();
    closing_ = written_ = true;
    taken_.NotifyAll();
  });
}

std::optional<std::string> Socket::Receive() {
  // Yielding keeps a client that floods the connection from starving the others.
  while (env_.scheduler.Yield().ok()) {
    std::optional<Message> message = reader_.Next();
    if (!message) {
      if (const auto& failure = reader_.failure()) Close(failure->code, failure->reason);
      if (reader_.failure() || !Fill()) break;
    } else if (message->opcode == Opcode::kClose) {
      CloseWith(absl::string_view(message->payload).substr(0, 2));
      break;
    } else if (message->opcode == Opcode::kPing) {
      Queue(Opcode::kPong, message->payload).IgnoreError();  // the next read fails, too
    } else if (message->opcode == Opcode::kText && !closing_) {
      return std::move(message->payload);
    }
  }
  return std::nullopt;
}

bool Socket::Fill() {
  std::array<char, 4096> bytes{};
  const absl::Span<char> space = absl::MakeSpan(bytes);
  absl::StatusOr<size_t> size = stream_.Read(space, env_.After(limits_.ping_interval));
  if (absl::IsDeadlineExceeded(size.status())) {
    if (!closing_) Append(Opcode::kPing, "");
    size = stream_.Read(space, env_.After(limits_.pong_timeout));
  }
  if (absl::IsDeadlineExceeded(size.status())) {
    Close(CloseCode::kPolicyViolation, "no response to a ping");
  }
  if (!size.ok() || *size == 0) return false;
  reader_.Append({bytes.data(), *size});
  return true;
}

absl::Status Socket::Queue(Opcode opcode, absl::string_view payload) {
  const http::ReplyMemory::Part waiting(memory_, payload.size());
  KONSUL_RETURN_IF_ERROR(
      taken_.Await([&] { return closing_ || queue_.size() < limits_.queue_bytes; }));
  if (env_.scheduler.cancelled()) return absl::CancelledError();
  if (closing_) return absl::UnavailableError("the WebSocket connection is closing");
  Append(opcode, payload);
  return absl::OkStatus();
}

void Socket::Append(Opcode opcode, absl::string_view payload) {
  const size_t before = queue_.size();
  AppendFrame(opcode, payload, queue_);
  unsent_.Add(queue_.size() - before);
  queued_.NotifyAll();
}

void Socket::CloseWith(absl::string_view payload) {
  if (std::exchange(closing_, true)) return;
  Append(Opcode::kClose, payload);
  taken_.NotifyAll();
  fibers_.Spawn("websocket-close", [this] {
    if (env_.Sleep(limits_.close_timeout).ok()) stream_.Close();
  });
}

absl::Status Socket::WriteLoop() {
  while (!closing_ || !queue_.empty()) {
    const absl::Status status =
        queued_.Await([&] { return !queue_.empty(); }, env_.After(limits_.heartbeat_interval));
    if (absl::IsCancelled(status)) return status;
    if (queue_.empty()) Append(Opcode::kText, heartbeat_);
    const std::string batch = std::exchange(queue_, {});
    taken_.NotifyAll();
    for (size_t at = 0; at < batch.size(); at += limits_.queue_bytes) {
      const absl::string_view chunk = absl::string_view(batch).substr(at, limits_.queue_bytes);
      KONSUL_RETURN_IF_ERROR(stream_.Write(chunk, env_.After(limits_.write_timeout)));
    }
    unsent_.Remove(batch.size());
    KONSUL_RETURN_IF_ERROR(env_.scheduler.Yield());
  }
  return absl::OkStatus();
}

void Socket::Finish() {
  if (closing_ && taken_.Await([&] { return written_; }).ok()) http::LingeringClose(env_, stream_);
}

}  // namespace konsul::websocket
