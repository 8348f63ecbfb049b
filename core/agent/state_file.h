// The bytes of an agent's state files (docs/internals/formats/agent-state.md), for programs that
// work on the data directory of a stopped agent. Pure; errors are DataLoss.
#ifndef KONSUL_CORE_AGENT_STATE_FILE_H_
#define KONSUL_CORE_AGENT_STATE_FILE_H_

#include <string>

#include "absl/status/statusor.h"
#include "core/agent/definition.h"
#include "core/agent/ttl_state.h"

namespace konsul::agent {

std::string FileOf(const Registration& registration);
std::string FileOf(const TtlStates& states);
absl::StatusOr<Registration> RegistrationIn(absl::string_view file);
absl::StatusOr<TtlStates> TtlStatesIn(absl::string_view file);

}  // namespace konsul::agent

#endif  // KONSUL_CORE_AGENT_STATE_FILE_H_
