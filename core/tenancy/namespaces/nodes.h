// Nodes and their own checks belong to the default namespace, but the health of instances and the
// life of sessions depend on them everywhere. So a namespace that uses a node is attached to it,
// and gets a copy of its checks within each command that changes them.
//
// `root` is the command's Effects outside any namespace; all functions suspend as it does.
#ifndef KONSUL_CORE_TENANCY_NAMESPACES_NODES_H_
#define KONSUL_CORE_TENANCY_NAMESPACES_NODES_H_

#include <cstdint>
#include <optional>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/state/effects.h"

namespace konsul::namespaces {

// Does nothing for a missing node. The namespace stays attached until one of the two is deleted.
absl::Status AttachNode(state::Effects& root, uint64_t scope, absl::string_view node);
// Before the rows of a namespace are deleted.
absl::Status DetachNodes(state::Effects& root, uint64_t scope);

// The triggers that run before a row of kNodes changes, and after one of kChecks has.
absl::Status ForwardNode(state::Effects& root, absl::string_view key,
                         std::optional<absl::string_view> value);
absl::Status ForwardCheck(state::Effects& root, absl::string_view key,
                          std::optional<absl::string_view> value);

}  // namespace konsul::namespaces

#endif  // KONSUL_CORE_TENANCY_NAMESPACES_NODES_H_
