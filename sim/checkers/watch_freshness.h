// What an application relies on when it watches data: within the watcher's bound of a committed
// change, it has that change or has been warned that it may be outdated. A warning is an error,
// `X-Consul-KnownLeader: false`, or an `X-Consul-LastContact` above the client's limit. It lasts
// until the next response without one.
//
// The data is one version number that only grows, except by a restore. The bound starts again when
// a warning or an excuse ends. Does not check how long warnings last.
#ifndef KONSUL_SIM_CHECKERS_WATCH_FRESHNESS_H_
#define KONSUL_SIM_CHECKERS_WATCH_FRESHNESS_H_

#include <cstdint>
#include <map>
#include <string>

#include "core/base/time.h"
#include "sim/checkers/findings.h"

namespace konsul::checkers {

// Owned by a workload. Nothing suspends or fails. Times are the world's.
class WatchFreshness {
 public:
  static constexpr const char* kName = "watch-freshness";

  struct Watcher {
    std::string node;  // that it queries
    Duration bound{};
    // DNS cannot warn, and serves outdated records by design while its node is isolated.
    bool can_be_warned = true;
  };

  explicit WatchFreshness(Findings& findings) : findings_(findings) {}

  // This version was committed at `now` or earlier.
  void OnPublished(uint64_t version, Duration now) { published_.try_emplace(version, now); }
  void OnRestore() { published_.clear(); }

  // A response without a warning.
  void OnResponse(const std::string& client, const Watcher& watcher, uint64_t version,
                  Duration now);
  // Also for a client that ends.
  void OnWarning(const std::string& client) { trusting_.erase(client); }
  // The node is paused or slowed down now, or a monotonic clock is wrong.
  void Excuse(const std::string& node, Duration now);
  // The node may be unable to follow the leader now. Excuses only watchers that cannot be warned.
  void OnImpaired(const std::string& node, Duration now);
  void Check(Duration now);

  // How many watchers have at least this version, and no warning.
  size_t CountWith(uint64_t version) const;
  // 0 if there is none.
  uint64_t latest() const { return published_.empty() ? 0 : published_.rbegin()->first; }

 private:
  struct View {
    Watcher watcher;
    Duration since{};
    uint64_t version = 0;
  };

  Findings& findings_;
  std::map<uint64_t, Duration> published_;
  std::map<std::string, View> trusting_;  // the clients without a warning
};

}  // namespace konsul::checkers

#endif  // KONSUL_SIM_CHECKERS_WATCH_FRESHNESS_H_
