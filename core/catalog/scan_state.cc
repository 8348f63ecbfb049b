#include "core/catalog/scan_state.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/long_reads.h"
#include "core/base/check.h"
#include "core/base/status.h"

namespace konsul::catalog {
namespace {

using api::FrozenTables;

// A string in a container, with its value and allocation.
size_t BytesOf(absl::string_view text) { return 64 + text.size(); }

size_t BytesOf(const Match& match) {
  size_t bytes = sizeof(Match) + BytesOf(match.title);
  for (const std::string& text : match.texts) bytes += BytesOf(text);
  return bytes;
}

constexpr size_t kGroupBytes = 512;

}  // namespace

const ScanResult::Group* ScanResult::Find(absl::string_view key) const {
  const auto found = std::partition_point(groups.begin(), groups.end(),
                                          [&](const auto& group) { return group->key < key; });
  return found != groups.end() && (*found)->key == key ? found->get() : nullptr;
}

absl::Status ScanState::Load(const FrozenTables& tables, const Scan& scan, Room room) {
  KONSUL_RETURN_IF_ERROR(Clear(tables));
  absl::Status status;
  tables.ScanPrefix(scan.table, scan.prefix, [&](absl::string_view key, absl::string_view value) {
    ++scanned_;
    absl::StatusOr<Match> match = scan.classify(tables, key, value);
    status = match.status();
    if (match.ok()) Set(key, *std::move(match));
    return status.ok() && Fits(room);
  });
  return status;
}

absl::Status ScanState::Update(const FrozenTables& tables, const Scan& scan,
                               const std::string& key) {
  Match match;
  if (const std::optional<absl::string_view> value = tables.Get(scan.table, key)) {
    KONSUL_ASSIGN_OR_RETURN(match, scan.classify(tables, key, *value));
  }
  Set(key, std::move(match));
  return tables.status();
}

absl::Status ScanState::Clear(const FrozenTables& tables) {
  while (!rows_.empty()) {
    const auto last = std::prev(rows_.end());
    KONSUL_RETURN_IF_ERROR(tables.Work(kEntryWork * (2 + last->second->first.texts.size())));
    Remove(last);
  }
  witnesses_.clear();
  more_hidden_ = false;
  result_.reset();
  scanned_ = 0;
  bytes_ = 0;
  return absl::OkStatus();
}

void ScanState::Set(absl::string_view key, Match match) {
  const bool hidden = !witnesses_.empty();
  const auto witness = witnesses_.find(key);
  if (match.verdict != Match::Verdict::kHidden) {
    if (witness != witnesses_.end()) {
      bytes_ -= BytesOf(key);
      witnesses_.erase(witness);
    }
  } else if (witness == witnesses_.end() && witnesses_.size() == kWitnessesMax) {
    more_hidden_ = true;
  } else if (witness == witnesses_.end()) {
    bytes_ += BytesOf(key);
    witnesses_.emplace(key);
  }
  if (hidden == witnesses_.empty()) result_.reset();

  if (const auto before = rows_.find(key); before != rows_.end()) {
    if (before->second->first == match) return;
    Remove(before);
  }
  if (match.verdict != Match::Verdict::kMatched) return;
  const auto shared = matches_.try_emplace(std::move(match)).first;
  if (shared->second++ == 0) bytes_ += BytesOf(shared->first);
  rows_.emplace(key, shared);
  Count(key, shared->first, true);
}

void ScanState::Remove(Rows::iterator row) {
  const auto shared = row->second;
  Count(row->first, shared->first, false);
  rows_.erase(row);
  if (--shared->second > 0) return;
  bytes_ -= BytesOf(shared->first);
  matches_.erase(shared);
  KONSUL_CHECK(matches_.size() <= rows_.size() && matches_.empty() == rows_.empty());
}

void ScanState::Count(absl::string_view key, const Match& match, bool add) {
  const auto account = [&](size_t bytes) { bytes_ = add ? bytes_ + bytes : bytes_ - bytes; };
  result_.reset();
  account(BytesOf(key) * (kind_ == Scan::Kind::kKeys ? 2 : 1));
  if (kind_ == Scan::Kind::kKeys) return;
  const absl::string_view name = kind_ == Scan::Kind::kTotal ? "" : key.substr(0, key.find('\0'));
  const auto entry = groups_.try_emplace(std::string(name)).first;
  Group& group = entry->second;
  group.result.reset();
  for (const std::string& text : match.texts) {
    const auto count = group.counts.try_emplace(text).first;
    if ((add ? count->second++ : --count->second) > 0) continue;
    account(2 * BytesOf(text));
    if (!add) group.counts.erase(count);
  }
  if ((add ? group.rows++ : --group.rows) > 0) return;
  account(kGroupBytes + 3 * name.size());
  if (!add) groups_.erase(entry);
}

absl::Status ScanState::Summarize(const FrozenTables& tables, const std::string& key,
                                  Group& group) {
  auto summary = std::make_shared<ScanResult::Group>();
  summary->key = key;
  const auto end = kind_ == Scan::Kind::kTotal ? rows_.end() : rows_.lower_bound(key + '\1');
  summary->title = std::prev(end)->second->first.title;
  for (const auto& count : group.counts) {
    KONSUL_RETURN_IF_ERROR(tables.Work(kEntryWork + count.first.size()));
    summary->counts.insert(summary->counts.end(), count);
  }
  group.result = std::move(summary);
  return absl::OkStatus();
}

absl::StatusOr<std::shared_ptr<const ScanResult>> ScanState::Result(const FrozenTables& tables) {
  if (result_ != nullptr) return result_;
  auto result = std::make_shared<ScanResult>();
  result->hidden = !witnesses_.empty();
  if (kind_ == Scan::Kind::kKeys) {
    for (const auto& [key, match] : rows_) {
      KONSUL_RETURN_IF_ERROR(tables.Work(kEntryWork));
      result->keys.push_back(key);
    }
  }
  for (auto& [key, group] : groups_) {
    KONSUL_RETURN_IF_ERROR(tables.Work(kEntryWork));
    if (group.result == nullptr) KONSUL_RETURN_IF_ERROR(Summarize(tables, key, group));
    result->groups.push_back(group.result);
  }
  result_ = std::move(result);
  return result_;
}

}  // namespace konsul::catalog
