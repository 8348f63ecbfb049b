// The result of a step, and expectations about it. Nothing suspends.
#ifndef KONSUL_SIM_SCRIPT_RESULT_H_
#define KONSUL_SIM_SCRIPT_RESULT_H_

#include <boost/json/value.hpp>
#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/http/message.h"

namespace konsul::script {

using Json = boost::json::value;

struct Result {
  int status = 200;  // 0: there was no response, and the body says why
  std::string body = {};
  http::Headers headers = {};
  Duration elapsed{};
};

// The text itself if it is not JSON.
Json JsonOrText(absl::string_view text);

// `kind` is an operator such as "==". FailedPrecondition describes a difference, InvalidArgument a
// mistake in the script.
absl::Status Expect(const Result& result, absl::string_view kind, absl::string_view operands);
// The value for `let`. The operands are a subject and an optional pattern. Errors as above.
absl::StatusOr<std::string> Capture(const Result& result, absl::string_view operands);

}  // namespace konsul::script

#endif  // KONSUL_SIM_SCRIPT_RESULT_H_
