// `-secure` and `-join-token` (docs/guides/secure-cluster.md). All of a cluster's secrets derive
// from its CA key, which the server join token carries, so servers need no leader to set up.
// Both functions block. Errors are InvalidArgument or the file system's, and contain no secret.
#ifndef KONSUL_CMD_AGENT_SECURE_H_
#define KONSUL_CMD_AGENT_SECURE_H_

#include <string>

#include "absl/status/status.h"
#include "cmd/agent/config.h"

namespace konsul::agent {

// Takes the role, datacenter and server addresses from the join token that is given or was stored
// in the data directory, and turns on TLS and ACLs. Writes nothing.
absl::Status ReadSecure(Config& config);

// After the configuration is complete: creates or updates the files in SecureDir, and fills in the
// secrets. Does nothing without Config::secure.
absl::Status PrepareSecure(Config& config, WallTime now);

std::string SecureDir(const Config& config);

}  // namespace konsul::agent

#endif  // KONSUL_CMD_AGENT_SECURE_H_
