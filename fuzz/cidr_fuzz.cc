// CIDRs of network segments: one that parses prints as plain text that means the same network.
#include <cstddef>
#include <cstdint>
#include <string>

#include "core/base/check.h"
#include "core/tenancy/segment/policy.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using konsul::segment::Network;
  const auto network = Network::Parse(std::string(data, data + size));
  if (!network.ok()) return 0;
  const std::string text = network->ToString();
  KONSUL_CHECK(text.find_first_not_of("0123456789abcdef.:/") == std::string::npos);
  const auto again = Network::Parse(text);
  KONSUL_CHECK(again.ok() && *again == *network);
  return 0;
}
