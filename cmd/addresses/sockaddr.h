// The template functions of go-sockaddr, for addresses in configurations and for `sockaddr` in
// templates. Pure.
#ifndef KONSUL_CMD_ADDRESSES_SOCKADDR_H_
#define KONSUL_CMD_ADDRESSES_SOCKADDR_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cmd/addresses/addresses.h"

namespace konsul::agent {

// For use within an organisation (RFC 1918, 6598 and 4193).
bool IsPrivate(const std::string& address);

// Those that other machines can reach, the likeliest first.
std::vector<InterfaceAddress> Usable(std::vector<InterfaceAddress> all);

// Renders a Go template such as `{{ GetPrivateIP }}`. InvalidArgument says what is not understood.
absl::StatusOr<std::string> RenderSockaddr(const std::string& text,
                                           const std::vector<InterfaceAddress>& machine);

}  // namespace konsul::agent

#endif  // KONSUL_CMD_ADDRESSES_SOCKADDR_H_
