// Commands to the replicated log, for the handlers that change something.
#ifndef KONSUL_CORE_API_EXECUTE_H_
#define KONSUL_CORE_API_EXECUTE_H_

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/api/endpoint.h"
#include "core/api/node.h"
#include "core/base/status.h"
#include "core/state/command.h"
#include "core/state/outcome.h"

namespace konsul::api {

// Suspends until the command is applied. FailedPrecondition when the state machine refuses it.
absl::StatusOr<state::Outcome> ExecuteBytes(Node& node, std::string command);

// OK once the cluster is at this feature level. Suspends briefly if the leader is about to raise
// it. FailedPrecondition names the servers to upgrade.
absl::Status RequireLevel(Node& node, uint64_t level);

// For a command that needs no authorization, or has had it.
template <typename Command>
absl::StatusOr<state::Outcome> ExecuteAsServer(Node& node, const Command& command) {
  if constexpr (requires { Command::kLevel; }) {
    KONSUL_RETURN_IF_ERROR(RequireLevel(node, Command::kLevel));
  }
  return ExecuteBytes(node, state::EncodeCommand(command));
}

// Needs `absl::Status Authorize(const Caller&, Node&, const Command&)` in the command's namespace,
// which may suspend.
template <typename Command>
absl::StatusOr<state::Outcome> Execute(const Call& call, const Command& command) {
  if (call.caller.is_checked()) KONSUL_RETURN_IF_ERROR(Authorize(call.caller, call.node, command));
  return ExecuteAsServer(call.node, command);
}

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_EXECUTE_H_
