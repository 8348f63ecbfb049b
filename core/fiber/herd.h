// One change can wake thousands of continuations. If all were runnable at once, each step of a
// heartbeat would wait behind them. Private to core/fiber.
#ifndef KONSUL_CORE_FIBER_HERD_H_
#define KONSUL_CORE_FIBER_HERD_H_

#include <cstddef>

namespace konsul::fiber {

// With more runnable fibers than this, a woken continuation waits for a later turn. Each turn
// admits this many of those.
inline constexpr size_t kHerdPerTurn = 64;

}  // namespace konsul::fiber

#endif  // KONSUL_CORE_FIBER_HERD_H_
