#include "core/gossip/broadcasts.h"

#include <iterator>

#include "core/base/check.h"

namespace konsul::gossip {

void Broadcasts::Add(News news) {
  const Place place{0, -++arrivals_};
  const auto [known, is_new] = by_name_.try_emplace(news.name, place);
  if (!is_new) {
    queue_.erase(known->second);
    known->second = place;
  }
  const size_t bytes = WireBytesMax(news);
  queue_.emplace(place, Item{std::move(news), bytes});
  KONSUL_CHECK(queue_.size() == by_name_.size());
}

void Broadcasts::Take(size_t bytes, uint32_t limit, std::vector<News>& out) {
  std::vector<Place> taken;
  int misfits = 0;
  for (auto it = queue_.begin(); it != queue_.end() && misfits < kMisfitsMax; ++it) {
    if (it->second.bytes > bytes) {
      ++misfits;
      continue;
    }
    bytes -= it->second.bytes;
    out.push_back(it->second.news);
    taken.push_back(it->first);
  }
  for (const Place& place : taken) {
    auto node = queue_.extract(place);
    const std::string& name = node.mapped().news.name;
    ++node.key().first;
    if (node.key().first >= limit) {
      by_name_.erase(name);
    } else {
      by_name_[name] = node.key();
      queue_.insert(std::move(node));
    }
  }
}

void Broadcasts::DropOneBut(absl::string_view name) {
  for (auto it = queue_.rbegin(); it != queue_.rend(); ++it) {
    if (it->second.news.name == name) continue;
    by_name_.erase(it->second.news.name);
    queue_.erase(std::next(it).base());
    return;
  }
}

}  // namespace konsul::gossip
