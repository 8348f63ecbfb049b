// Restarts a background task after an exception.
#ifndef KONSUL_CORE_ENV_RESTARTING_H_
#define KONSUL_CORE_ENV_RESTARTING_H_

#include "absl/functional/function_ref.h"
#include "absl/strings/string_view.h"
#include "core/base/contain.h"
#include "core/base/time.h"
#include "core/env/env.h"

namespace konsul::env {

// Suspends until `task` returns or the fiber is cancelled. For tasks that read what requests have
// stored, where one bad record would otherwise end each new leader in turn.
inline void RunRestarting(const Env& env, absl::string_view name, absl::FunctionRef<void()> task) {
  constexpr Duration kPause = 5s;
  while (!Contain(env.logger, name, task).ok()) {
    if (!env.Sleep(kPause).ok()) return;
  }
}

}  // namespace konsul::env

#endif  // KONSUL_CORE_ENV_RESTARTING_H_
