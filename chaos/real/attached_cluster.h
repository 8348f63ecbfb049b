// A running cluster whose agents were started with -enable-chaos. The token and TLS settings come
// from the environment variables of konsulctl. Functions suspend.
//
// Before anything changes, undo.json records the agents and the prefix of all that the run creates.
#ifndef KONSUL_CHAOS_REAL_ATTACHED_CLUSTER_H_
#define KONSUL_CHAOS_REAL_ATTACHED_CLUSTER_H_

#include <functional>
#include <memory>
#include <string>

#include "chaos/real/run.h"
#include "chaos/real/target.h"
#include "core/env/env.h"

namespace konsul::chaos::real {

// Only reads. An error if an agent is unreachable, has not opted in, refuses the token or has
// active faults, or if a server is not listed. `env` and `options` must outlive the result.
absl::StatusOr<std::unique_ptr<Target>> Attach(const env::Env& env, const Experiment& experiment,
                                               const Options& options);

// See Recover (run.h). NotFound if there is no undo record.
absl::Status Undo(const env::Env& env, const std::string& directory,
                  const std::function<void(const std::string&)>& progress);

}  // namespace konsul::chaos::real

#endif  // KONSUL_CHAOS_REAL_ATTACHED_CLUSTER_H_
