// Limits the damage of an exception to one request or job. Konsul reports errors as statuses, so an
// exception is always a bug, usually a library accessor that was called on unchecked input.
//
// Never contain an exception while a committed command is applied or Raft's state is changed: a
// server that continued would diverge from its peers.
#ifndef KONSUL_CORE_BASE_CONTAIN_H_
#define KONSUL_CORE_BASE_CONTAIN_H_

#include <exception>
#include <type_traits>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/base/log.h"

namespace konsul {

// Sets whether this thread survives exceptions, and returns the previous setting. RealWorld::Run
// turns it on. Elsewhere, as in the simulator, an exception in Contain is a failed check.
bool SurviveExceptions(bool survive);

// For Contain. Logs one line and returns an Internal status without the exception's text.
absl::Status ReportException(Logger& logger, absl::string_view job, const std::exception& error);

// Returns the Status or StatusOr of `body`, OK if it returns nothing, or Internal if it throws.
// `job` names it in the log and must hold no secret. Suspends if `body` does, and does not cover
// the fibers that it spawns.
template <typename Body>
auto Contain(Logger& logger, absl::string_view job, const Body& body) {
  constexpr bool kIsVoid = std::is_void_v<decltype(body())>;
  using Result = std::conditional_t<kIsVoid, absl::Status, decltype(body())>;
  try {
    if constexpr (kIsVoid) {
      body();
      return Result();
    } else {
      return body();
    }
  } catch (const std::exception& error) {
    return Result(ReportException(logger, job, error));
  }
}

}  // namespace konsul

#endif  // KONSUL_CORE_BASE_CONTAIN_H_
