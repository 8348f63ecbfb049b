#include "net/websocket/client.h"

#include <array>
#include <cstdint>

#include "absl/strings/match.h"
#include "absl/types/span.h"
#include "core/base/status.h"

namespace konsul::websocket {

std::string ClientFrame(Opcode opcode, absl::string_view payload, bool final) {
  constexpr absl::string_view kMask = "mask";
  std::string frame;
  AppendFrame(opcode, payload, frame);
  frame.resize(frame.size() - payload.size());
  if (!final) frame[0] = static_cast<char>(opcode);
  frame[1] = static_cast<char>(frame[1] | 0x80);
  frame.append(kMask.data(), kMask.size());
  for (size_t i = 0; i < payload.size(); ++i) {
    frame.push_back(static_cast<char>(payload[i] ^ kMask[i % kMask.size()]));
  }
  return frame;
}

absl::Status Client::Fill(size_t size, Instant deadline) {
  std::array<char, 4096> bytes{};
  while (input_.size() < size) {
    KONSUL_ASSIGN_OR_RETURN(const size_t read, stream_->Read(absl::MakeSpan(bytes), deadline));
    if (read == 0) return absl::UnavailableError("the server closed the connection");
    input_.append(bytes.data(), read);
  }
  return absl::OkStatus();
}

absl::StatusOr<std::string> Client::Connect(const env::Env& env, const env::Endpoint& server,
                                            Instant deadline, absl::string_view request) {
  input_.clear();
  KONSUL_ASSIGN_OR_RETURN(stream_, env.network.Dial(server, deadline));
  KONSUL_RETURN_IF_ERROR(Write(request, deadline));
  while (!absl::StrContains(input_, "\r\n\r\n")) {
    KONSUL_RETURN_IF_ERROR(Fill(input_.size() + 1, deadline));
  }
  std::string head = input_.substr(0, input_.find("\r\n\r\n") + 4);
  input_.erase(0, head.size());
  return head;
}

absl::StatusOr<Message> Client::Receive(Instant deadline) {
  KONSUL_RETURN_IF_ERROR(Fill(2, deadline));
  size_t size = static_cast<uint8_t>(input_[1]);
  const size_t header = size == 127 ? 10 : size == 126 ? 4 : 2;
  KONSUL_RETURN_IF_ERROR(Fill(header, deadline));
  if (header > 2) size = 0;
  for (size_t i = 2; i < header; ++i) size = size << 8 | static_cast<uint8_t>(input_[i]);
  KONSUL_RETURN_IF_ERROR(Fill(header + size, deadline));
  Message message{static_cast<Opcode>(input_[0] & 0x0f), input_.substr(header, size)};
  input_.erase(0, header + size);
  return message;
}

}  // namespace konsul::websocket
