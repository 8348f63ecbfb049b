// Numeric addresses and networks. Pure.
#ifndef KONSUL_CORE_ENV_CIDR_H_
#define KONSUL_CORE_ENV_CIDR_H_

#include <optional>
#include <string>

#include "absl/strings/string_view.h"

namespace konsul::env {

// 4 or 16 bytes in network order; nothing when `address` is not numeric.
std::optional<std::string> AddressBytes(const std::string& address);

// Whether `address` is in `network`, as "10.0.0.0/8"; nothing when that is no network.
std::optional<bool> IsInNetwork(const std::string& address, absl::string_view network);

}  // namespace konsul::env

#endif  // KONSUL_CORE_ENV_CIDR_H_
