// The network interface that both kinds of Fabric give to a machine.
//
// For the thread that drives the run, whose current network namespace changes. Blocks.
#ifndef KONSUL_CHAOS_REAL_PORT_H_
#define KONSUL_CHAOS_REAL_PORT_H_

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "chaos/real/sandbox.h"

namespace konsul::chaos::real {

// Creates a machine whose eth0 has this address and is the veth peer of the new device `port` in
// `home`. Machines use no ARP and no offloading and share one MAC address, so a frame from any port
// can be sent unchanged to any other.
absl::StatusOr<std::unique_ptr<NetworkNamespace>> ConnectMachine(const NetworkNamespace& home,
                                                                 const std::string& port,
                                                                 const std::string& ip);

}  // namespace konsul::chaos::real

#endif  // KONSUL_CHAOS_REAL_PORT_H_
