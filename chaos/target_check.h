// Whether the topology has whom a fault names.
#ifndef KONSUL_CHAOS_TARGET_CHECK_H_
#define KONSUL_CHAOS_TARGET_CHECK_H_

#include "chaos/experiment.h"
#include "chaos/map_io.h"

namespace konsul::chaos {

// Each selector that nobody can ever match is a problem of `map`.
void CheckTargets(MapIo& map, const Fault& fault, const Experiment& experiment);

}  // namespace konsul::chaos

#endif  // KONSUL_CHAOS_TARGET_CHECK_H_
