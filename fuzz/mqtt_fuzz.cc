// A stream of MQTT packets, in both versions. An accepted packet needs all its bytes, obeys the
// size limit, and is the same after encoding and decoding.
#include "core/base/check.h"
#include "net/mqtt/packet.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace konsul::mqtt;
  for (const uint8_t version : {kV311, kV5}) {
    absl::string_view input(reinterpret_cast<const char*>(data), size);
    for (absl::string_view before = input;; before = input) {
      Packet packet, again, unused;
      if (Decode(input, version, size, packet) != kSuccess) break;
      absl::string_view cut = before.substr(0, before.size() - input.size() - 1);
      KONSUL_CHECK(!Decode(cut, version, size, unused).has_value());
      KONSUL_CHECK(Decode(before, version, cut.size(), unused) == kTooLarge);

      std::string bytes;
      Encode(packet, packet.type == Type::kConnect ? packet.version : version, bytes);
      absl::string_view rest = bytes;
      KONSUL_CHECK(Decode(rest, version, bytes.size(), again) == kSuccess && rest.empty());
      packet.has_auth_method = false;  // never sent
      KONSUL_CHECK(again == packet);
    }
  }
  return 0;
}
