#include "core/base/contain.h"

#include <utility>

#include "core/base/check.h"

namespace konsul {
namespace {

thread_local bool survives_exceptions = false;

}  // namespace

bool SurviveExceptions(bool survive) { return std::exchange(survives_exceptions, survive); }

absl::Status ReportException(Logger& logger, absl::string_view job, const std::exception& error) {
  if (!survives_exceptions) {
    KONSUL_CHECK(false, "unexpected exception in ", job, ": ", error.what());
  }
  logger.Error("agent", "unexpected exception; please report this bug",
               {{"in", job}, {"error", error.what()}});
  return absl::InternalError("Internal error: the log has the details");
}

}  // namespace konsul
