#include "core/catalog/large_node.h"

#include <map>
#include <memory>
#include <utility>

#include "core/api/execute.h"
#include "core/api/long_reads.h"
#include "core/api/namespaces.h"
#include "core/api/steps.h"
#include "core/base/status.h"
#include "core/catalog/tables.h"
#include "core/record/codec_impl.h"
#include "core/state/keys.h"
#include "core/state/meta.h"
#include "core/state/rows.h"
#include "core/state/scope.h"

namespace konsul::catalog {
namespace {

using state::Table;

size_t RowsUnder(const state::ReadTxn& tables, Table table, absl::string_view prefix) {
  size_t rows = 0;
  tables.ScanPrefix(table, prefix, [&](absl::string_view, absl::string_view) {
    ++rows;
    return true;
  });
  return rows;
}

}  // namespace

absl::StatusOr<NodeSize> SizeOfNode(api::Node& root, const std::string& node) {
  NodeSize size;
  const bool has_steps = state::LevelOf(*root.store.Read()) >= RemoveServices::kLevel;
  if (!has_steps || !state::ValidateNodeName(node).ok()) return size;
  const api::FrozenTables tables(root.long_reads, root.store);
  const std::string prefix = state::NodePrefix(node);
  const auto count = [&](uint64_t scope, const state::ReadTxn& seen) {
    const size_t services = RowsUnder(seen, Table::kServices, prefix);
    if (services > 0) size.services[scope] = services;
    size.rows += services + RowsUnder(seen, Table::kChecks, prefix);
  };
  count(0, tables);
  for (const uint64_t scope : AttachedScopes(tables, node))
    count(scope, state::ScopedTables(tables, scope));
  KONSUL_RETURN_IF_ERROR(tables.status());
  return size;
}

state::OutcomeOr Apply(state::Effects& effects, const RemoveServices& remove) {
  if (!state::ValidateNodeName(remove.node).ok()) return state::Outcome::No();
  std::vector<Service> services;  // a scan does not survive a write
  KONSUL_RETURN_IF_ERROR(state::ScanRows<Service>(effects.read(), state::NodePrefix(remove.node),
                                                  [&](Service service) {
                                                    services.push_back(std::move(service));
                                                    return services.size() < kNodeStepRows;
                                                  }));
  size_t rows = 0;
  for (const Service& service : services) {
    const std::string checks = state::ServiceChecksPrefix(service.node, service.id);
    rows += 1 + RowsUnder(effects.read(), Table::kServiceChecks, checks);
    KONSUL_RETURN_IF_ERROR(RemoveService(effects, service));
    if (rows >= kNodeStepRows) break;
  }
  return services.empty() ? state::Outcome::No() : state::Outcome::Done();
}

std::vector<uint64_t> AttachedScopes(const state::ReadTxn& root, absl::string_view node) {
  const std::string prefix = state::NodePrefix(node);
  std::vector<uint64_t> scopes;
  root.ScanPrefix(Table::kNodeScopes, prefix, [&](absl::string_view key, absl::string_view) {
    scopes.push_back(state::DecodeU64(key.substr(prefix.size())).value_or(0));
    return true;
  });
  return scopes;
}

absl::Status ShrinkNode(api::Node& root, const std::string& node) {
  KONSUL_ASSIGN_OR_RETURN(const NodeSize size, SizeOfNode(root, node));
  if (size.rows <= kNodeRowsMax) return absl::OkStatus();
  const std::map<uint64_t, size_t>& services = size.services;
  std::vector<std::string> names;
  if (root.namespaces != nullptr) names = root.namespaces->Names();
  names.emplace_back(api::kDefaultNamespace);
  for (const std::string& name : names) {
    const std::shared_ptr<api::Node> space = api::FindNamespace(root, name);
    if (space == nullptr || !services.contains(space->scope)) continue;
    KONSUL_RETURN_IF_ERROR(
        api::ExecuteInSteps(*space, RemoveServices{node}, services.at(space->scope)).status());
  }
  return absl::OkStatus();
}

}  // namespace konsul::catalog

template struct konsul::record::UnionCodec<konsul::catalog::RemoveServices>;
