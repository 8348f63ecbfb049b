#include "net/reactor/clock.h"

#include <time.h>

#include "core/base/check.h"

namespace konsul::reactor {
namespace {

int64_t Read(clockid_t id) {
  timespec t;
  KONSUL_CHECK(clock_gettime(id, &t) == 0);
  return t.tv_sec * 1'000'000'000LL + t.tv_nsec;
}

}  // namespace

// CLOCK_MONOTONIC stops during a suspend, so a leader's lease would outlast it.
Instant RealClock::Now() const { return Instant{Read(CLOCK_BOOTTIME)}; }

WallTime RealClock::WallNow() const { return WallTime{Read(CLOCK_REALTIME)}; }

}  // namespace konsul::reactor
