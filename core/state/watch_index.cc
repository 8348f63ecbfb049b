#include "core/state/watch_index.h"

#include "absl/strings/match.h"
#include "core/base/check.h"

namespace konsul::state {

WatchIndex::~WatchIndex() {
  KONSUL_CHECK(size() == 0, "somebody still watches");
  KONSUL_CHECK(followers_.empty(), "a follower outlives the watch index");
}

void WatchIndex::Add(const WatchSet& set, fiber::Continuation& continuation,
                     std::vector<Watch>& watches) {
  watches.reserve(watches.size() + set.items().size());
  for (const WatchSet::Item& item : set.items()) {
    Part& part = parts_[static_cast<size_t>(item.table)];
    const auto [it, fresh] = (item.prefix ? part.prefixes : part.keys)
                                 .try_emplace(item.key, scheduler_, part, item.prefix);
    if (fresh && item.prefix) ++part.lengths[item.key.size()];
    ++it->second.watches;
    if (changing_) Note(it->second);
    continuation.WaitIn(it->second.waiting);
    watches.push_back(Watch(this, &*it));
  }
}

void WatchIndex::Drop(Map::value_type* dropped) {
  Entry& entry = dropped->second;
  if (--entry.watches > 0) return;
  if (entry.noted) std::erase(noted_, &entry);
  // Whoever waits without a watch of his own would never be told.
  entry.waiting.WakeAll();
  Part& part = entry.part;
  if (!entry.prefix) {
    part.keys.erase(part.keys.find(dropped->first));
    return;
  }
  const auto length = part.lengths.find(dropped->first.size());
  if (--length->second == 0) part.lengths.erase(length);
  part.prefixes.erase(part.prefixes.find(dropped->first));
}

WatchIndex::Following WatchIndex::Follow(Table table,
                                         std::function<void(std::vector<std::string> keys)> changed,
                                         std::function<void()> replaced) {
  Follower follower{changed, replaced, {}};
  // The caller's own read cannot see the open transaction, and the keys that it has changed so far
  // are not kept. So the next commit counts as a replacement; the placeholder key reports it.
  if (changing_) {
    follower.keys.emplace_back();
    follower.changed = [changed = std::move(changed), replaced = std::move(replaced),
                        late = true](std::vector<std::string> keys) mutable {
      std::exchange(late, false) ? replaced() : changed(std::move(keys));
    };
  }
  return {this, followers_.emplace(table, std::move(follower))};
}

void WatchIndex::Note(Table table, absl::string_view key) {
  changing_ = true;
  const auto [first, last] = followers_.equal_range(table);
  for (auto it = first; it != last; ++it) it->second.keys.emplace_back(key);
  Part& part = parts_[static_cast<size_t>(table)];
  if (!part.keys.empty()) Note(part.keys, key);
  for (const auto& [length, count] : part.lengths) {
    if (length > key.size()) break;
    Note(part.prefixes, key.substr(0, length));
  }
}

void WatchIndex::NotePrefix(Table table, absl::string_view prefix) {
  KONSUL_CHECK(followers_.count(table) == 0, "a follower needs every key");
  Note(table, prefix);
  Part& part = parts_[static_cast<size_t>(table)];
  for (Map* map : {&part.keys, &part.prefixes}) {
    for (auto it = map->lower_bound(prefix);
         it != map->end() && absl::StartsWith(it->first, prefix); ++it) {
      Note(it->second);
    }
  }
}

void WatchIndex::Note(Map& map, absl::string_view key) {
  if (const auto it = map.find(key); it != map.end()) Note(it->second);
}

void WatchIndex::Note(Entry& entry) {
  if (!entry.noted) noted_.push_back(&entry);
  entry.noted = true;
}

void WatchIndex::Publish() {
  changing_ = false;
  for (Entry* entry : noted_) {
    entry->noted = false;
    entry->waiting.WakeAll();
  }
  noted_.clear();
  for (auto& [table, follower] : followers_) {
    if (!follower.keys.empty()) follower.changed(std::exchange(follower.keys, {}));
  }
}

void WatchIndex::Discard() {
  changing_ = false;
  for (auto& [table, follower] : followers_) follower.keys.clear();
  for (Entry* entry : noted_) entry->noted = false;
  noted_.clear();
}

void WatchIndex::PublishAll() {
  Discard();
  ++replaced_;
  for (Part& part : parts_) {
    for (Map* map : {&part.keys, &part.prefixes}) {
      for (auto& [key, entry] : *map) entry.waiting.WakeAll();
    }
  }
  for (auto& [table, follower] : followers_) follower.replaced();
}

size_t WatchIndex::size() const {
  size_t sum = 0;
  for (const Part& part : parts_) sum += part.keys.size() + part.prefixes.size();
  return sum;
}

}  // namespace konsul::state
