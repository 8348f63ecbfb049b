#include "core/tenancy/namespaces/nodes.h"

#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/catalog/large_node.h"
#include "core/catalog/node.h"
#include "core/catalog/reader.h"
#include "core/catalog/tables.h"
#include "core/kv/history/recorder.h"
#include "core/session/rules.h"
#include "core/state/keys.h"
#include "core/state/meta.h"
#include "core/state/rows.h"
#include "core/state/scope.h"

namespace konsul::namespaces {
namespace {

using catalog::Check;
using state::Effects;
using state::Table;
using Step = absl::FunctionRef<absl::Status(Effects&)>;

std::string AttachmentKey(absl::string_view node, uint64_t scope) {
  return absl::StrCat(state::NodePrefix(node), state::EncodeU64(scope));
}

// No write is dropped: the keys of checks and sessions are shorter than state::kScopedKeyMax.
absl::Status RunIn(Effects& root, uint64_t scope, Step step) {
  const auto run = [&](Effects& effects) {
    KONSUL_RETURN_IF_ERROR(step(effects));
    return history::FinishCommand(effects);
  };
  return state::RunInScope(root, scope, run).status();
}

// `check` is missing if the node has none with this key. A service's check is never replaced.
absl::Status CopyCheck(Effects& effects, absl::string_view key, const std::optional<Check>& check) {
  KONSUL_ASSIGN_OR_RETURN(const auto copy, state::FindRow<Check>(effects.read(), key));
  if (copy && !copy->service_id.empty()) return absl::OkStatus();
  if (check) return catalog::StoreCheck(effects, *check, copy);
  return copy ? catalog::RemoveCheck(effects, *copy) : absl::OkStatus();
}

template <typename Row>
absl::StatusOr<std::vector<Row>> RowsOf(const state::ReadTxn& tables, absl::string_view node) {
  std::vector<Row> rows;  // a scan does not survive a write
  KONSUL_RETURN_IF_ERROR(state::ScanRows<Row>(tables, state::NodePrefix(node), [&](Row row) {
    rows.push_back(std::move(row));
    return true;
  }));
  return rows;
}

absl::Status RemoveFromNode(Effects& effects, absl::string_view node) {
  KONSUL_ASSIGN_OR_RETURN(const auto services, RowsOf<catalog::Service>(effects.read(), node));
  for (const auto& each : services) KONSUL_RETURN_IF_ERROR(catalog::RemoveService(effects, each));
  KONSUL_ASSIGN_OR_RETURN(const auto checks, RowsOf<Check>(effects.read(), node));
  for (const auto& each : checks) KONSUL_RETURN_IF_ERROR(catalog::RemoveCheck(effects, each));
  KONSUL_RETURN_IF_ERROR(session::EndAllOfNode(effects, node));
  return effects.Delete(Table::kNodeScopes, node);
}

}  // namespace

absl::Status AttachNode(Effects& root, uint64_t scope, absl::string_view node) {
  if (!state::ValidateNodeName(node).ok()) return absl::OkStatus();
  const std::string key = state::NodeKey(node), attachment = AttachmentKey(node, scope);
  if (root.read().Get(Table::kNodeScopes, attachment) || !root.read().Get(Table::kNodes, key)) {
    return absl::OkStatus();
  }
  KONSUL_RETURN_IF_ERROR(root.Put(Table::kNodeScopes, attachment, ""));
  KONSUL_ASSIGN_OR_RETURN(const auto checks, RowsOf<Check>(root.read(), node));
  return RunIn(root, scope, [&](Effects& effects) {
    for (const Check& check : checks) {
      if (check.service_id.empty()) KONSUL_RETURN_IF_ERROR(CopyCheck(effects, check.Key(), check));
    }
    return effects.Put(Table::kNodeScopes, key, "");
  });
}

absl::Status DetachNodes(Effects& root, uint64_t scope) {
  std::vector<std::string> keys;
  state::ScopedTables(root.read(), scope)
      .Scan(Table::kNodeScopes, "", [&](absl::string_view node, absl::string_view) {
        keys.push_back(AttachmentKey(node, scope));
        return true;
      });
  for (const std::string& key : keys) KONSUL_RETURN_IF_ERROR(root.Delete(Table::kNodeScopes, key));
  return absl::OkStatus();
}

absl::Status ForwardNode(Effects& root, absl::string_view key,
                         std::optional<absl::string_view> value) {
  for (const uint64_t scope : catalog::AttachedScopes(root.read(), key)) {
    KONSUL_RETURN_IF_ERROR(RunIn(root, scope, [&](Effects& effects) {
      return value ? catalog::TouchServicesOf(effects, key) : RemoveFromNode(effects, key);
    }));
    if (!value) KONSUL_RETURN_IF_ERROR(root.Delete(Table::kNodeScopes, AttachmentKey(key, scope)));
  }
  return absl::OkStatus();
}

absl::Status ForwardCheck(Effects& root, absl::string_view key,
                          std::optional<absl::string_view> value) {
  const std::vector<uint64_t> scopes =
      catalog::AttachedScopes(root.read(), key.substr(0, key.find('\0')));
  std::optional<Check> check;
  if (value && !scopes.empty()) {
    KONSUL_ASSIGN_OR_RETURN(check, record::Decode<Check>(*value));
    if (!check->service_id.empty()) check.reset();
  }
  for (const uint64_t scope : scopes) {
    KONSUL_RETURN_IF_ERROR(
        RunIn(root, scope, [&](Effects& effects) { return CopyCheck(effects, key, check); }));
  }
  return absl::OkStatus();
}

}  // namespace konsul::namespaces
