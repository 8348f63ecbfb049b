#include "core/federation/journal.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/acl/records.h"
#include "core/base/status.h"
#include "core/federation/streams.h"
#include "core/kv/entry.h"
#include "core/record/codec.h"
#include "core/record/text.h"
#include "core/state/level.h"
#include "core/state/meta.h"
#include "core/state/rows.h"
#include "core/state/scope.h"
#include "core/state/table_info.h"
#include "core/tenancy/tenant/namespace.h"

namespace konsul::federation {
namespace {

using state::Effects;
using state::EncodeU64;
using state::Table;

constexpr Table kJournal = Table::kJournal;
constexpr char kChanges = 'j', kDeletions = 'd';
constexpr absl::string_view kMetaCount = "conflicts.count", kMetaBytes = "conflicts.bytes";

std::string ListPrefix(char list, absl::string_view stream) {
  return absl::StrCat(std::string(1, list), stream, absl::string_view("\0", 1));
}

std::string ListKey(char list, absl::string_view stream, uint64_t sequence) {
  return ListPrefix(list, stream) + EncodeU64(sequence);
}

// A KV key may take the whole length of a table's key.
bool IsHashed(absl::string_view row) { return row.size() >= 256; }

std::string MarkKey(absl::string_view row) {
  return IsHashed(row) ? absl::StrCat("s", acl::Sha256Of(row)) : absl::StrCat("r", row);
}

template <typename Record>
absl::StatusOr<Record> Find(const state::ReadTxn& txn, const std::string& key, Record otherwise) {
  const auto bytes = txn.Get(kJournal, key);
  return bytes ? record::Decode<Record>(*bytes) : otherwise;
}

void ScanList(const state::ReadTxn& txn, char list, absl::string_view stream, uint64_t after,
              absl::FunctionRef<bool(uint64_t, absl::string_view)> visit) {
  const std::string prefix = ListPrefix(list, stream);
  txn.Scan(
      kJournal, prefix + EncodeU64(after + 1), [&](absl::string_view key, absl::string_view row) {
        return absl::ConsumePrefix(&key, prefix) && visit(state::DecodeU64(key).value_or(0), row);
      });
}

absl::Status Unlist(Effects& effects, absl::string_view stream, const Mark& mark, Head& head) {
  if (mark.sequence == 0) return absl::OkStatus();
  KONSUL_RETURN_IF_ERROR(effects.Delete(kJournal, ListKey(kChanges, stream, mark.sequence)));
  if (!mark.deleted) return absl::OkStatus();
  --head.deletions;
  return effects.Delete(kJournal, ListKey(kDeletions, stream, mark.sequence));
}

// Forgets the rows of a list up to `through`. One at a time, because a scan does not survive a
// write.
absl::Status Forget(Effects& effects, char list, absl::string_view stream, uint64_t through,
                    Head& head,
                    absl::FunctionRef<absl::Status(absl::string_view, const Mark&)> visit) {
  for (uint64_t after = 0;;) {
    std::string row;
    ScanList(effects.read(), list, stream, after, [&](uint64_t sequence, absl::string_view each) {
      if (sequence <= through) row = std::string(each);
      after = sequence;
      return false;
    });
    if (row.empty()) return absl::OkStatus();
    KONSUL_ASSIGN_OR_RETURN(const Mark mark, MarkOf(effects.read(), row, ""));
    KONSUL_RETURN_IF_ERROR(visit(row, mark));
    KONSUL_RETURN_IF_ERROR(Unlist(effects, stream, mark, head));
    KONSUL_RETURN_IF_ERROR(effects.Delete(kJournal, MarkKey(row)));
    head.floor = after;
    head.forgotten = std::max(head.forgotten, mark.version.stamp.time);
  }
}

// Prefixes of rows that belong to no other stream, so that their marks can be deleted as ranges.
absl::StatusOr<std::vector<std::string>> RangesOf(const state::ReadTxn& txn,
                                                  absl::string_view stream) {
  KONSUL_ASSIGN_OR_RETURN(const Settings settings, SettingsOf(txn));
  const bool overlaps = !settings.rules.empty() && RoleOf(settings, kDrStream) != nullptr;
  std::vector<std::string> ranges;
  if (overlaps || state::LevelOf(txn) < state::kLevelShares) return ranges;
  if (const Rule* rule = RuleOf(settings, stream)) ranges = {RowId(Table::kKv, rule->prefix)};
  if (stream == kDrStream && settings.rules.empty())
    ranges = {RowId(Table::kKv, ""), RowId(Table::kScoped, "")};
  return ranges;
}

// The rows whose marks lie outside `ranges`, or that changed after the index `kept`.
std::vector<std::string> RowsBesideRanges(const state::ReadTxn& txn, absl::string_view stream,
                                          const std::vector<std::string>& ranges, uint64_t kept) {
  const auto is_later = [&](absl::string_view row) {
    if (kept == UINT64_MAX) return false;
    const absl::StatusOr<Mark> mark = MarkOf(txn, row, "");
    return !mark.ok() || mark->index > kept;
  };
  std::vector<std::string> rows;  // a scan does not survive a write
  ScanList(txn, kChanges, stream, 0, [&](uint64_t, absl::string_view row) {
    const auto covers = [&](const std::string& range) { return absl::StartsWith(row, range); };
    if (IsHashed(row) || std::ranges::none_of(ranges, covers) || is_later(row))
      rows.emplace_back(row);
    return true;
  });
  return rows;
}

// The list of conflicts evicts its oldest entries. In this order, a namespace loses entries only
// while it has more than the others. The rows of one namespace keep their order.
std::vector<std::string> InFairOrder(const state::ReadTxn& txn, std::vector<std::string> rows) {
  std::map<uint64_t, uint64_t> used;  // by the later rows of each namespace
  std::multimap<uint64_t, std::string> by_use;
  for (; !rows.empty(); rows.pop_back()) {
    const auto table = static_cast<Table>(rows.back().front());
    const absl::string_view key = absl::string_view(rows.back()).substr(1);
    const auto scoped = table == Table::kScoped ? state::ScopedKey::Parse(key) : std::nullopt;
    uint64_t& use = used[scoped ? scoped->scope : 0];
    use += std::max<uint64_t>(kConflictBytesMax / kConflictsMax,
                              txn.Get(table, key).value_or("").size());
    by_use.emplace(use, std::move(rows.back()));
  }
  for (auto& [use, row] : by_use) rows.push_back(std::move(row));
  std::ranges::reverse(rows);
  return rows;
}

absl::StatusOr<uint64_t> Count(Effects& effects, absl::string_view name, int64_t more) {
  KONSUL_ASSIGN_OR_RETURN(uint64_t count, state::ReadMetaU64(effects.read(), name));
  count += static_cast<uint64_t>(more);
  KONSUL_RETURN_IF_ERROR(effects.Put(Table::kMeta, name, EncodeU64(count)));
  return count;
}

// Removes the oldest conflict if its ID is at most `through`; returns whether there was one.
absl::StatusOr<bool> RemoveOldest(Effects& effects, uint64_t through) {
  std::string key;
  int64_t bytes = 0;
  effects.read().Scan(Conflict::kTable, "", [&](absl::string_view id, absl::string_view value) {
    if (id <= EncodeU64(through)) key = std::string(id);
    bytes = static_cast<int64_t>(value.size());
    return false;
  });
  if (key.empty()) return false;
  KONSUL_RETURN_IF_ERROR(effects.Delete(Conflict::kTable, key));
  KONSUL_RETURN_IF_ERROR(Count(effects, kMetaBytes, -bytes).status());
  return true;
}

}  // namespace

std::string HeadKey(absl::string_view stream) { return absl::StrCat("h", stream); }

absl::StatusOr<Head> HeadOf(const state::ReadTxn& txn, absl::string_view stream) {
  return Find(txn, HeadKey(stream), Head());
}

absl::StatusOr<Mark> MarkOf(const state::ReadTxn& txn, absl::string_view row,
                            const std::string& self) {
  return Find(txn, MarkKey(row), Mark{.version = {.stamp = {0, self}}});
}

void ScanJournal(const state::ReadTxn& txn, absl::string_view stream, uint64_t sequence,
                 absl::FunctionRef<bool(uint64_t, absl::string_view)> visit) {
  ScanList(txn, kChanges, stream, sequence, visit);
}

uint64_t OldDeletion(const state::ReadTxn& txn, absl::string_view stream, uint64_t count) {
  uint64_t last = 0;
  ScanList(txn, kDeletions, stream, 0, [&](uint64_t sequence, absl::string_view) {
    last = sequence;
    return --count > 0;
  });
  return last;
}

absl::Status Append(Effects& effects, absl::string_view stream, absl::string_view row, Mark mark) {
  KONSUL_ASSIGN_OR_RETURN(Head head, HeadOf(effects.read(), stream));
  KONSUL_ASSIGN_OR_RETURN(const Mark before, MarkOf(effects.read(), row, ""));
  KONSUL_RETURN_IF_ERROR(Unlist(effects, stream, before, head));
  mark.sequence = ++head.sequence;
  mark.index = head.index = effects.index().value;
  KONSUL_RETURN_IF_ERROR(effects.Put(kJournal, ListKey(kChanges, stream, mark.sequence), row));
  if (mark.deleted) {
    ++head.deletions;
    KONSUL_RETURN_IF_ERROR(effects.Put(kJournal, ListKey(kDeletions, stream, mark.sequence), row));
  }
  KONSUL_RETURN_IF_ERROR(effects.Put(kJournal, MarkKey(row), record::Encode(mark)));
  return effects.Put(kJournal, HeadKey(stream), record::Encode(head));
}

absl::StatusOr<bool> ReplicatesUnder(const state::ReadTxn& txn, absl::string_view prefix) {
  KONSUL_ASSIGN_OR_RETURN(const Settings settings, SettingsOf(txn));
  return !StreamOfRow(settings, Table::kKv, prefix).empty() ||
         std::any_of(settings.rules.begin(), settings.rules.end(),
                     [&](const Rule& rule) { return absl::StartsWith(rule.prefix, prefix); });
}

absl::Status NoteWrite(Effects& effects, Table table, absl::string_view key, bool deleted) {
  if (!effects.read().Get(Settings::kTable, Settings::kNoun)) return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(const Settings settings, SettingsOf(effects.read()));
  const std::string stream = StreamOfRow(settings, table, key);
  if (SourceSince(settings, stream) == 0) return absl::OkStatus();
  const std::string row = RowId(table, key);
  if (!deleted && table != Table::kKv) {
    KONSUL_ASSIGN_OR_RETURN(const std::string portable, PortableOf(effects.read(), row));
    if (portable.empty()) return absl::OkStatus();
  }
  KONSUL_ASSIGN_OR_RETURN(const Mark before, MarkOf(effects.read(), row, settings.self));
  Duration now = effects.asked();
  if (before.sequence == 0) {
    // Another datacenter may still have a deletion of this key that is forgotten here.
    KONSUL_ASSIGN_OR_RETURN(const Head head, HeadOf(effects.read(), stream));
    now = std::max(now, Duration(head.forgotten + 1));
  }
  return Append(effects, stream, row,
                {.deleted = deleted, .version = before.version.Next(settings.self, now)});
}

absl::Status NoteNamespaceEnd(Effects& effects, absl::string_view name,
                              std::optional<absl::string_view> value) {
  KONSUL_ASSIGN_OR_RETURN(const Settings settings, SettingsOf(effects.read()));
  KONSUL_ASSIGN_OR_RETURN(const auto before, tenant::Find(effects.read(), name));
  if (SourceSince(settings, kDrStream) == 0 || !before || before->id == 0) return absl::OkStatus();
  if (value && record::Decode<tenant::Namespace>(*value).value_or(*before).id == before->id)
    return absl::OkStatus();
  std::vector<std::string> keys;  // a scan does not survive a write
  for (const state::TableInfo& info : state::kTables) {
    if (!info.scoped || !info.replicated()) continue;
    effects.read().ScanPrefix(Table::kScoped, state::ScopedKey{before->id, info.table, ""}.Stored(),
                              [&](absl::string_view key, absl::string_view) {
                                keys.emplace_back(key);
                                return true;
                              });
  }
  for (const std::string& key : keys)
    KONSUL_RETURN_IF_ERROR(NoteWrite(effects, Table::kScoped, key, true));
  return absl::OkStatus();
}

absl::Status ForgetDeletions(Effects& effects, absl::string_view stream, uint64_t through) {
  KONSUL_ASSIGN_OR_RETURN(Head head, HeadOf(effects.read(), stream));
  KONSUL_RETURN_IF_ERROR(Forget(effects, kDeletions, stream, through, head,
                                [](absl::string_view, const Mark&) { return absl::OkStatus(); }));
  return effects.Put(kJournal, HeadKey(stream), record::Encode(head));
}

absl::Status Purge(Effects& effects, absl::string_view stream, uint64_t kept,
                   absl::FunctionRef<absl::Status(absl::string_view, const Mark&)> visit) {
  const auto visit_later = [&](absl::string_view row, const Mark& mark) {
    return mark.index > kept ? visit(row, mark) : absl::OkStatus();
  };
  KONSUL_ASSIGN_OR_RETURN(const std::vector<std::string> ranges, RangesOf(effects.read(), stream));
  if (ranges.empty()) {
    Head unused;
    KONSUL_RETURN_IF_ERROR(Forget(effects, kChanges, stream, UINT64_MAX, unused, visit_later));
    return effects.Delete(kJournal, HeadKey(stream));
  }
  std::vector<std::string> rows = RowsBesideRanges(effects.read(), stream, ranges, kept);
  for (const std::string& row : InFairOrder(effects.read(), std::move(rows))) {
    KONSUL_ASSIGN_OR_RETURN(const Mark mark, MarkOf(effects.read(), row, ""));
    KONSUL_RETURN_IF_ERROR(visit_later(row, mark));
    KONSUL_RETURN_IF_ERROR(effects.Delete(kJournal, MarkKey(row)));
  }
  for (const std::string& range : ranges)
    KONSUL_RETURN_IF_ERROR(effects.DeletePrefix(kJournal, MarkKey(range)));
  for (const char list : {kChanges, kDeletions})
    KONSUL_RETURN_IF_ERROR(effects.DeletePrefix(kJournal, ListPrefix(list, stream)));
  return effects.Delete(kJournal, HeadKey(stream));
}

absl::Status AddConflict(Effects& effects, absl::string_view kind, absl::string_view row,
                         const Mark& mark, const std::string& winner) {
  const Stamp& stamp = mark.version.stamp;
  Conflict conflict{
      .kind = std::string(kind),
      .type = std::string(KindOf(row)->noun),
      .key = std::string(row.substr(1)),
      .deleted = mark.deleted,
      .datacenter = stamp.datacenter,
      // Only keys have the time of their write.
      .time = Duration(stamp.time) < 24h ? "" : acl::FormatTime({static_cast<int64_t>(stamp.time)}),
      .winner = winner,
      .index = mark.index};
  const Table table = KindOf(row)->table, seen = SeenTable(table, row.substr(1));
  if (table == Table::kConfigEntries)
    std::replace(conflict.key.begin(), conflict.key.end(), '\0', '/');
  if (const auto scoped =
          table == Table::kScoped ? state::ScopedKey::Parse(row.substr(1)) : std::nullopt) {
    conflict.type = std::string(KindOf(RowId(seen, scoped->key))->noun);
    conflict.key = std::string(scoped->key);
    conflict.name_space = "(deleted)";
    KONSUL_RETURN_IF_ERROR(
        state::ScanRows<tenant::Namespace>(effects.read(), "", [&](const auto& each) {
          if (each.id == scoped->scope) conflict.name_space = each.name;
          return each.id != scoped->scope;
        }));
  }
  if (const auto stored = effects.read().Get(table, row.substr(1)); stored && seen == Table::kKv) {
    KONSUL_ASSIGN_OR_RETURN(const auto entry, record::Decode<kv::EntryView>(*stored));
    conflict.value = std::string(entry.value);
    conflict.flags = entry.flags;
  }
  KONSUL_ASSIGN_OR_RETURN(conflict.id, Count(effects, kMetaCount, 1));
  const std::string bytes = record::Encode(conflict);
  KONSUL_RETURN_IF_ERROR(effects.Put(Conflict::kTable, EncodeU64(conflict.id), bytes));
  KONSUL_RETURN_IF_ERROR(Count(effects, kMetaBytes, static_cast<int64_t>(bytes.size())).status());
  while (true) {
    KONSUL_ASSIGN_OR_RETURN(const uint64_t all, state::ReadMetaU64(effects.read(), kMetaBytes));
    const uint64_t through =
        all > kConflictBytesMax ? conflict.id : conflict.id - std::min(conflict.id, kConflictsMax);
    KONSUL_ASSIGN_OR_RETURN(const bool removed, RemoveOldest(effects, through));
    if (!removed) return absl::OkStatus();
    KONSUL_RETURN_IF_ERROR(Count(effects, kMetaConflictsDropped, 1).status());
  }
}

absl::Status ClearConflicts(Effects& effects, uint64_t through) {
  for (bool removed = true; removed;) {
    KONSUL_ASSIGN_OR_RETURN(removed, RemoveOldest(effects, through));
  }
  return effects.Delete(Table::kMeta, kMetaConflictsDropped);
}

}  // namespace konsul::federation
