// Failover times and request latencies, computed from a client history, and the `slo` invariant.
// The same code measures simulated and real runs. Pure.
#ifndef KONSUL_SIM_CHECKERS_MEASUREMENTS_H_
#define KONSUL_SIM_CHECKERS_MEASUREMENTS_H_

#include <vector>

#include "chaos/execution.h"
#include "core/base/time.h"
#include "sim/checkers/findings.h"
#include "sim/checkers/history.h"

namespace konsul::checkers {

// Samples in ascending order.
struct Measurements {
  // One per injection time: the longest interval without an acknowledged write that overlaps the
  // time from this injection to the next one, or to the end of the fault phase.
  std::vector<Duration> leader_gaps;
  // Of the successful requests that began in the fault phase.
  std::vector<Duration> read_latencies;
  std::vector<Duration> write_latencies;
};

// Nearest rank; zero without samples.
Duration Percentile(const std::vector<Duration>& ascending, int percent);

// The fault phase is [begin, end); `injections` are ascending times within it, and `now` is the
// end of the history.
Measurements Measure(const std::vector<Operation>& operations,
                     const std::vector<Duration>& injections, Duration begin, Duration end,
                     Duration now);

// Reports each exceeded objective as "slo". Returns the first objective without samples, or null.
const chaos::Slo* CheckSlos(const std::vector<chaos::Slo>& slos, const Measurements& measured,
                            bool real, Findings& findings);

}  // namespace konsul::checkers

#endif  // KONSUL_SIM_CHECKERS_MEASUREMENTS_H_
