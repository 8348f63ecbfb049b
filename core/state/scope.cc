#include "core/state/scope.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "core/state/level.h"
#include "core/state/meta.h"
#include "core/state/table_info.h"
#include "core/state/tombstones.h"

namespace konsul::state {
namespace {

constexpr size_t kIdBytes = kScopeBytes - 1;
// A restore computes kMeta from the other tables, and has to write in order.
constexpr unsigned char kMetaByte = 255;

size_t PlaceOf(Table table) {
  return static_cast<size_t>(absl::c_find(Usage::kCounted, table) - Usage::kCounted.begin());
}

class ScopedWrites final : public WriteTxn {
 public:
  ScopedWrites(Effects& root, uint64_t scope)
      : root_(root), scope_(scope), tables_(root.read(), scope) {}

  std::optional<absl::string_view> Get(Table table, absl::string_view key) const override {
    return tables_.Get(table, key);
  }
  void Scan(Table table, absl::string_view from,
            const std::function<bool(absl::string_view, absl::string_view)>& visit) const override {
    tables_.Scan(table, from, visit);
  }
  absl::Status Put(Table table, absl::string_view key, absl::string_view value) override {
    if (key.size() > kScopedKeyMax) {
      dropped_ = absl::StrCat("Key or name too long for a namespace: it needs ", key.size(),
                              " bytes, and the limit is ", kScopedKeyMax);
      return absl::OkStatus();
    }
    if (!Replaces(table, key)) return absl::OkStatus();
    if (Counts(table)) usage_->Count(table, key, value, 1);
    return root_.Put(Table::kScoped, ScopedKey{scope_, table, key}.Stored(), value);
  }
  absl::Status Delete(Table table, absl::string_view key) override {
    if (key.size() > kScopedKeyMax || !Replaces(table, key)) return absl::OkStatus();
    return root_.Delete(Table::kScoped, ScopedKey{scope_, table, key}.Stored());
  }
  // The rows are only read, to subtract them from the usage.
  absl::Status DeletePrefix(Table table, absl::string_view prefix) override {
    if (!InfoOf(table).scoped || !Counts(table)) return WriteTxn::DeletePrefix(table, prefix);
    if (!usage_) usage_ = Usage::Of(tables_);
    ScanPrefix(table, prefix, [&](absl::string_view key, absl::string_view value) {
      usage_->Count(table, key, value, -1);
      return true;
    });
    return root_.DeletePrefix(Table::kScoped, ScopedKey{scope_, table, prefix}.Stored());
  }
  absl::Status Commit() override {
    if (!usage_ || *usage_ == Usage::Of(tables_)) return absl::OkStatus();
    return Put(Table::kMeta, Usage::kMetaKey, usage_->Encode());
  }

  const std::string& dropped() const { return dropped_; }

 private:
  bool Counts(Table table) const {
    return Usage::Counts(table, InfoOf(table).in_quota ? LevelOf(root_.read()) : 0);
  }
  // Subtracts the present row. False if the namespace may not write it.
  bool Replaces(Table table, absl::string_view key) {
    if (!IsScoped(table, key)) {
      dropped_ = absl::StrCat(InfoOf(table).type, " rows belong to the default namespace");
      return false;
    }
    if (!Counts(table)) return true;
    if (!usage_) usage_ = Usage::Of(tables_);
    if (const auto before = Get(table, key)) usage_->Count(table, key, *before, -1);
    return true;
  }

