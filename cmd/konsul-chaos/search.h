// The simulated world of `chaos run`. Each seed runs in a process of its own, so a crash is a
// verdict. Forks, so the process must have one thread. All functions block until done or
// Interrupted().
#ifndef KONSUL_CMD_KONSUL_CHAOS_SEARCH_H_
#define KONSUL_CMD_KONSUL_CHAOS_SEARCH_H_

#include <string>

#include "absl/status/statusor.h"
#include "chaos/results/summary.h"
#include "cmd/konsul-chaos/job.h"

namespace konsul::chaos::cli {

// Runs the seeds from job.seed upwards until one fails, and writes the details (store.h) of the
// seed in the result to `directory`. The result (Tally::Total) does not depend on job.jobs.
absl::StatusOr<Summary> Search(const Job& job, const std::string& directory);

// Reduces a failing seed to a minimal experiment in `directory`, as `konsul-sim shrink` does. Its
// messages go to standard error.
absl::Status Shrink(const Job& job, uint64_t seed, const std::string& directory);

}  // namespace konsul::chaos::cli

#endif  // KONSUL_CMD_KONSUL_CHAOS_SEARCH_H_
