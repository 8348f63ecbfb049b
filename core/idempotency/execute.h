// As core/api/execute.h, for the handlers that honour the header Idempotency-Key. Both suspend.
// InvalidArgument: the key is malformed, or was used for another request. ResourceExhausted: there
// is no room for its receipt.
#ifndef KONSUL_CORE_IDEMPOTENCY_EXECUTE_H_
#define KONSUL_CORE_IDEMPOTENCY_EXECUTE_H_

#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/api/execute.h"
#include "core/base/status.h"
#include "core/state/command.h"
#include "core/state/outcome.h"

namespace konsul::idempotency {

inline constexpr absl::string_view kHeader = "Idempotency-Key";

absl::StatusOr<state::Outcome> ExecuteKeyed(const api::Call& call, absl::string_view command,
                                            std::string* id);

// For a command that has been authorized. A retry gets the first outcome, and in `id` the text
// that the first request had there.
template <typename Command>
absl::StatusOr<state::Outcome> ExecuteAuthorized(const api::Call& call, const Command& command,
                                                 std::string* id = nullptr) {
  if (!call.request.headers.Has(kHeader)) return api::ExecuteAsServer(call.node, command);
  return ExecuteKeyed(call, state::EncodeCommand(command), id);
}

template <typename Command>
absl::StatusOr<state::Outcome> Execute(const api::Call& call, const Command& command,
                                       std::string* id = nullptr) {
  if (call.caller.is_checked()) KONSUL_RETURN_IF_ERROR(Authorize(call.caller, call.node, command));
  return ExecuteAuthorized(call, command, id);
}

}  // namespace konsul::idempotency

#endif  // KONSUL_CORE_IDEMPOTENCY_EXECUTE_H_
