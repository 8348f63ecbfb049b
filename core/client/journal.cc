#include "core/client/journal.h"

#include <algorithm>

#include "core/base/check.h"

namespace konsul::subscription {
namespace {

constexpr size_t kEntryBytes = 64;  // besides its text

}  // namespace

void Journal::Mark(absl::string_view version) {
  const bool repeated =
      !entries_.empty() && entries_.back().is_version && entries_.back().text == version;
  if (!repeated && !version.empty()) Append(true, version);
}

void Journal::Note(absl::string_view key) {
  if (!entries_.empty()) Append(false, key);
}

void Journal::Append(bool is_version, absl::string_view text) {
  entries_.push_back({is_version, std::string(text)});
  bytes_ += kEntryBytes + text.size();
}

void Journal::Trim(size_t entries_max) {
  while (!entries_.empty() && (entries_.size() > entries_max || !entries_.front().is_version)) {
    bytes_ -= kEntryBytes + entries_.front().text.size();
    entries_.pop_front();
  }
  KONSUL_CHECK(entries_.empty() == (bytes_ == 0));
}

std::optional<std::set<std::string>> Journal::Since(absl::string_view version) const {
  const auto mark = std::find_if(entries_.rbegin(), entries_.rend(), [&](const Entry& entry) {
    return entry.is_version && entry.text == version;
  });
  if (mark == entries_.rend()) return std::nullopt;
  std::set<std::string> keys;
  for (auto it = mark.base(); it != entries_.end(); ++it) {
    if (!it->is_version) keys.insert(it->text);
  }
  return keys;
}

}  // namespace konsul::subscription
