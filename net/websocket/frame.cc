#include "net/websocket/frame.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/utf8.h"

namespace konsul::websocket {
namespace {

constexpr uint8_t kFinal = 0x80, kReserved = 0x70, kOpcodeBits = 0x0f;
constexpr uint8_t kMasked = 0x80, kLengthBits = 0x7f;
constexpr size_t kShortMax = 125, kLength16 = 126, kLength64 = 127, kMaskBytes = 4;

uint64_t ReadBigEndian(absl::string_view bytes) {
  uint64_t value = 0;
  for (const char byte : bytes) value = value << 8 | static_cast<uint8_t>(byte);
  return value;
}

void AppendBigEndian(uint64_t value, size_t bytes, std::string& out) {
  while (bytes-- > 0) out.push_back(static_cast<char>(value >> (8 * bytes)));
}

bool IsControl(Opcode opcode) { return opcode >= Opcode::kClose; }

// The codes that a peer may send: section 7.4 and the IANA registry.
bool IsCloseCode(uint64_t code) {
  return (code >= 1000 && code <= 1003) || (code >= 1007 && code <= 1014) ||
         (code >= 3000 && code <= 4999);
}

// What is wrong with a frame's first two bytes; empty: nothing.
absl::string_view HeaderProblem(uint8_t first, uint8_t second, bool fragmented) {
  const auto opcode = static_cast<Opcode>(first & kOpcodeBits);
  if ((first & kReserved) != 0) return "reserved bits are set, but no extension was negotiated";
  if ((second & kMasked) == 0) return "client frames must be masked";
  if (opcode > (IsControl(opcode) ? Opcode::kPong : Opcode::kBinary)) return "unknown opcode";
  if (IsControl(opcode)) {
    if ((first & kFinal) == 0) return "control frames must not be fragmented";
    return (second & kLengthBits) > kShortMax ? "control frames are limited to 125 bytes" : "";
  }
  if ((opcode == Opcode::kContinuation) == fragmented) return "";
  return fragmented ? "a message began inside another" : "continuation frame without a message";
}

}  // namespace

void FrameReader::Append(absl::string_view bytes) {
  if (failure_) return;
  input_.erase(0, std::exchange(consumed_, 0));
  input_.append(bytes.data(), bytes.size());
}

std::nullopt_t FrameReader::Fail(CloseCode code, absl::string_view reason) {
  failure_ = Failure{code, std::string(reason)};
  return std::nullopt;
}

std::optional<Message> FrameReader::NextFrame(bool& final) {
  const absl::string_view rest = absl::string_view(input_).substr(consumed_);
  if (failure_ || rest.size() < 2) return std::nullopt;
  const auto first = static_cast<uint8_t>(rest[0]);
  const auto second = static_cast<uint8_t>(rest[1]);
  const absl::string_view problem = HeaderProblem(first, second, fragments_.has_value());
  if (!problem.empty()) return Fail(CloseCode::kProtocolError, problem);
  const auto opcode = static_cast<Opcode>(first & kOpcodeBits);
  if (opcode == Opcode::kBinary) {
    return Fail(CloseCode::kUnsupportedData, "send JSON in text frames, not binary frames");
  }
  uint64_t size = second & kLengthBits;
  const size_t extended = size == kLength64 ? 8 : size == kLength16 ? 2 : 0;
  const size_t header = 2 + extended + kMaskBytes;
  if (rest.size() < header) return std::nullopt;
  if (extended > 0) size = ReadBigEndian(rest.substr(2, extended));
  if (!IsControl(opcode) && size > message_bytes_max_ - (fragments_ ? fragments_->size() : 0)) {
    return Fail(CloseCode::kTooBig,
                absl::StrCat("messages are limited to ", message_bytes_max_, " bytes"));
  }
  if (rest.size() - header < size) return std::nullopt;
  Message frame{opcode, std::string(rest.substr(header, size))};
  const absl::string_view mask = rest.substr(header - kMaskBytes, kMaskBytes);
  for (size_t i = 0; i < size; ++i) {
    frame.payload[i] = static_cast<char>(frame.payload[i] ^ mask[i % kMaskBytes]);
  }
  consumed_ += header + size;
  final = (first & kFinal) != 0;
  return frame;
}

std::optional<Message> FrameReader::Next() {
  bool final = false;
  while (std::optional<Message> frame = NextFrame(final)) {
    const absl::string_view payload = frame->payload;
    if (frame->opcode == Opcode::kClose && !payload.empty()) {
      if (!IsCloseCode(ReadBigEndian(payload.substr(0, 2)))) {
        return Fail(CloseCode::kProtocolError, "invalid close code");
      }
      if (!IsUtf8(payload.substr(2))) {
        return Fail(CloseCode::kInvalidData, "the close reason is not UTF-8");
      }
    }
    if (IsControl(frame->opcode)) return frame;
    if (!fragments_) fragments_.emplace();
    fragments_->append(frame->payload);
    if (!final) continue;
    Message message{Opcode::kText, *std::move(fragments_)};
    fragments_.reset();
    if (!IsUtf8(message.payload)) return Fail(CloseCode::kInvalidData, "the text is not UTF-8");
    return message;
  }
  return std::nullopt;
}

void AppendFrame(Opcode opcode, absl::string_view payload, std::string& out) {
  out.push_back(static_cast<char>(kFinal | static_cast<uint8_t>(opcode)));
  if (payload.size() <= kShortMax) {
    AppendBigEndian(payload.size(), 1, out);
  } else {
    const bool wide = payload.size() > UINT16_MAX;
    AppendBigEndian(wide ? kLength64 : kLength16, 1, out);
    AppendBigEndian(payload.size(), wide ? 8 : 2, out);
  }
  out.append(payload.data(), payload.size());
}

std::string ClosePayload(CloseCode code, absl::string_view reason) {
  std::string payload;
  AppendBigEndian(static_cast<uint16_t>(code), 2, payload);
  return absl::StrCat(payload, reason.substr(0, kShortMax - 2));
}

}  // namespace konsul::websocket
