#include "core/catalog/node_ids.h"

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/base/status.h"
#include "core/catalog/node.h"
#include "core/state/effects.h"
#include "core/state/level.h"
#include "core/state/meta.h"
#include "core/state/rows.h"

namespace konsul::catalog {

std::string NodeIdPrefix(absl::string_view id) {
  constexpr size_t kUuidSize = 36;
  return absl::StrCat(absl::AsciiStrToLower(id.substr(0, kUuidSize)), absl::string_view("\0", 1));
}

absl::Status IndexNodeId(state::Effects& effects, absl::string_view key, absl::string_view before,
                         absl::string_view after) {
  if (absl::EqualsIgnoreCase(before, after) || state::LevelOf(effects.read()) < kLevelNodeIds) {
    return absl::OkStatus();
  }
  if (!before.empty()) {
    KONSUL_RETURN_IF_ERROR(
        effects.Delete(state::Table::kNodeIds, absl::StrCat(NodeIdPrefix(before), key)));
  }
  if (after.empty()) return absl::OkStatus();
  return effects.Put(state::Table::kNodeIds, absl::StrCat(NodeIdPrefix(after), key), "");
}

absl::Status MigrateNodeIds(state::Effects& effects, absl::string_view key,
                            std::optional<absl::string_view> value) {
  if (key != state::kMetaLevel ||
      state::DecodeU64(value.value_or("")).value_or(0) < kLevelNodeIds ||
      state::LevelOf(effects.read()) >= kLevelNodeIds) {
    return absl::OkStatus();
  }
  std::vector<std::string> rows;  // a scan does not survive a write
  KONSUL_RETURN_IF_ERROR(state::ScanRows<Node>(effects.read(), "", [&](const Node& node) {
    if (!node.id.empty()) rows.push_back(NodeIdPrefix(node.id) + node.Key());
    return true;
  }));
  for (const std::string& row : rows)
    KONSUL_RETURN_IF_ERROR(effects.Put(state::Table::kNodeIds, row, ""));
  return absl::OkStatus();
}

}  // namespace konsul::catalog
