// WebSocket framing for a server (RFC 6455, section 5), without extensions and without I/O. The
// same messages and the same error result however the input is split. Nothing suspends.
#ifndef KONSUL_NET_WEBSOCKET_FRAME_H_
#define KONSUL_NET_WEBSOCKET_FRAME_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "absl/strings/string_view.h"

namespace konsul::websocket {

enum class Opcode : uint8_t {
  kContinuation = 0,
  kText = 1,
  kBinary = 2,
  kClose = 8,
  kPing = 9,
  kPong = 10,
};

// Section 7.4.1.
enum class CloseCode : uint16_t {
  kNormal = 1000,
  kGoingAway = 1001,
  kProtocolError = 1002,
  kUnsupportedData = 1003,
  kInvalidData = 1007,
  kPolicyViolation = 1008,
  kTooBig = 1009,
  kInternalError = 1011,
};

// A complete text message, or a control frame.
struct Message {
  Opcode opcode = Opcode::kText;
  std::string payload;
  friend bool operator==(const Message&, const Message&) = default;
};

struct Failure {
  CloseCode code = CloseCode::kProtocolError;
  std::string reason;  // fits into a close frame
  friend bool operator==(const Failure&, const Failure&) = default;
};

// Reads a client's frames. Binary messages are refused.
class FrameReader {
 public:
  explicit FrameReader(size_t message_bytes_max) : message_bytes_max_(message_bytes_max) {}

  // Call Next until it returns nothing before appending more; that bounds the memory.
  void Append(absl::string_view bytes);
  // Nothing: more input is needed, or failure() is set, which is permanent.
  std::optional<Message> Next();
  const std::optional<Failure>& failure() const { return failure_; }

 private:
  // Consumes one frame. Nothing: as in Next.
  std::optional<Message> NextFrame(bool& final);
  std::nullopt_t Fail(CloseCode code, absl::string_view reason);

  const size_t message_bytes_max_;
  std::string input_;
  size_t consumed_ = 0;                   // of input_
  std::optional<std::string> fragments_;  // of an unfinished message
  std::optional<Failure> failure_;
};

// Appends an unmasked, unfragmented frame.
void AppendFrame(Opcode opcode, absl::string_view payload, std::string& out);
std::string ClosePayload(CloseCode code, absl::string_view reason);

}  // namespace konsul::websocket

#endif  // KONSUL_NET_WEBSOCKET_FRAME_H_
