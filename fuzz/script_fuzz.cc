// Scripts of experiments: parsing, expansion and expectations end without a crash.
#include <cstddef>
#include <cstdint>
#include <string>

#include "absl/strings/str_join.h"
#include "sim/script/result.h"
#include "sim/script/syntax.h"

namespace konsul::script {
namespace {

void Walk(const Steps& steps) {
  const auto join = [](const std::string& name, const Arguments& given) {
    return absl::StatusOr<std::string>(name + absl::StrJoin(given, ","));
  };
  for (const Step& step : steps) {
    ExpandList(step.rest, join).IgnoreError();
    const Result result = {200, Expand(step.rest, join).value_or("")};
    for (const Line& line : step.details) {
      Expect(result, line.word, line.rest).IgnoreError();
      Capture(result, line.rest).IgnoreError();
    }
    Walk(step.block);
  }
}

}  // namespace
}  // namespace konsul::script

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const auto steps = konsul::script::Parse({reinterpret_cast<const char*>(data), size});
  if (steps.ok()) konsul::script::Walk(*steps);
  return 0;
}
