// An auth method with many tokens, or a role with many assignments, is deleted in steps
// (docs/operations/features.md#large-writes).
#include <cstddef>
#include <deque>
#include <string>
#include <utility>

#include "core/acl/commands.h"
#include "core/acl/endpoints.h"
#include "core/acl/relations.h"
#include "core/api/execute.h"
#include "core/api/long_reads.h"
#include "core/api/steps.h"
#include "core/base/status.h"

namespace konsul::acl {
namespace {

using state::Table;

// Of one table: what the owner's own deletion removes, and what one step does.
constexpr size_t kOwnedRowsMax = 2048, kStepRows = 256;

absl::StatusOr<std::deque<std::string>> KeysOf(api::Node& node, const std::string& prefix) {
  const api::FrozenTables tables(node.long_reads, node.store);
  std::deque<std::string> keys;
  tables.ScanPrefix(Table::kAclIndex, prefix, [&](absl::string_view, absl::string_view key) {
    keys.emplace_back(key);
    return true;
  });
  KONSUL_RETURN_IF_ERROR(tables.status());
  return keys;
}

absl::Status RemoveInSteps(api::Node& node, Table table, std::deque<std::string> keys) {
  while (!keys.empty()) {
    Remove step{table};
    for (; !keys.empty() && step.keys.size() < kStepRows; keys.pop_front())
      step.keys.push_back(std::move(keys.front()));
    const Instant began = node.env.clock.Now();
    const absl::Status status = api::ExecuteAsServer(node, step).status();
    // A replica refuses to delete some rows by themselves. The owner's own deletion decides.
    if (absl::IsFailedPrecondition(status)) break;
    KONSUL_RETURN_IF_ERROR(status);
    KONSUL_RETURN_IF_ERROR(api::PauseAfterStep(node, began));
  }
  return absl::OkStatus();
}

// Removes the rows of `table` that the index lists under `prefix`, if they are too many for
// `owner`.
absl::Status Shrink(api::Node& node, Remove owner, Table table, const std::string& prefix) {
  KONSUL_ASSIGN_OR_RETURN(std::deque<std::string> keys, KeysOf(node, prefix));
  if (keys.size() <= kOwnedRowsMax) return absl::OkStatus();
  // No owner is that old, so this only shows whether its deletion would be refused.
  owner.index = 1;
  KONSUL_RETURN_IF_ERROR(api::ExecuteAsServer(node, owner).status());
  return RemoveInSteps(node, table, std::move(keys));
}

}  // namespace

absl::Status ShrinkMethod(api::Node& node, const std::string& key) {
  for (const Table table : {Token::kTable, User::kTable, Assignment::kTable, BindingRule::kTable})
    KONSUL_RETURN_IF_ERROR(
        Shrink(node, {AuthMethod::kTable, {key}}, table, MethodPrefix(table, key)));
  return absl::OkStatus();
}

absl::Status ShrinkRole(api::Node& node, const std::string& id) {
  return Shrink(node, {Role::kTable, {id}}, Assignment::kTable, RoleAssignmentsPrefix(id));
}

}  // namespace konsul::acl
