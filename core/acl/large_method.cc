// An auth method with many tokens is deleted in steps (docs/operations/features.md#large-writes).
#include <cstddef>
#include <deque>
#include <string>
#include <utility>

#include "core/acl/commands.h"
#include "core/acl/endpoints.h"
#include "core/api/execute.h"
#include "core/api/long_reads.h"
#include "core/api/steps.h"
#include "core/base/status.h"

namespace konsul::acl {
namespace {

using state::Table;

// Of one table: what the method's own deletion removes, and what one step does.
constexpr size_t kMethodRowsMax = 2048, kStepRows = 256;

absl::StatusOr<std::deque<std::string>> KeysOf(api::Node& node, Table table,
                                               const std::string& method) {
  const api::FrozenTables tables(node.long_reads, node.store);
  std::deque<std::string> keys;
  tables.ScanPrefix(Table::kAclIndex, MethodPrefix(table, method),
                    [&](absl::string_view, absl::string_view key) {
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
    // A replica refuses to delete some rows by themselves. The method's own deletion decides.
    if (absl::IsFailedPrecondition(status)) break;
    KONSUL_RETURN_IF_ERROR(status);
    KONSUL_RETURN_IF_ERROR(api::PauseAfterStep(node, began));
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status ShrinkMethod(api::Node& node, const std::string& key) {
  // No method is that old, so this only shows whether the deletion would be refused.
  const Remove rehearsal{.table = AuthMethod::kTable, .keys = {key}, .index = 1};
  for (const Table table : {Token::kTable, User::kTable, Assignment::kTable, BindingRule::kTable}) {
    KONSUL_ASSIGN_OR_RETURN(std::deque<std::string> keys, KeysOf(node, table, key));
    if (keys.size() <= kMethodRowsMax) continue;
    KONSUL_RETURN_IF_ERROR(api::ExecuteAsServer(node, rehearsal).status());
    KONSUL_RETURN_IF_ERROR(RemoveInSteps(node, table, std::move(keys)));
  }
  return absl::OkStatus();
}

}  // namespace konsul::acl
