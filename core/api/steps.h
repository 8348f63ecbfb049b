// Divides a large write into commands, between which other writes are applied
// (docs/operations/features.md#large-writes).
#ifndef KONSUL_CORE_API_STEPS_H_
#define KONSUL_CORE_API_STEPS_H_

#include <algorithm>
#include <cstddef>
#include <memory>

#include "absl/status/statusor.h"
#include "core/api/execute.h"
#include "core/api/namespaces.h"
#include "core/api/node.h"
#include "core/base/status.h"

namespace konsul::api {

// Leaves the servers to other requests for as long as the step that `began` then has taken, so
// that their backlog cannot grow. Suspends; the errors are those of Sleep.
inline absl::Status PauseAfterStep(Node& node, Instant began) {
  constexpr Duration kShortest = 5ms, kLongest = 100ms;
  return node.env.Sleep(std::clamp(node.env.clock.Now() - began, kShortest, kLongest));
}

// Whether the namespace of `node` is gone, or has a successor. Never suspends.
inline bool IsDeleted(Node& node) {
  if (node.scope == 0) return false;
  const std::shared_ptr<Node> current = FindNamespace(node.root, node.name_space);
  return current == nullptr || current->scope != node.scope;
}

// Repeats an authorized command until it has no success or its namespace is deleted, and returns
// how often it succeeded. `steps_max` ends a race with writers that add rows. Suspends; the errors
// are those of ExecuteAsServer.
template <typename Command>
absl::StatusOr<size_t> ExecuteInSteps(Node& node, Command step, size_t steps_max) {
  for (size_t steps = 0; steps < steps_max; ++steps) {
    const Instant began = node.env.clock.Now();
    step.asked = Duration(node.env.clock.WallNow().ns);
    const state::OutcomeOr outcome = ExecuteAsServer(node, step);
    if (IsDeleted(node)) return steps;
    KONSUL_RETURN_IF_ERROR(outcome.status());
    if (!outcome->success) return steps;
    KONSUL_RETURN_IF_ERROR(PauseAfterStep(node, began));
  }
  return steps_max;
}

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_STEPS_H_
