// Runs the command of a Docker check in its container, through the Docker Engine API.
#ifndef KONSUL_CORE_AGENT_DOCKER_H_
#define KONSUL_CORE_AGENT_DOCKER_H_

#include "absl/status/statusor.h"
#include "core/agent/probe.h"

namespace konsul::agent {

// `means.docker_host` names the daemon. Suspends. Errors are those of Fetch, or Unavailable with
// the daemon's message, as for a container that is missing or stopped.
absl::StatusOr<env::ProgramEnd> RunInContainer(const Means& means, env::Network& network,
                                               const CheckDefinition& check, Instant deadline);

}  // namespace konsul::agent

#endif  // KONSUL_CORE_AGENT_DOCKER_H_
