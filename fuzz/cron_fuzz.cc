// Cron schedules: one that parses fires again and again, each time later.
#include <cstddef>
#include <cstdint>

#include "chaos/cron.h"
#include "core/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using konsul::Duration;
  const auto cron = konsul::chaos::Cron::Parse({reinterpret_cast<const char*>(data), size});
  if (!cron.ok()) return 0;
  Duration time = konsul::chaos::kCronOrigin;
  for (int i = 0; i < 4; ++i) {
    const Duration next = cron->Next(time);
    KONSUL_CHECK(time < next && next != Duration::max());
    time = next;
  }
  return 0;
}
