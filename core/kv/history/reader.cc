#include "core/kv/history/reader.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/acl/records.h"
#include "core/base/status.h"
#include "core/kv/reader.h"
#include "core/record/codec.h"
#include "core/state/rows.h"

namespace konsul::history {
namespace {

using state::ReadTxn;
using state::Table;

constexpr absl::string_view kGone = "History is not retained for that point: ";

std::string Describe(const Stamp& stamp) {
  if (stamp.time == Stamp::kUndated) return absl::StrCat(stamp.index);
  return absl::StrCat(stamp.index, " (", FormatTime(stamp.time), ")");
}

}  // namespace

bool Scope::Contains(absl::string_view other) const {
  return prefix ? absl::StartsWith(other, key) : other == key;
}

std::string SeekKey(const ReadTxn& txn, Table table, absl::string_view from) {
  std::string found;
  txn.Scan(table, from, [&](absl::string_view key, absl::string_view) {
    found = std::string(key);
    return false;
  });
  return found;
}

// Rules do not overlap, so a rule that does not match rules out every prefix up to the first byte
// in which it differs. That takes a few seeks, however many rules there are.
absl::StatusOr<std::optional<Rule>> FindRule(const ReadTxn& txn, absl::string_view key) {
  for (size_t known = 0; known <= key.size();) {
    const std::string row = SeekKey(txn, Rule::kTable, key.substr(0, known));
    if (row.empty()) break;
    const absl::string_view prefix(row.data(), row.size() - 1);
    if (absl::StartsWith(key, prefix)) return state::FindRow<Rule>(txn, row);
    const auto differs = std::mismatch(prefix.begin(), prefix.end(), key.begin(), key.end()).first;
    const auto common = static_cast<size_t>(differs - prefix.begin());
    if (common < known) break;
    known = common + 1;
  }
  return std::nullopt;
}

absl::StatusOr<std::vector<Rule>> ListRules(const ReadTxn& txn) {
  std::vector<Rule> rules;
  KONSUL_RETURN_IF_ERROR(state::ScanRows<Rule>(txn, "", [&](Rule rule) {
    rules.push_back(std::move(rule));
    return true;
  }));
  return rules;
}

std::vector<Stamp> StampsOf(const ReadTxn& txn, absl::string_view key) {
  return DecodeStamps(txn.Get(Table::kKvVersionKeys, key).value_or(""));
}

std::string FormatTime(uint64_t time) {
  return time == Stamp::kUndated ? "" : acl::FormatTime({static_cast<int64_t>(time)});
}

bool IsGone(const absl::Status& status) {
  return absl::IsFailedPrecondition(status) && absl::StartsWith(status.message(), kGone);
}

Reader::Reader(const ReadTxn& txn, Scope scope, Visible visible, Rule rule)
    : txn_(&txn), scope_(std::move(scope)), visible_(std::move(visible)), rule_(std::move(rule)) {}

absl::StatusOr<Reader> Reader::Open(const ReadTxn& txn, Scope scope, Visible visible) {
  KONSUL_ASSIGN_OR_RETURN(std::optional<Rule> rule, FindRule(txn, scope.key));
  if (!rule) {
    return absl::NotFoundError(absl::StrCat("No history rule covers \"",
                                            absl::Utf8SafeCEscape(scope.key),
                                            "\"; see `konsulctl kv history-rule`"));
  }
  return Reader(txn, std::move(scope), std::move(visible), *std::move(rule));
}

absl::Status Reader::Check(Point point) const {
  if (point.Precedes(rule_.oldest)) return TooOld();
  for (const Gap& gap : rule_.gaps) {
    const uint64_t begin = point.is_time ? gap.begin.time : gap.begin.index;
    if (point.value <= begin || !point.Precedes(gap.end)) continue;
    return absl::FailedPreconditionError(
        absl::StrCat(kGone, "a snapshot restore replaced the history after index ",
                     Describe(gap.begin), "; the next usable index is ", Describe(gap.end)));
  }
  return absl::OkStatus();
}

uint64_t Reader::FirstChangeAfter(absl::string_view key, Point point) const {
  uint64_t first = 0;
  for (const Stamp& stamp : StampsOf(*txn_, key)) {
    if (stamp.index <= rule_.id || !point.Precedes(stamp)) break;
    first = stamp.index;
  }
  return first;
}

bool Reader::ChangedBetween(absl::string_view key, Point a, Point b) const {
  const uint64_t first = FirstChangeAfter(key, a);
  if (first != FirstChangeAfter(key, b)) return true;
  // Before the key's oldest version, evicted changes may lie between the points.
  if (first == 0) return false;
  const absl::StatusOr<Version> version = VersionAt(key, first);
  return !version.ok() || (version->previous.index != 0 &&
                           (a.Precedes(version->previous) || b.Precedes(version->previous)));
}

absl::StatusOr<Version> Reader::VersionAt(absl::string_view key, uint64_t index) const {
  KONSUL_ASSIGN_OR_RETURN(std::optional<Version> version,
                          state::FindRow<Version>(*txn_, VersionKey(rule_.id, index, key)));
  if (version) return *std::move(version);
  return absl::FailedPreconditionError(
      absl::StrCat(kGone, "the version at index ", index, " is missing"));
}

absl::StatusOr<std::optional<kv::Entry>> Reader::EntryAt(absl::string_view key, Point point) const {
  const uint64_t index = FirstChangeAfter(key, point);
  if (index == 0) {
    KONSUL_ASSIGN_OR_RETURN(const auto current, kv::Find(*txn_, key));
    if (!current) return std::nullopt;
    return kv::Own(key, *current);
  }
  KONSUL_ASSIGN_OR_RETURN(const Version version, VersionAt(key, index));
  if (version.previous.index != 0 && point.Precedes(version.previous)) return TooOld();
  if (version.before.empty()) return std::nullopt;
  KONSUL_ASSIGN_OR_RETURN(const auto before, record::Decode<kv::EntryView>(version.before));
  return kv::Own(key, before);
}

absl::Status Reader::TooOld() const {
  Stamp oldest = rule_.oldest;
  const auto raise = [&](const std::string& key) -> absl::StatusOr<bool> {
    const uint64_t index = FirstChangeAfter(key, {.value = oldest.index});
    if (index == 0) return true;
    KONSUL_ASSIGN_OR_RETURN(const Version version, VersionAt(key, index));
    if (version.previous.index > oldest.index) oldest = version.previous;
    return true;
  };
  KONSUL_RETURN_IF_ERROR(ForEachKey("", /*unchanged=*/false, raise).status());
  return absl::FailedPreconditionError(
      absl::StrCat(kGone, "the oldest usable index is ", Describe(oldest)));
}

absl::StatusOr<std::string> Reader::ForEachKey(
    absl::string_view from, bool unchanged,
    absl::FunctionRef<absl::StatusOr<bool>(const std::string& key)> visit) const {
  const auto seek = [&](Table table, absl::string_view at) {
    std::string key = SeekKey(*txn_, table, at);
    return scope_.Contains(key) ? key : "";
  };
  from = std::max(from, absl::string_view(scope_.key));
  std::string changed = seek(Table::kKvVersionKeys, from);
  std::string current = unchanged ? seek(Table::kKv, from) : "";
  while (!changed.empty() || !current.empty()) {
    std::string key =
        current.empty() || (!changed.empty() && changed < current) ? changed : current;
    if (visible_(key)) {
      KONSUL_ASSIGN_OR_RETURN(const bool more, visit(key));
      if (!more) return key;
    }
    if (changed == key) changed = seek(Table::kKvVersionKeys, key + '\0');
    if (current == key) current = seek(Table::kKv, key + '\0');
  }
  return "";
}

}  // namespace konsul::history
