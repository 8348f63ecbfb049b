#include "core/tenancy/namespaces/removal.h"

#include <cstddef>
#include <memory>

#include "core/api/execute.h"
#include "core/api/federation.h"
#include "core/api/namespaces.h"
#include "core/api/steps.h"
#include "core/base/status.h"
#include "core/kv/rules.h"
#include "core/record/codec_impl.h"

namespace konsul::namespaces {
namespace {

using state::Outcome;
using state::Table;

// Past on every server's clock, so that any leader finishes the deletion.
constexpr const char* kLongAgo = "1970-01-01T00:00:00Z";

// Null for a namespace that one command can remove.
std::shared_ptr<api::Node> FindLarge(api::Node& root, absl::string_view name) {
  if (root.replication == nullptr || !root.replication->IsDrPrimary()) return nullptr;
  if (state::LevelOf(*root.store.Read()) < DeleteKeys::kLevel) return nullptr;
  const std::shared_ptr<api::Node> space = api::FindNamespace(root, name);
  if (space == nullptr || space->scope == 0) return nullptr;
  return space->store.CountRows(Table::kKv) > kv::kTreeRowsMax ? space : nullptr;
}

absl::Status DeleteAllKeys(api::Node& space) {
  const size_t steps = space.store.CountRows(Table::kKv);
  return api::ExecuteInSteps(space, DeleteKeys(), steps).status();
}

}  // namespace

state::OutcomeOr Apply(state::Effects& effects, const DeleteKeys&) {
  return kv::DeleteFirstKeys(effects, "");
}

absl::Status ShrinkNamespace(api::Node& root, absl::string_view name, absl::string_view row) {
  const std::shared_ptr<api::Node> space = FindLarge(root, name);
  if (space == nullptr) return absl::OkStatus();
  if (!row.empty()) {
    KONSUL_ASSIGN_OR_RETURN(const auto next, record::Decode<tenant::Namespace>(row));
    if (next.id == space->scope) return absl::OkStatus();
  }
  return DeleteAllKeys(*space);
}

state::OutcomeOr RemoveInSteps(api::Node& root, const Remove& remove) {
  const std::shared_ptr<api::Node> space = FindLarge(root, remove.name);
  if (space == nullptr) return api::ExecuteAsServer(root, remove);
  KONSUL_RETURN_IF_ERROR(
      root.consensus.ReadBarrier(server::Consistency::kDefault, root.ReadDeadline()).status());
  KONSUL_ASSIGN_OR_RETURN(auto row, tenant::Find(*root.store.Read(), remove.name));
  if (!row || row->id != space->scope) return api::ExecuteAsServer(root, remove);
  if (remove.index != 0 && remove.index != row->modify_index) return Outcome::No();
  row->suspended = true;
  row->meta = {{tenant::kExpiresMeta, kLongAgo}};
  KONSUL_ASSIGN_OR_RETURN(const Outcome suspension,
                          api::ExecuteAsServer(root, Store{*row, row->modify_index}));
  if (!suspension.success) return absl::FailedPreconditionError(kKeepsChanging);
  KONSUL_RETURN_IF_ERROR(DeleteAllKeys(*space));
  // Its keys are gone, so a later change of its settings cannot save it. A successor stays.
  return api::IsDeleted(*space) ? Outcome::No() : api::ExecuteAsServer(root, Remove{remove.name});
}

}  // namespace konsul::namespaces

template struct konsul::record::UnionCodec<konsul::namespaces::DeleteKeys>;
