// The index of nodes by ID. It is a table because commands search it: every replica must find the
// same node, also in an uncommitted transaction. Rows: docs/internals/formats/kv.md.
// Everything may suspend, as any access to the tables. Errors are the store's, or DataLoss.
#ifndef KONSUL_CORE_CATALOG_NODE_IDS_H_
#define KONSUL_CORE_CATALOG_NODE_IDS_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/state/effects.h"
#include "core/state/level.h"
#include "core/state/table.h"

namespace konsul::catalog {

// Below this level the index has no rows, and FindNodeById (reader.h) scans all nodes.
inline constexpr uint64_t kLevelNodeIds = state::kLevelRangeDelete;

// A node's row in kNodeIds has this key followed by its key in kNodes, and no value. Long IDs are
// truncated, so a match must be verified against the node.
std::string NodeIdPrefix(absl::string_view id);

// The ID of the node with this key changes. An empty ID stands for none, or for a missing node.
absl::Status IndexNodeId(state::Effects& effects, absl::string_view key, absl::string_view before,
                         absl::string_view after);

// Indexes the existing nodes in the command that raises the cluster to kLevelNodeIds.
absl::Status MigrateNodeIds(state::Effects& effects, absl::string_view key,
                            std::optional<absl::string_view> value);
inline constexpr state::Trigger kNodeIdMigration = {
    .table = state::Table::kMeta, .run = &MigrateNodeIds, .before = true};

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_NODE_IDS_H_
