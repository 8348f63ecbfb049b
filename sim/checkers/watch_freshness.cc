#include "sim/checkers/watch_freshness.h"

#include <algorithm>

#include "absl/strings/str_format.h"

namespace konsul::checkers {

void WatchFreshness::OnResponse(const std::string& client, const Watcher& watcher, uint64_t version,
                                Duration now) {
  trusting_.try_emplace(client, View{watcher, now}).first->second.version = version;
}

void WatchFreshness::Excuse(const std::string& node, Duration now) {
  for (auto& [client, view] : trusting_) {
    if (view.watcher.node == node) view.since = now;
  }
}

void WatchFreshness::OnImpaired(const std::string& node, Duration now) {
  for (auto& [client, view] : trusting_) {
    if (view.watcher.node == node && !view.watcher.can_be_warned) view.since = now;
  }
}

void WatchFreshness::Check(Duration now) {
  for (const auto& [client, view] : trusting_) {
    const auto missed = published_.upper_bound(view.version);
    if (missed == published_.end()) continue;
    if (now - std::max(missed->second, view.since) <= view.watcher.bound) continue;
    findings_.Report(
        kName,
        absl::StrFormat("at %.3fs %s on %s has version %d and no warning, but version %d "
                        "was committed by %.3fs, and its bound is %gs",
                        ToSeconds(now), client, view.watcher.node, view.version, missed->first,
                        ToSeconds(missed->second), ToSeconds(view.watcher.bound)));
    return;
  }
}

size_t WatchFreshness::CountWith(uint64_t version) const {
  return static_cast<size_t>(std::ranges::count_if(
      trusting_, [&](const auto& each) { return each.second.version >= version; }));
}

}  // namespace konsul::checkers
