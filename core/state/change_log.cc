#include "core/state/change_log.h"

#include <algorithm>
#include <utility>

#include "absl/strings/match.h"
#include "core/base/check.h"
#include "core/state/change_reader.h"
#include "core/state/table_info.h"

namespace konsul::state {
namespace {

// Of a change, beside its bytes: the strings, their memory's own overhead, its share of a group.
constexpr size_t kOverhead = 128;

size_t BytesOf(absl::string_view key, const std::optional<std::string>& row) {
  return kOverhead + key.size() + (row ? row->size() : 0);
}

}  // namespace

ChangeLog::~ChangeLog() { KONSUL_CHECK(readers_ == 0, "somebody still reads"); }

void ChangeLog::Begin(Index index) { command_ = index; }

void ChangeLog::Note(Table table, absl::string_view key, std::optional<absl::string_view> row) {
  if (!InfoOf(table).streamed) return;
  KONSUL_CHECK(command_ != Index(), "a change outside of any command");
  MarkReaders(table, key);
  FreeSome();
  if (touched_bytes_ > options_.bytes_max) {
    if (!touched_.empty()) touched_.erase(touched_.begin());
    return;
  }
  // Whoever changes many rows goes through them in order.
  const size_t before = touched_.size();
  const auto it = touched_.try_emplace(touched_.end(), {table, std::string(key)});
  if (touched_.size() == before) touched_bytes_ -= BytesOf(key, it->second);
  it->second = row ? std::optional(std::string(*row)) : std::nullopt;
  touched_bytes_ += BytesOf(key, it->second);
  if (touched_.size() > options_.changes_max) touched_bytes_ = options_.bytes_max + 1;
}

void ChangeLog::NotePrefix(Table table, absl::string_view prefix) {
  if (!InfoOf(table).streamed) return;
  KONSUL_CHECK(command_ != Index(), "a change outside of any command");
  if (touched_bytes_ <= options_.bytes_max) {
    const auto [it, fresh] = touched_.try_emplace({kRangeDeletions, RangeKey(table, prefix)});
    if (fresh) touched_bytes_ += BytesOf(it->first.second, std::nullopt);
    if (touched_.size() > options_.changes_max) touched_bytes_ = options_.bytes_max + 1;
  }
  MarkReaders(table, prefix);
  const auto part = waiting_.find(table);
  if (part == waiting_.end()) return;
  const Waiting& waiting = part->second.prefixes;
  for (auto it = waiting.lower_bound(prefix);
       it != waiting.end() && absl::StartsWith(it->first, prefix); ++it) {
    Mark(*it->second, command_);
  }
}

void ChangeLog::End(Pace& pace) {
  Group group{command_, {}, touched_bytes_};
  const bool kept = touched_bytes_ <= options_.bytes_max;
  if (kept) group.changes.reserve(touched_.size());
  while (!touched_.empty()) {
    pace.Touch(0);
    auto change = touched_.extract(touched_.begin());
    auto& [table, key] = change.key();
    if (kept) group.changes.push_back({table, std::move(key), std::move(change.mapped())});
  }
  if (group.bytes > 0) noted_.push_back(std::move(group));
  // Whoever has begun to wait until now was told apart by these.
  touched_bytes_ = 0;
  command_ = Index();
}

void ChangeLog::Publish(Index applied) {
  for (Group& group : noted_) {
    KONSUL_CHECK(group.index > end_ && group.index <= applied, "a change out of order");
    end_ = group.index;
    bytes_ += group.bytes;
    changes_ += group.changes.size();
    groups_.push_back(std::move(group));
  }
  noted_.clear();
  for (ChangeReader* reader : std::exchange(marked_, {})) {
    reader->Concern(std::exchange(reader->marked_, Index()));
  }
  end_ = applied;
  PushOut();
}

void ChangeLog::MarkReaders(Table table, absl::string_view key) {
  const auto part = waiting_.find(table);
  if (part == waiting_.end()) return;
  for (const auto& [length, count] : part->second.lengths) {
    if (length > key.size()) break;
    const auto [first, last] = part->second.prefixes.equal_range(key.substr(0, length));
    for (auto it = first; it != last; ++it) Mark(*it->second, command_);
  }
}

void ChangeLog::Mark(ChangeReader& reader, Index index) {
  // What was read before it was even applied here is no news.
  if (reader.marked_ != Index() || index <= reader.position_) return;
  reader.marked_ = index;
  marked_.push_back(&reader);
}

void ChangeLog::MarkLatecomer(ChangeReader& reader) {
  if (noted_.empty() && touched_bytes_ == 0) return;
  const Index first = noted_.empty() ? command_ : noted_.front().index;
  Mark(reader, std::max(first, reader.position_ + 1));
}

void ChangeLog::PushOut() {
  while (bytes_ > options_.bytes_max || changes_ > options_.changes_max) {
    const Group& oldest = groups_.front();
    bytes_ -= oldest.bytes;
    changes_ -= oldest.changes.size();
    floor_ = oldest.index;
    pushed_out_.push_back(std::move(groups_.front()));
    groups_.pop_front();
  }
}

void ChangeLog::FreeSome() {
  for (int i = 0; i < 4 && !pushed_out_.empty(); ++i) {
    std::vector<Change>& changes = pushed_out_.front().changes;
    changes.empty() ? pushed_out_.pop_front() : changes.pop_back();
  }
}

void ChangeLog::Discard() {
  noted_.clear();
  touched_.clear();
  touched_bytes_ = 0;
  for (ChangeReader* reader : marked_) reader->marked_ = Index();
  marked_.clear();
}

void ChangeLog::Restart(Index applied) {
  Discard();
  // They know everything up to where it ended, which matters only now.
  for (auto& [table, part] : waiting_) {
    for (auto& [prefix, reader] : part.prefixes) reader->Restarting();
  }
  if (applied < end()) ++generation_;
  end_ = applied;
  floor_ = applied;
  // A restore restarts the log of every namespace, so their changes are freed later.
  pushed_out_ = std::exchange(groups_, {});
  bytes_ = 0;
  changes_ = 0;
}

void ChangeLog::Close() {
  Restart(end());
  shared_end_ = nullptr;
  ++generation_;
}

size_t ChangeLog::FirstAfter(Index index) const {
  const auto it = std::upper_bound(groups_.begin(), groups_.end(), index,
                                   [](Index i, const Group& group) { return i < group.index; });
  return static_cast<size_t>(it - groups_.begin());
}

}  // namespace konsul::state
