// A Fabric that needs neither netem nor root: each machine is connected by a veth pair to a thread
// that forwards its packets through a PacketQueue.
#ifndef KONSUL_CHAOS_REAL_SWITCH_H_
#define KONSUL_CHAOS_REAL_SWITCH_H_

#include <memory>

#include "chaos/real/fabric.h"

namespace konsul::chaos::real {

// As MakeFabric.
absl::StatusOr<std::unique_ptr<Fabric>> MakeSwitch(env::Random random);

}  // namespace konsul::chaos::real

#endif  // KONSUL_CHAOS_REAL_SWITCH_H_
