// Enrollment tokens and the messages between an edge node and a server. An accepted one has a
// stable encoding, and decompression obeys its limit.
#include "absl/strings/escaping.h"
#include "core/base/check.h"
#include "core/edge/store/protocol.h"
#include "core/record/codec.h"

namespace konsul::edge {
namespace {

template <typename Message>
void CheckMessage(absl::string_view bytes) {
  const auto message = record::Decode<Message>(bytes);
  if (!message.ok()) return;
  KONSUL_CHECK(message->IsValid());
  const std::string encoded = record::Encode(*message);
  KONSUL_CHECK(record::Encode(record::Decode<Message>(encoded).value()) == encoded);
}

void Check(const std::string& bytes) {
  for (const std::string& text : {bytes, "konsul-edge." + absl::WebSafeBase64Escape(bytes)}) {
    if (const auto token = EnrollmentToken::Parse(text); token.ok()) {
      KONSUL_CHECK(EnrollmentToken::Parse(token->ToString()).value().ToString() ==
                   token->ToString());
    }
  }
  CheckMessage<SyncRequest>(bytes);
  CheckMessage<SyncResponse>(bytes);
  KONSUL_CHECK(Decompress(bytes, 4096).value_or("").size() <= 4096);
  const std::string packed = Compress(bytes);
  KONSUL_CHECK(Decompress(packed, bytes.size()).value() == bytes);
  KONSUL_CHECK(bytes.empty() || !Decompress(packed, bytes.size() - 1).ok());
}

}  // namespace
}  // namespace konsul::edge

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  konsul::edge::Check(std::string(reinterpret_cast<const char*>(data), size));
  return 0;
}
