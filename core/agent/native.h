// Checks of databases and brokers (docs/guides/health-checks.md).
#ifndef KONSUL_CORE_AGENT_NATIVE_H_
#define KONSUL_CORE_AGENT_NATIVE_H_

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/agent/definition.h"
#include "core/agent/probe.h"
#include "core/base/time.h"
#include "core/env/env.h"

namespace konsul::agent {

// Of the check's PasswordFile; empty without one. Suspends and fails as `read_file` does.
absl::StatusOr<std::string> ReadPassword(const decltype(Means::read_file)& read_file,
                                         const CheckDefinition& check);
// Its system is meaningless for a check that uses HTTP. `tls` is needed with UseTLS, and outlives
// the target.
protocols::Target TargetOf(const CheckDefinition& check, const env::Endpoint& server,
                           const std::string& password, env::Tls* tls);

// InvalidArgument if the check may not use its PasswordFile.
absl::Status PermitPasswordFile(const Means& means, const CheckDefinition& check);

// Runs a check whose kind is kNative, on the connection in `kept` if there is one, and leaves its
// connection there. Suspends. An error means that the check has failed.
absl::StatusOr<Finding> CheckNative(const env::Env& env, const Means& means,
                                    const CheckDefinition& check, KeptConnection& kept,
                                    Instant deadline);

}  // namespace konsul::agent

#endif  // KONSUL_CORE_AGENT_NATIVE_H_
