#include "core/state/tombstones.h"

#include <algorithm>

#include "core/base/status.h"
#include "core/state/level.h"
#include "core/state/meta.h"

namespace konsul::state {

absl::Status Tombstones::Load(const ReadTxn& txn) {
  by_age_.clear();
  scoped_.clear();
  bool damaged = false;
  txn.Scan(Table::kTombstones, "", [&](absl::string_view key, absl::string_view value) {
    const auto index = DecodeU64(value);
    damaged = !index.has_value();
    if (index) by_age_.emplace(*index, std::string(key));
    return !damaged;
  });
  return damaged ? absl::DataLossError("table tombstones: damaged record") : absl::OkStatus();
}

absl::StatusOr<Tombstones*> Tombstones::Of(uint64_t scope, const ReadTxn& view) {
  if (const auto known = scoped_.find(scope); known != scoped_.end()) return known->second.get();
  auto loaded = std::make_unique<Tombstones>(limit_, recorded_);
  loaded->root_ = this;
  KONSUL_RETURN_IF_ERROR(loaded->Load(view));
  return (scoped_[scope] = std::move(loaded)).get();
}

absl::Status Tombstones::Add(Effects& effects, absl::string_view key) {
  KONSUL_RETURN_IF_ERROR(effects.Put(Table::kTombstones, key, EncodeU64(effects.index().value)));
  Changed();
  by_age_.emplace(effects.index().value, std::string(key));
  return by_age_.size() > limit_ ? DropOldest(effects) : absl::OkStatus();
}

void Tombstones::Many::Add(std::string key) {
  last_.push_back(std::move(key));
  if (last_.size() <= tombstones_.limit_) return;
  last_.pop_front();
  dropped_ = true;
}

absl::Status Tombstones::Many::Finish(Effects& effects) {
  for (const std::string& key : last_) KONSUL_RETURN_IF_ERROR(tombstones_.Add(effects, key));
  return dropped_ ? AddRange(effects) : absl::OkStatus();
}

absl::StatusOr<bool> Tombstones::IsRange(const ReadTxn& txn, absl::string_view prefix,
                                         size_t deleted_before) const {
  const uint64_t level_needed =
      root_ == nullptr && deleted_before == 0 ? kLevelRangeDelete : kLevelShares;
  if (recorded_ == nullptr || LevelOf(txn) < level_needed) return false;
  constexpr size_t kTreesMax = 128;  // of a transaction
  const size_t most = std::max(limit_ / kTreesMax, limit_ - std::min(limit_, deleted_before));
  size_t keys = 0;
  txn.ScanPrefix(Table::kKv, prefix,
                 [&](absl::string_view, absl::string_view) { return ++keys <= most; });
  if (keys <= most) return false;
  KONSUL_ASSIGN_OR_RETURN(const bool recorded, recorded_(txn, prefix));
  return !recorded;
}

absl::Status Tombstones::AddRange(Effects& effects) {
  return effects.Put(Table::kMeta, kMetaKvDropped, EncodeU64(effects.index().value));
}

absl::Status Tombstones::Remove(Effects& effects, absl::string_view key) {
  const auto value = effects.read().Get(Table::kTombstones, key);
  if (!value) return absl::OkStatus();
  const auto index = DecodeU64(*value);
  if (!index) return absl::DataLossError("table tombstones: damaged record");
  Changed();
  by_age_.erase({*index, std::string(key)});
  return effects.Delete(Table::kTombstones, key);
}

absl::Status Tombstones::DropOldest(Effects& effects) {
  const auto [index, key] = std::move(by_age_.extract(by_age_.begin()).value());
  KONSUL_RETURN_IF_ERROR(effects.Delete(Table::kTombstones, key));
  // Older tombstones outlive a range deletion, and must not lower its index.
  KONSUL_ASSIGN_OR_RETURN(const uint64_t dropped, ReadMetaU64(effects.read(), kMetaKvDropped));
  if (index < dropped && LevelOf(effects.read()) >= kLevelRangeDelete) return absl::OkStatus();
  return effects.Put(Table::kMeta, kMetaKvDropped, EncodeU64(index));
}

}  // namespace konsul::state
