// The state of the runner's own machine. Blocks briefly.
#ifndef KONSUL_CHAOS_REAL_MACHINE_CHECK_H_
#define KONSUL_CHAOS_REAL_MACHINE_CHECK_H_

#include <string>

#include "chaos/execution.h"

namespace konsul::chaos::real {

// Describes the first `abortWhen` host condition that holds; empty if none does. The disk is the
// one with `directory`.
std::string HostCondition(const Execution& execution, const std::string& directory);

}  // namespace konsul::chaos::real

#endif  // KONSUL_CHAOS_REAL_MACHINE_CHECK_H_
