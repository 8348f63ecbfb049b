#include "core/state/effects.h"

#include "core/base/status.h"
#include "core/state/meta.h"
#include "core/state/scope.h"
#include "core/state/scopes.h"
#include "core/state/table_info.h"

namespace konsul::state {
namespace {

// In the digest: docs/internals/formats/kv.md.
constexpr uint64_t kPut = 1;
constexpr uint64_t kDelete = 2;
constexpr uint64_t kDeletePrefix = 3;

// Such as its usage, which each datacenter computes for itself.
bool IsNamespaceMeta(Table table, absl::string_view key) {
  const std::optional<ScopedKey> scoped =
      table == Table::kScoped ? ScopedKey::Parse(key) : std::nullopt;
  return scoped && scoped->table == Table::kMeta;
}

}  // namespace

void Effects::Mention(Table table, absl::string_view key) {
  if (listeners_.changes != nullptr) listeners_.changes->Note(table, key, "");
  if (listeners_.scopes != nullptr) listeners_.scopes->Mention(table, key);
  if (listeners_.mentions != nullptr) listeners_.mentions->emplace(table, key);
}

absl::Status Effects::Replay(Table table, absl::string_view key,
                             std::optional<absl::string_view> value) {
  wrote_replicated_ |= InfoOf(table).replicated() && !IsNamespaceMeta(table, key);
  digest_.Add((value ? kPut : kDelete) << 8 | static_cast<uint64_t>(table));
  digest_.Add(key);
  if (value) digest_.Add(*value);
  if (listeners_.watches != nullptr) listeners_.watches->Note(table, key);
  // A transaction that creates and deletes a key or an instance has changed nothing for streams.
  const bool streamed =
      table == Table::kKv || table == Table::kServiceNames || table == Table::kScoped;
  if (value || !streamed || txn_.Get(table, key)) {
    if (listeners_.changes != nullptr) listeners_.changes->Note(table, key, value);
    if (listeners_.scopes != nullptr) listeners_.scopes->Note(table, key, value);
  }
  return value ? txn_.Put(table, key, *value) : txn_.Delete(table, key);
}

absl::Status Effects::Put(Table table, absl::string_view key, absl::string_view value) {
  KONSUL_RETURN_IF_ERROR(Pull(table, key, value, /*before=*/true));
  KONSUL_RETURN_IF_ERROR(Replay(table, key, value));
  KONSUL_RETURN_IF_ERROR(PutIndex(InfoOf(table).changed));
  return Pull(table, key, value, /*before=*/false);
}

absl::Status Effects::Delete(Table table, absl::string_view key) {
  KONSUL_RETURN_IF_ERROR(Pull(table, key, std::nullopt, /*before=*/true));
  KONSUL_RETURN_IF_ERROR(Replay(table, key, std::nullopt));
  KONSUL_RETURN_IF_ERROR(PutIndex(InfoOf(table).changed));
  KONSUL_RETURN_IF_ERROR(PutIndex(InfoOf(table).removed));
  return Pull(table, key, std::nullopt, /*before=*/false);
}

absl::Status Effects::DeletePrefix(Table table, absl::string_view prefix) {
  wrote_replicated_ |= InfoOf(table).replicated();
  digest_.Add(kDeletePrefix << 8 | static_cast<uint64_t>(table));
  digest_.Add(prefix);
  if (listeners_.watches != nullptr) listeners_.watches->NotePrefix(table, prefix);
  if (listeners_.changes != nullptr) listeners_.changes->NotePrefix(table, prefix);
  if (listeners_.scopes != nullptr) listeners_.scopes->NotePrefix(table, prefix);
  return txn_.DeletePrefix(table, prefix);
}

absl::Status Effects::PutIndex(absl::string_view name) {
  return name.empty() ? absl::OkStatus() : Replay(Table::kMeta, name, EncodeU64(index_.value));
}

absl::Status Effects::Pull(Table table, absl::string_view key,
                           std::optional<absl::string_view> value, bool before) {
  for (const Trigger& trigger : triggers_) {
    if (trigger.table != table || trigger.before != before) continue;
    if (scoped_ && !trigger.scoped) continue;
    KONSUL_RETURN_IF_ERROR(trigger.run(*this, key, value));
  }
  return absl::OkStatus();
}

}  // namespace konsul::state
