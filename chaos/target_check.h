// Checks a fault against the topology and the mode of its experiment.
#ifndef KONSUL_CHAOS_TARGET_CHECK_H_
#define KONSUL_CHAOS_TARGET_CHECK_H_

#include "chaos/experiment.h"
#include "chaos/map_io.h"

namespace konsul::chaos {

// Each selector that no unprotected node can ever match is a problem of `map`. So is a fault that
// the simulator lacks, unless the mode is real.
void CheckFault(MapIo& map, const Fault& fault, const Experiment& experiment);

}  // namespace konsul::chaos

#endif  // KONSUL_CHAOS_TARGET_CHECK_H_
