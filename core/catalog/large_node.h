// A node with many services is deregistered in steps, so that it does not delay other writes
// (docs/operations/features.md#large-writes). Applying suspends as state::Effects does.
#ifndef KONSUL_CORE_CATALOG_LARGE_NODE_H_
#define KONSUL_CORE_CATALOG_LARGE_NODE_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/node.h"
#include "core/record/field.h"
#include "core/state/command_policy.h"
#include "core/state/effects.h"
#include "core/state/level.h"
#include "core/state/outcome.h"

namespace konsul::catalog {

// Services and checks together: of a node that one command removes, and of one step.
inline constexpr size_t kNodeRowsMax = 2048, kNodeStepRows = 256;
// The same of all nodes that a transaction deletes. It gets more, because it cannot be divided.
inline constexpr size_t kTxnNodeRowsMax = 32'768;

// Removes the first services of a node in one namespace. No success once the node has none there.
struct RemoveServices {
  std::string node;
  Duration asked = {};  // state::Effects::asked

  static constexpr uint8_t kCommand = 71;
  static constexpr uint64_t kLevel = state::kLevelShares;
  static constexpr auto kWrites = state::Writes::kUnfenced;  // as Deregister
  static constexpr auto kInNamespace = state::InNamespace::kCleanup;
  static constexpr bool kAddsNothing = true;
  static constexpr auto Fields() {
    return record::List(record::Hidden(&RemoveServices::node, 0),
                        record::Hidden(&RemoveServices::asked, 1));
  }
  friend bool operator==(const RemoveServices&, const RemoveServices&) = default;
};
state::OutcomeOr Apply(state::Effects& effects, const RemoveServices& remove);

// The IDs of the namespaces that use a node, without the default one. `root` is outside of them.
std::vector<uint64_t> AttachedScopes(const state::ReadTxn& root, absl::string_view node);

struct NodeSize {
  size_t rows = 0;                      // services and checks, in all namespaces
  std::map<uint64_t, size_t> services;  // by the ID of each namespace that has any
};
// Empty while the servers cannot remove a node in steps. Suspends, and fails, as FrozenTables does.
absl::StatusOr<NodeSize> SizeOfNode(api::Node& root, const std::string& node);

// Removes the services of a large node in all namespaces, and does nothing for a small one. The
// caller has authorized the node's removal. Suspends; the errors are those of api::ExecuteBytes.
absl::Status ShrinkNode(api::Node& root, const std::string& node);

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_LARGE_NODE_H_
