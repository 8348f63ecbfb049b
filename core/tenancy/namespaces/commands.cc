#include "core/tenancy/namespaces/commands.h"

#include <cstddef>

#include "absl/strings/str_cat.h"
#include "core/api/caller.h"
#include "core/base/status.h"
#include "core/record/codec_impl.h"
#include "core/state/meta.h"
#include "core/state/rows.h"
#include "core/state/scope.h"
#include "core/state/table_info.h"
#include "core/state/tombstones.h"
#include "core/tenancy/namespaces/nodes.h"

namespace konsul::namespaces {

using state::Outcome;
using tenant::Namespace;

namespace {

// Clients may still hold the indexes of an earlier namespace with this name.
absl::Status StartIndexes(state::Effects& effects, uint64_t level) {
  const std::string index = state::EncodeU64(effects.index().value);
  for (const state::TableInfo& info : state::kTables) {
    // A server that lacks the table would compute another state.
    if (level < info.level) continue;
    if (info.table == state::Table::kProxyReports && level < state::kLevelZones) continue;
    for (const absl::string_view key : {info.changed, info.removed}) {
      if (info.scoped && !key.empty())
        KONSUL_RETURN_IF_ERROR(effects.Put(state::Table::kMeta, key, index));
    }
  }
  return state::Tombstones::AddRange(effects);
}

}  // namespace

state::WrittenRows Store::ListWrites() const { return {{Namespace::kTable, row.name}}; }

state::OutcomeOr Apply(state::Effects& effects, const Store& store) {
  if (const absl::Status valid = store.row.Validate(); !valid.ok()) {
    return Outcome::Refused(std::string(valid.message()));
  }
  KONSUL_ASSIGN_OR_RETURN(const auto before, tenant::Find(effects.read(), store.row.name));
  if (before ? before->modify_index != store.index || before->id != store.row.id
             : store.index != 0) {
    return Outcome::No();
  }
  if (!before) {
    size_t others = 0;
    bool taken = false;
    KONSUL_RETURN_IF_ERROR(state::ScanRows<Namespace>(effects.read(), "", [&](const auto& each) {
      others += each.id != 0 ? 1 : 0;
      taken |= each.id == store.row.id;
      return true;
    }));
    if (taken) return Outcome::Refused("The namespace's ID is in use; try again");
    if (others >= tenant::kNamespacesMax) {
      return Outcome::Refused(
          absl::StrCat("There are ", others, " namespaces, which is the limit; delete one first"));
    }
  }
  KONSUL_RETURN_IF_ERROR(state::StoreRow(effects, store.row, before));
  return Outcome::Done();
}

state::WrittenRows Remove::ListWrites() const { return {{Namespace::kTable, name}}; }

state::OutcomeOr Apply(state::Effects& effects, const Remove& remove) {
  if (remove.name == api::kDefaultNamespace) {
    return Outcome::Refused("The default namespace cannot be deleted");
  }
  KONSUL_ASSIGN_OR_RETURN(const auto before, tenant::Find(effects.read(), remove.name));
  if (!before || (remove.index != 0 && remove.index != before->modify_index)) return Outcome::No();
  KONSUL_RETURN_IF_ERROR(effects.Delete(Namespace::kTable, remove.name));
  return Outcome::Done();
}

absl::Status DeleteContents(state::Effects& effects, absl::string_view name,
                            std::optional<absl::string_view> value) {
  KONSUL_ASSIGN_OR_RETURN(const auto before, tenant::Find(effects.read(), name));
  Namespace after;
  if (value) {
    KONSUL_ASSIGN_OR_RETURN(after, record::Decode<Namespace>(*value));
  }
  if (before && before->id == after.id) return absl::OkStatus();
  if (before && before->id != 0) {
    KONSUL_RETURN_IF_ERROR(DetachNodes(effects, before->id));
    effects.tombstones().Forget(before->id);
    KONSUL_RETURN_IF_ERROR(
        effects.DeletePrefix(state::Table::kScoped, state::EncodeU64(before->id)));
  }
  if (after.id == 0) return absl::OkStatus();
  const uint64_t level = state::LevelOf(effects.read());
  const auto start = [&](state::Effects& scoped) { return StartIndexes(scoped, level); };
  return state::RunInScope(effects, after.id, start).status();
}

}  // namespace konsul::namespaces

template struct konsul::record::UnionCodec<konsul::namespaces::Store>;
template struct konsul::record::UnionCodec<konsul::namespaces::Remove>;
