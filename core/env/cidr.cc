#include "core/env/cidr.h"

#include <arpa/inet.h>

#include <array>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"

namespace konsul::env {

std::optional<std::string> AddressBytes(const std::string& address) {
  std::array<char, 16> bytes{};
  if (inet_pton(AF_INET, address.c_str(), bytes.data()) == 1) return std::string(bytes.data(), 4);
  if (inet_pton(AF_INET6, address.c_str(), bytes.data()) == 1) return std::string(bytes.data(), 16);
  return std::nullopt;
}

std::optional<bool> IsInNetwork(const std::string& address, absl::string_view network) {
  const std::pair<std::string, std::string> parts =
      absl::StrSplit(network, absl::MaxSplits('/', 1));
  const std::optional<std::string> base = AddressBytes(parts.first), own = AddressBytes(address);
  size_t bits = 0;
  if (!base || !absl::SimpleAtoi(parts.second, &bits) || bits > 8 * base->size())
    return std::nullopt;
  if (!own || own->size() != base->size()) return false;
  for (size_t bit = 0; bit < bits; ++bit) {
    if ((((*own)[bit / 8] ^ (*base)[bit / 8]) & (0x80 >> (bit % 8))) != 0) return false;
  }
  return true;
}

}  // namespace konsul::env
