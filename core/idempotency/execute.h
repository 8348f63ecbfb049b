// As core/api/execute.h, for the handlers that honour the header Idempotency-Key. Executing
// suspends. InvalidArgument: the key is malformed, or was used for another request.
// ResourceExhausted: there is no room for its receipt.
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
inline constexpr absl::string_view kReplayedHeader = "Idempotent-Replayed";

// The write of one request. `call` outlives it.
class Write {
 public:
  explicit Write(const api::Call& call) : call_(call) {}

  // For a command that has been authorized. A retry gets the first outcome, and in `id` the text
  // that the first request had there.
  template <typename Command>
  absl::StatusOr<state::Outcome> ExecuteAuthorized(const Command& command,
                                                   std::string* id = nullptr) {
    if (!call_.request.headers.Has(kHeader)) return api::ExecuteAsServer(call_.node, command);
    return ExecuteKeyed(state::EncodeCommand(command), id);
  }

  template <typename Command>
  absl::StatusOr<state::Outcome> Execute(const Command& command, std::string* id = nullptr) {
    if (call_.caller.is_checked()) {
      KONSUL_RETURN_IF_ERROR(Authorize(call_.caller, call_.node, command));
    }
    return ExecuteAuthorized(command, id);
  }

  // Adds kReplayedHeader if the outcome was that of an earlier request. Does not suspend.
  http::Response Mark(http::Response response) const;

 private:
  absl::StatusOr<state::Outcome> ExecuteKeyed(absl::string_view command, std::string* id);

  const api::Call& call_;
  bool replayed_ = false;
};

}  // namespace konsul::idempotency

#endif  // KONSUL_CORE_IDEMPOTENCY_EXECUTE_H_
