// Addresses as configurations have them: numeric, an interface, or a template of Consul's kind,
// which picks among the addresses of the machine: `{{ GetPrivateIP }}`, `{{ GetInterfaceIP "eth0"
// }}`,
// `{{ GetAllInterfaces | include "network" "10.0.0.0/8" | attr "address" }}`.
// Source: https://pkg.go.dev/github.com/hashicorp/go-sockaddr/template
#ifndef KONSUL_CMD_ADDRESSES_ADDRESSES_H_
#define KONSUL_CMD_ADDRESSES_ADDRESSES_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "absl/types/span.h"

namespace konsul::agent {

// One address of one of the machine's interfaces.
struct InterfaceAddress {
  std::string interface;
  std::string address;  // numeric
  int prefix = 0;       // bits of its network
  bool up = true;
  bool loopback = false;
  bool has_default_route = false;  // packets to strangers leave here
};

// What the kernel says now.
std::vector<InterfaceAddress> MachineAddresses();

// Numeric addresses, at least one, in the order in which they are written; of "unix:///FILE" the
// file. InvalidArgument says
// what is not understood, or that nothing on this machine fits.
absl::StatusOr<std::vector<std::string>> FindAddresses(absl::string_view text,
                                                       absl::Span<const InterfaceAddress> machine);

// The address to tell others when a server listens on all of them: the private one, that with the
// default route if there are several. InvalidArgument lists what there is to choose from.
absl::StatusOr<std::string> AddressForOthers(bool ipv6, absl::Span<const InterfaceAddress> machine);

}  // namespace konsul::agent

#endif  // KONSUL_CMD_ADDRESSES_ADDRESSES_H_