  Effects& root_;
  const uint64_t scope_;
  const ScopedTables tables_;
  std::optional<Usage> usage_;  // once a counted table is written
  std::string dropped_;
};

}  // namespace

std::optional<ScopedKey> ScopedKey::Parse(absl::string_view stored) {
  if (stored.size() <= kScopeBytes) return std::nullopt;
  const auto byte = static_cast<unsigned char>(stored[kIdBytes]);
  const bool meta = byte == kMetaByte;
  if (!meta && (byte >= kTableCount || !InfoOf(static_cast<Table>(byte)).scoped)) {
    return std::nullopt;
  }
  return ScopedKey{DecodeU64(stored.substr(0, kIdBytes)).value_or(0),
                   meta ? Table::kMeta : static_cast<Table>(byte), stored.substr(kScopeBytes)};
}

std::string ScopedKey::Stored() const {
  std::string stored;
  stored.reserve(kScopeBytes + key.size());
  stored += EncodeU64(scope);
  stored += static_cast<char>(table == Table::kMeta ? kMetaByte : static_cast<uint8_t>(table));
  stored.append(key.data(), key.size());
  return stored;
}

bool IsScoped(Table table, absl::string_view key) {
  if (table != Table::kMeta) return InfoOf(table).scoped;
  if (key == Usage::kMetaKey || key == kMetaHistoryCount || absl::StartsWith(key, "kv.") ||
      absl::StartsWith(key, "events.")) {
    return true;
  }
  return !key.empty() && absl::c_any_of(kTables, [&](const TableInfo& info) {
    return info.scoped && (key == info.changed || key == info.removed);
  });
}

Usage Usage::Of(const ReadTxn& tables) {
  Usage usage;
  absl::string_view stored = tables.Get(Table::kMeta, kMetaKey).value_or("");
  const auto next = [&] {
    const absl::string_view number = stored.substr(0, sizeof(uint64_t));
    stored.remove_prefix(number.size());
    return DecodeU64(number).value_or(0);
  };
  usage.bytes = next();
  for (uint64_t& each : usage.rows) each = next();
  return usage;
}

std::string Usage::Encode() const {
  std::string stored = EncodeU64(bytes);
  for (const uint64_t each : rows) stored += EncodeU64(each);
  return stored;
}

uint64_t Usage::Rows(Table table) const {
  return PlaceOf(table) < rows.size() ? rows[PlaceOf(table)] : 0;
}

bool Usage::Counts(Table table, uint64_t level) {
  return PlaceOf(table) < kCounted.size() || (InfoOf(table).in_quota && level >= kLevelShares);
}

void Usage::Count(Table table, absl::string_view key, absl::string_view value, int sign) {
  const auto factor = static_cast<uint64_t>(sign);
  if (PlaceOf(table) < rows.size()) rows[PlaceOf(table)] += factor;
  if (table == Table::kKv || table == Table::kKvVersions || table == Table::kServices ||
      table == Table::kQueries || InfoOf(table).in_quota) {
    bytes += factor * (key.size() + value.size());
  }
}

std::optional<absl::string_view> ScopedTables::Get(Table table, absl::string_view key) const {
  if (!IsScoped(table, key)) return base_.Get(table, key);
  if (key.size() > kScopedKeyMax) return std::nullopt;
  return base_.Get(Table::kScoped, ScopedKey{scope_, table, key}.Stored());
}

void ScopedTables::Scan(
    Table table, absl::string_view from,
    const std::function<bool(absl::string_view, absl::string_view)>& visit) const {
  if (table != Table::kMeta && !InfoOf(table).scoped) return base_.Scan(table, from, visit);
  // No key is longer, so the scan continues behind this much of `from`.
  const std::string start = ScopedKey{scope_, table, from.substr(0, kScopedKeyMax)}.Stored();
  const absl::string_view prefix = absl::string_view(start).substr(0, kScopeBytes);
  base_.Scan(Table::kScoped, start, [&](absl::string_view key, absl::string_view value) {
    if (!absl::StartsWith(key, prefix)) return false;
    key.remove_prefix(kScopeBytes);
    return (from.size() > kScopedKeyMax && key < from) || visit(key, value);
  });
}

std::unique_ptr<ReadTxn> ScopedStore::Read() {
  return std::make_unique<ScopedTables>(base_.Read(), scope_);
}

std::unique_ptr<ReadTxn> ScopedStore::Freeze() {
  return std::make_unique<ScopedTables>(base_.Freeze(), scope_);
}

uint64_t ScopedStore::CountRows(Table table) {
  return InfoOf(table).scoped ? Usage::Of(*Read()).Rows(table) : base_.CountRows(table);
}

std::unique_ptr<WriteTxn> ScopedStore::Write() {
  KONSUL_CHECK(false, "a namespace is written by the state machine only");
  return nullptr;
}

absl::StatusOr<std::unique_ptr<Replacement>> ScopedStore::Replace() {
  return absl::FailedPreconditionError("a namespace is written by the state machine only");
}

absl::Status CountQuotaTables(Effects& root) {
  for (uint64_t next = 1; next != 0;) {
    std::optional<uint64_t> scope;
    root.read().Scan(Table::kScoped, EncodeU64(next), [&](absl::string_view stored, auto) {
      scope = DecodeU64(stored.substr(0, kIdBytes));
      return false;
    });
    if (!scope) break;
    const ScopedTables tables(root.read(), *scope);
    Usage usage = Usage::Of(tables);
    for (const TableInfo& info : kTables) {
      if (!info.in_quota) continue;
      tables.Scan(info.table, "", [&](absl::string_view key, absl::string_view value) {
        usage.Count(info.table, key, value, 1);
        return true;
      });
    }
    const std::string key = ScopedKey{*scope, Table::kMeta, Usage::kMetaKey}.Stored();
    if (usage != Usage::Of(tables))
      KONSUL_RETURN_IF_ERROR(root.Put(Table::kScoped, key, usage.Encode()));
    next = *scope + 1;
  }
  return absl::OkStatus();
}

absl::StatusOr<std::string> RunInScope(Effects& root, uint64_t scope,
                                       absl::FunctionRef<absl::Status(Effects&)> run) {
  ScopedWrites view(root, scope);
  KONSUL_ASSIGN_OR_RETURN(Tombstones* const tombstones, root.tombstones().Of(scope, view));
  RollingHash unused;  // `root` digests the stored rows
  Mentions mentions;
  Effects effects = root.In(view, *tombstones, unused, mentions);
  if (LevelOf(root.read()) >= kLevelZones) effects.ShareAskedWith(root);
  KONSUL_RETURN_IF_ERROR(run(effects));
  KONSUL_RETURN_IF_ERROR(view.Commit());
  for (const auto& [table, key] : mentions) {
    root.Mention(Table::kScoped, ScopedKey{scope, table, key}.Stored());
  }
  return view.dropped();
}

}  // namespace konsul::state
