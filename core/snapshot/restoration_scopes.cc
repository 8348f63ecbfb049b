// Restores each namespace other than the default as a state of its own (core/state/scope.h).
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/snapshot/incoming.h"
#include "core/snapshot/restoration.h"
#include "core/state/keys.h"
#include "core/state/level.h"
#include "core/state/meta.h"
#include "core/state/rows.h"
#include "core/state/scope.h"
#include "core/tenancy/tenant/namespace.h"

namespace konsul::snapshot {

using state::ScopedKey;
using state::Table;

// The snapshot's rows of one namespace, without its kMeta. Skips those of lower IDs: a DR standby
// can have keys whose namespace is yet to arrive.
class Restoration::ScopeRows final : public state::RowSource {
 public:
  ScopeRows(Incoming& all, uint64_t scope) : all_(all), scope_(scope) {}

  absl::StatusOr<bool> Next(state::Row& row) override {
    while (true) {
      if (std::exchange(taken_, false)) KONSUL_RETURN_IF_ERROR(all_.Advance());
      if (!all_.Has(Table::kScoped)) return false;
      const std::optional<ScopedKey> key = ScopedKey::Parse(all_.key());
      if (!key) return InvalidRow(Table::kScoped, all_.key(), "of no table of a namespace");
      if (key->scope > scope_) return false;
      taken_ = true;
      row = {key->table, key->key, all_.value()};
      if (key->scope == scope_ && key->table != Table::kMeta) return true;
    }
  }

 private:
  Incoming& all_;
  const uint64_t scope_;
  bool taken_ = false;
};

absl::Status Restoration::MergeScope(uint64_t scope, const std::string& name, Incoming& incoming,
                                     Emit emit, Yield yield) {
  const state::ScopedTables present(present_, scope);
  Restoration inner(present, Index(index_), seen_, max_tombstones_);
  inner.outer_ = this;
  if (on_change_) {
    inner.OnEachChange([&](Change change, Table table, absl::string_view key) {
      on_change_(change, table, absl::StrCat("[", name, "] ", key));
    });
  }
  // A namespace that the snapshot does not have is merged only to count what is removed.
  const bool stays = scopes_.contains(scope);
  state::Usage usage;
  const uint64_t level = state::LevelOf(present_);
  const auto store = [&](Table table, absl::string_view key, absl::string_view value) {
    if (!stays) return absl::OkStatus();
    if (key.size() > state::kScopedKeyMax) return InvalidRow(table, key, "too long");
    if (state::Usage::Counts(table, level)) usage.Count(table, key, value, 1);
    if (table == Table::kNodeScopes) {
      derived_[{table, absl::StrCat(state::NodePrefix(key), state::EncodeU64(scope))}] = "";
    }
    return emit(Table::kScoped, ScopedKey{scope, table, key}.Stored(), value);
  };
  ScopeRows rows(incoming, stays ? scope : 0);
  KONSUL_RETURN_IF_ERROR(inner.Run(rows, store, yield));
  std::map<std::string, std::string> meta = inner.MetaRows();
  meta[std::string(state::Usage::kMetaKey)] = usage.Encode();
  for (const auto& [key, value] : meta) {
    if (state::IsScoped(Table::kMeta, key)) KONSUL_RETURN_IF_ERROR(store(Table::kMeta, key, value));
  }
  summary_.locks_lost += inner.summary_.locks_lost;
  for (size_t i = 0; i < summary_.tables.size(); ++i)
    summary_.tables[i] += inner.summary_.tables[i];
  return absl::OkStatus();
}

absl::Status Restoration::MergeScopes(Incoming& incoming, Emit emit, Yield yield) {
  std::map<uint64_t, std::string> all = scopes_;
  KONSUL_RETURN_IF_ERROR(state::ScanRows<tenant::Namespace>(present_, "", [&](const auto& each) {
    if (each.id != 0) all.emplace(each.id, each.name);
    return true;
  }));
  for (const auto& [scope, name] : all) {
    KONSUL_RETURN_IF_ERROR(MergeScope(scope, name, incoming, emit, yield));
    KONSUL_RETURN_IF_ERROR(yield());
  }
  while (incoming.Has(Table::kScoped)) KONSUL_RETURN_IF_ERROR(incoming.Advance());
  return absl::OkStatus();
}

}  // namespace konsul::snapshot
