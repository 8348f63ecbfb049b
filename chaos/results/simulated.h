// One simulated run as a RunResult.
#ifndef KONSUL_CHAOS_RESULTS_SIMULATED_H_
#define KONSUL_CHAOS_RESULTS_SIMULATED_H_

#include <cstdint>
#include <string>

#include "chaos/experiment.h"
#include "chaos/results/run_result.h"

namespace konsul::chaos {

// `scratch` is an empty directory. With a nonempty `repeat`, the command that repeats the run, the
// result has a page. Effects are not required: the caller adds them up over all seeds, since a seed
// may leave a fault out.
RunResult RunSimulated(const Experiment& experiment, uint64_t seed, const std::string& scratch,
                       const std::string& repeat);

}  // namespace konsul::chaos

#endif  // KONSUL_CHAOS_RESULTS_SIMULATED_H_
