// Exponential backoff with jitter, for all retry loops. Nothing here suspends or fails.
#ifndef KONSUL_CORE_ENV_BACKOFF_H_
#define KONSUL_CORE_ENV_BACKOFF_H_

#include <algorithm>
#include <cstdint>

#include "core/base/time.h"
#include "core/env/random.h"

namespace konsul::env {

// Between half of `delay` and all of it, so that nodes that failed together retry at different
// times. `random` should be a stream that the caller has forked.
inline Duration Jitter(Duration delay, Random& random) {
  return delay - Duration(random.Below(static_cast<uint64_t>(delay.count()) / 2 + 1));
}

// A value: the delays `first`, twice that, and so on up to `cap`.
class Backoff {
 public:
  constexpr Backoff(Duration first, Duration cap) : first_(std::min(first, cap)), cap_(cap) {}

  // Both return the delay before the next attempt, and double the one after it.
  Duration Next(Random& random) { return Jitter(Next(), random); }
  Duration Next() {
    const Duration delay = delay_;
    delay_ = delay > cap_ / 2 ? cap_ : 2 * delay;
    ++retries_;
    return delay;
  }
  void Reset() { *this = Backoff(first_, cap_); }

  Duration delay() const { return delay_; }      // the next one, without jitter
  uint64_t retries() const { return retries_; }  // since the last reset

 private:
  Duration first_, cap_;
  Duration delay_ = first_;
  uint64_t retries_ = 0;
};

}  // namespace konsul::env

#endif  // KONSUL_CORE_ENV_BACKOFF_H_
