// A Fabric in the kernel: tc filters forward the packets, and each link has a netem qdisc.
//
//   source's port --------------------------------> destination's port
//     ingress filters   \                      /      prio -> prio -> netem -> pfifo
//                        `-> detour: netem ---'       (by source address)
//
// The netem on the port delays, loses, corrupts and limits the rate. A link gets a detour, a veth
// pair of its own, when it first duplicates or reorders: Linux refuses a duplicating netem on a
// device that has another one, and netem reorders by exempting packets from the latency.
//
// Unlike in the user-space switch, the kernel chooses the packets that are hit, and a duplicate is
// counted, limited and lost as a packet of its own.
#ifndef KONSUL_CHAOS_REAL_NETEM_H_
#define KONSUL_CHAOS_REAL_NETEM_H_

#include <cstddef>
#include <memory>

#include "chaos/real/fabric.h"

namespace konsul::chaos::real {

// Attach fails with ResourceExhausted beyond this.
inline constexpr size_t kNetemMachinesMax = 240;

// Tries every feature in scratch namespaces first. FailedPrecondition says what is missing; the
// calling thread is then in the same network namespace as before, which is unchanged.
absl::StatusOr<std::unique_ptr<Fabric>> MakeNetem();

}  // namespace konsul::chaos::real

#endif  // KONSUL_CHAOS_REAL_NETEM_H_
