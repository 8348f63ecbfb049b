// A cluster that the runner starts in its sandbox (sandbox.h): every server, agent and program has
// a network namespace, and a tmpfs for its data. The destructor kills the processes.
#ifndef KONSUL_CHAOS_REAL_STARTED_CLUSTER_H_
#define KONSUL_CHAOS_REAL_STARTED_CLUSTER_H_

#include <memory>

#include "chaos/real/run.h"
#include "chaos/real/target.h"
#include "core/env/env.h"

namespace konsul::chaos::real {

// Prepares the machines; Target::Start starts the processes. `env` and `options` must outlive the
// result. Errors name the missing feature.
absl::StatusOr<std::unique_ptr<Target>> MakeStartedCluster(const env::Env& env,
                                                           const Experiment& experiment,
                                                           const Options& options);

// Where the data directories are mounted, below Options::directory.
inline constexpr const char* kDataDirectory = "/data";

}  // namespace konsul::chaos::real

#endif  // KONSUL_CHAOS_REAL_STARTED_CLUSTER_H_
