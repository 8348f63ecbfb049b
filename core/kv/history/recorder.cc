#include "core/kv/history/recorder.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/functional/function_ref.h"
#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "core/acl/records.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "core/kv/entry.h"
#include "core/kv/history/reader.h"
#include "core/record/codec.h"
#include "core/state/meta.h"
#include "core/state/rows.h"

namespace konsul::history {
namespace {

using state::Effects;
using state::ReadTxn;
using state::Table;

// In kMeta, only within a command: the keys of the rules that it has pushed over their size.
constexpr absl::string_view kMetaFull = "kv.history.full";
constexpr size_t kDescriptionMax = 256;
// The Version::Cost that one Upkeep evicts: a few milliseconds of work.
constexpr uint64_t kUpkeepBytes = 128 << 10;

bool HasTime(const Effects& effects) { return effects.asked() > Duration::zero(); }

// The first version at or after `from` whose row starts with `prefix`.
absl::StatusOr<std::optional<Version>> Seek(const ReadTxn& txn, absl::string_view prefix,
                                            absl::string_view from) {
  const std::string row = SeekKey(txn, Version::kTable, from);
  if (!absl::StartsWith(row, prefix)) return std::nullopt;
  return state::FindRow<Version>(txn, row);
}

// Tables scan in one direction only, so this bisects the indexes from Rule::oldest on. Versions up
// to that index cannot be read, and come in any order.
absl::StatusOr<std::optional<Version>> FindOldest(const ReadTxn& txn, const Rule& rule) {
  const std::string prefix = VersionPrefix(rule.id);
  const auto any_until = [&](uint64_t index) {
    return absl::StartsWith(SeekKey(txn, Version::kTable, VersionPrefix(rule.id, index)), prefix);
  };
  uint64_t low = std::min(rule.oldest.index, rule.last_change);
  uint64_t high = low;
  for (uint64_t step = 1; high < rule.last_change && !any_until(high); step *= 2) {
    low = high + 1;
    high += std::min(step, rule.last_change - high);
  }
  while (low < high) {
    const uint64_t middle = low + (high - low) / 2;
    if (any_until(middle)) {
      high = middle;
    } else {
      low = middle + 1;
    }
  }
  return Seek(txn, prefix, VersionPrefix(rule.id, high));
}

absl::Status StoreStamps(Effects& effects, absl::string_view key,
                         const std::vector<Stamp>& stamps) {
  return stamps.empty() ? effects.Delete(Table::kKvVersionKeys, key)
                        : effects.Put(Table::kKvVersionKeys, key, EncodeStamps(stamps));
}

absl::Status Erase(Effects& effects, const Version& version) {
  std::vector<Stamp> stamps = StampsOf(effects.read(), version.key);
  std::erase_if(stamps, [&](const Stamp& stamp) { return stamp.index == version.stamp.index; });
  KONSUL_RETURN_IF_ERROR(StoreStamps(effects, version.key, stamps));
  return effects.Delete(Version::kTable, version.Key());
}

void Discount(Rule& rule, const Version& version) {
  rule.changes -= std::min<uint64_t>(rule.changes, 1);
  rule.bytes -= std::min(rule.bytes, version.Cost());
}

void RaiseOldest(const Effects& effects, Rule& rule, const Stamp& stamp) {
  if (stamp.index > rule.oldest.index) rule.oldest = stamp;
  std::erase_if(rule.gaps, [&](const Gap& gap) { return gap.end.index <= rule.oldest.index; });
  rule.revised = effects.index().value;
}

// Evicts the rule's oldest versions as long as `evicts` accepts them.
absl::Status EvictOldest(Effects& effects, Rule& rule,
                         absl::FunctionRef<bool(const Version&)> evicts) {
  while (true) {
    KONSUL_ASSIGN_OR_RETURN(const auto version, FindOldest(effects.read(), rule));
    if (!version) {
      rule.changes = rule.bytes = 0;
      return absl::OkStatus();
    }
    if (version->stamp.time != Stamp::kUndated) rule.first_time = version->stamp.time;
    if (!evicts(*version)) return absl::OkStatus();
    KONSUL_RETURN_IF_ERROR(Erase(effects, *version));
    Discount(rule, *version);
    RaiseOldest(effects, rule, version->stamp);
  }
}

// Gives this command's time to the undated stamps, which are the rule's newest.
absl::Status Date(Effects& effects, Rule& rule) {
  if (!rule.undated || !HasTime(effects)) return absl::OkStatus();
  const uint64_t time = NextStamp(effects, rule).time;
  const auto date = [&](Stamp& stamp) {
    if (stamp.index != 0 && stamp.time == Stamp::kUndated) stamp.time = time;
  };
  rule.undated = false;
  rule.revised = effects.index().value;
  date(rule.oldest);
  for (Gap& gap : rule.gaps) date(gap.end);
  const std::string prefix = VersionPrefix(rule.id);
  for (std::string from = prefix;;) {
    KONSUL_ASSIGN_OR_RETURN(auto version, Seek(effects.read(), prefix, from));
    if (!version || version->stamp.time != Stamp::kUndated) return absl::OkStatus();
    date(version->stamp);
    date(version->previous);
    KONSUL_RETURN_IF_ERROR(effects.Put(Version::kTable, version->Key(), record::Encode(*version)));
    std::vector<Stamp> stamps = StampsOf(effects.read(), version->key);
    for (Stamp& stamp : stamps) {
      if (stamp.index == version->stamp.index) stamp = version->stamp;
    }
    KONSUL_RETURN_IF_ERROR(StoreStamps(effects, version->key, stamps));
    from = version->Key() + '\0';
  }
}

// The token's description is copied, because the token may be deleted later.
absl::StatusOr<Author> AuthorOf(const Effects& effects) {
  const std::pair<std::string, std::string> parts =
      absl::StrSplit(effects.author(), absl::MaxSplits(' ', 1));
  Author author{.accessor = parts.first, .address = parts.second};
  KONSUL_ASSIGN_OR_RETURN(const auto token,
                          state::FindRow<acl::Token>(effects.read(), author.accessor));
  if (token) author.description = token->description.substr(0, kDescriptionMax);
  return author;
}

// Adds the key's first change in this command, and enforces Rule::max_versions.
absl::Status Append(Effects& effects, Rule& rule, Version& version) {
  KONSUL_RETURN_IF_ERROR(Date(effects, rule));
  const bool stamped = rule.last_change == effects.index().value && !rule.undated;
  version.stamp = stamped ? Stamp{rule.last_change, rule.clock} : NextStamp(effects, rule);
  KONSUL_CHECK(version.stamp.index == effects.index().value);
  rule.last_change = version.stamp.index;
  KONSUL_ASSIGN_OR_RETURN(version.author, AuthorOf(effects));
  version.before = std::string(effects.read().Get(Table::kKv, version.key).value_or(""));

  std::vector<Stamp> stamps = StampsOf(effects.read(), version.key);
  if (!stamps.empty() && stamps.front().index > rule.id) version.previous = stamps.front();
  stamps.insert(stamps.begin(), version.stamp);
  while (stamps.size() > rule.max_versions && stamps[rule.max_versions].index > rule.id) {
    const std::string row = VersionKey(rule.id, stamps[rule.max_versions].index, version.key);
    KONSUL_ASSIGN_OR_RETURN(const auto evicted, state::FindRow<Version>(effects.read(), row));
    if (evicted) Discount(rule, *evicted);
    KONSUL_RETURN_IF_ERROR(effects.Delete(Version::kTable, row));
    stamps.erase(stamps.begin() + static_cast<ptrdiff_t>(rule.max_versions));
  }
  KONSUL_RETURN_IF_ERROR(StoreStamps(effects, version.key, stamps));
  if (rule.changes++ == 0) rule.first_time = rule.clock;
  rule.bytes += version.Cost();
  rule.last_bytes += version.Cost();
  return effects.Put(Version::kTable, version.Key(), record::Encode(version));
}

bool IsExpired(const Rule& rule, uint64_t time, Duration now) {
  return now > rule.max_age && time < static_cast<uint64_t>((now - rule.max_age).count());
}

bool IsDue(const Rule& rule, Duration now) {
  return rule.undated || rule.bytes > rule.max_bytes ||
         (rule.changes > 0 && IsExpired(rule, rule.first_time, now));
}

// The row of a version whose rule is deleted; empty without one.
std::string FindOrphan(const ReadTxn& txn, const std::vector<Rule>& rules) {
  for (std::string from;;) {
    std::string row = SeekKey(txn, Version::kTable, from);
    const auto owner = absl::c_find_if(
        rules, [&](const Rule& rule) { return absl::StartsWith(row, VersionPrefix(rule.id)); });
    if (owner == rules.end()) return row;
    from = VersionPrefix(owner->id, 0);  // no version has that index
  }
}

}  // namespace

Stamp NextStamp(const Effects& effects, Rule& rule) {
  if (!HasTime(effects)) {
    rule.undated = true;
    return {effects.index().value, Stamp::kUndated};
  }
  rule.clock = std::max(rule.clock + 1, static_cast<uint64_t>(effects.asked().count()));
  return {effects.index().value, rule.clock};
}

absl::Status StoreRule(Effects& effects, Rule rule) {
  rule.modify_index = effects.index().value;
  return effects.Put(Rule::kTable, rule.Key(), record::Encode(rule));
}

absl::Status RecordChange(Effects& effects, absl::string_view key,
                          std::optional<absl::string_view> value) {
  KONSUL_ASSIGN_OR_RETURN(std::optional<Rule> rule, FindRule(effects.read(), key));
  const uint64_t index = effects.index().value;
  // If this command has already overflowed the rule, nothing before it can be read any more.
  if (!rule || rule->oldest.index >= index) return absl::OkStatus();
  const std::string row = VersionKey(rule->id, index, key);
  KONSUL_ASSIGN_OR_RETURN(const auto earlier, state::FindRow<Version>(effects.read(), row));
  Version version = earlier.value_or(Version{.rule = rule->id, .key = std::string(key)});
  version.deleted = !value;
  version.size = 0;
  if (value) {
    KONSUL_ASSIGN_OR_RETURN(const auto entry, record::Decode<kv::EntryView>(*value));
    version.size = entry.value.size();
  }
  if (earlier) return effects.Put(Version::kTable, row, record::Encode(version));

  const bool was_full = rule->last_change == index && rule->bytes > rule->max_bytes;
  if (rule->last_change != index) rule->last_bytes = 0;
  KONSUL_RETURN_IF_ERROR(Append(effects, *rule, version));
  if (rule->last_bytes > rule->max_bytes) RaiseOldest(effects, *rule, version.stamp);
  if (rule->bytes > rule->max_bytes && !was_full) {
    const std::string full(effects.read().Get(Table::kMeta, kMetaFull).value_or(""));
    KONSUL_RETURN_IF_ERROR(effects.Put(Table::kMeta, kMetaFull, full + rule->Key()));
  }
  return StoreRule(effects, *std::move(rule));
}

absl::StatusOr<bool> RecordsUnder(const ReadTxn& txn, absl::string_view prefix) {
  KONSUL_ASSIGN_OR_RETURN(const std::vector<Rule> rules, ListRules(txn));
  return absl::c_any_of(rules, [&](const Rule& rule) {
    return absl::StartsWith(prefix, rule.prefix) || absl::StartsWith(rule.prefix, prefix);
  });
}

absl::Status FinishCommand(Effects& effects) {
  if (SeekKey(effects.read(), Rule::kTable, "").empty()) return absl::OkStatus();
  const std::string full(effects.read().Get(Table::kMeta, kMetaFull).value_or(""));
  if (full.empty()) return absl::OkStatus();
  for (const absl::string_view prefix :
       absl::StrSplit(absl::string_view(full.data(), full.size() - 1), '\0')) {
    KONSUL_ASSIGN_OR_RETURN(std::optional<Rule> rule, FindRule(effects.read(), prefix));
    if (!rule) continue;
    // After a limit was lowered, a command only makes room for itself; Upkeep evicts the rest.
    const uint64_t room =
        std::max(rule->max_bytes, rule->bytes - std::min(rule->bytes, rule->last_bytes));
    KONSUL_RETURN_IF_ERROR(
        EvictOldest(effects, *rule, [&](const Version&) { return rule->bytes > room; }));
    KONSUL_RETURN_IF_ERROR(StoreRule(effects, *rule));
  }
  return effects.Delete(Table::kMeta, kMetaFull);
}

absl::StatusOr<bool> NeedsUpkeep(const ReadTxn& txn, Duration now) {
  KONSUL_ASSIGN_OR_RETURN(const std::vector<Rule> rules, ListRules(txn));
  return absl::c_any_of(rules, [&](const Rule& rule) { return IsDue(rule, now); }) ||
         !FindOrphan(txn, rules).empty();
}

absl::Status RunUpkeep(Effects& effects) {
  KONSUL_ASSIGN_OR_RETURN(std::vector<Rule> rules, ListRules(effects.read()));
  uint64_t evicted = 0;
  for (Rule& rule : rules) {
    if (!IsDue(rule, effects.asked())) continue;
    KONSUL_RETURN_IF_ERROR(Date(effects, rule));
    KONSUL_RETURN_IF_ERROR(EvictOldest(effects, rule, [&](const Version& version) {
      const bool exceeds =
          rule.bytes > rule.max_bytes || IsExpired(rule, version.stamp.time, effects.asked());
      if (!exceeds || evicted >= kUpkeepBytes) return false;
      evicted += version.Cost();
      return true;
    }));
    KONSUL_RETURN_IF_ERROR(StoreRule(effects, rule));
  }
  while (evicted < kUpkeepBytes) {
    const std::string row = FindOrphan(effects.read(), rules);
    KONSUL_ASSIGN_OR_RETURN(const auto orphan, state::FindRow<Version>(effects.read(), row));
    if (!orphan) break;
    KONSUL_RETURN_IF_ERROR(Erase(effects, *orphan));
    evicted += orphan->Cost();
  }
  return absl::OkStatus();
}

}  // namespace konsul::history
