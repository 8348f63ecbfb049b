// The body of PUT /v1/agent/chaos/faults/ID. An accepted fault is within the limits that the
// decorators' arithmetic relies on; any other is the client's error.
#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "core/base/check.h"
#include "net/faults/spec.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace konsul;
  using namespace konsul::faults;
  const absl::StatusOr<Spec> spec = ParseSpec({reinterpret_cast<const char*>(data), size});
  if (!spec.ok()) {
    KONSUL_CHECK(absl::IsInvalidArgument(spec.status()) || size > kBodyBytesMax);
    return 0;
  }
  KONSUL_CHECK(spec->lease >= kLeaseMin);
  for (const Duration time : {spec->lease, spec->delay, spec->jitter, spec->duration}) {
    KONSUL_CHECK(time >= 0s && time <= kDurationMax);
  }
  for (const int64_t ppm : {spec->ppm, spec->loss_ppm, spec->drift_ppm + kDriftPpmMax}) {
    KONSUL_CHECK(ppm >= 0 && ppm <= kMillion);
  }
  KONSUL_CHECK(spec->offset >= -kOffsetMax && spec->offset <= kOffsetMax);
  KONSUL_CHECK(spec->methods != 0 && spec->methods <= kAnyMethod && spec->rate >= 0);
  KONSUL_CHECK(spec->peers.empty() != (spec->kind == Kind::kNetwork));
  KONSUL_CHECK(std::ranges::is_sorted(spec->peers) && spec->peers.size() <= kPeersMax);
  return 0;
}
