// What an application relies on when it takes a lock: while it acts as the holder, no other process
// does, and a semaphore never has more acting holders than its limit. A holder acts from the
// response that grants the lock until its client library tells it to stop, which can be long after
// the servers have ended its session. lock_exclusion.h checks only what the servers store.
//
// A holder is not counted if one of these assumptions was violated after it sent its last
// successful request to acquire or renew:
//   - Neither its process nor the node that it queries is paused or slowed down.
//   - All monotonic clocks run, without steps, within kDriftMaxPpm of the true rate. Wall clocks
//   may
//     be arbitrarily wrong.
//   - No operator ends its session, which includes removing its node or making that node leave.
// Nor is it counted if a snapshot was restored after it requested the lock.
//
// Partitions, crashes, power loss and slow or failing disks excuse nothing. The holder is assumed
// to reach its node as long as that runs, and to stop at once when told to.
#ifndef KONSUL_SIM_CHECKERS_ACTING_HOLDERS_H_
#define KONSUL_SIM_CHECKERS_ACTING_HOLDERS_H_

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>

#include "core/base/time.h"
#include "sim/checkers/findings.h"
#include "sim/checkers/restores.h"

namespace konsul::checkers {

// Owned by a workload. Nothing suspends or fails. Times are the world's.
class ActingHolders {
 public:
  static constexpr const char* kName = "acting-holders";
  static constexpr int64_t kDriftMaxPpm = 10'000;

  struct Holder {
    std::string resource;
    size_t limit = 1;
    std::string node;      // that it queries
    Duration requested{};  // when it sent the request that granted the resource
  };

  ActingHolders(const Restores& restores, Findings& findings)
      : restores_(restores), findings_(findings) {}

  // For a client that already acts, this only counts as a renewal.
  void OnActs(const std::string& client, const Holder& holder, Duration now);
  // Both ignore a client that does not act.
  void OnRenewed(const std::string& client, Duration sent);
  void OnStops(const std::string& client) { acting_.erase(client); }
  // An assumption does not hold for the clients of this node until this time.
  void Excuse(const std::string& node, Duration until) {
    excused_[node] = std::max(excused_[node], until);
  }

  // Whether a client acquired it, or confirmed that it holds it, at `time` or later.
  bool TakenSince(const std::string& resource, Duration time) const;
  uint64_t tenures() const { return tenures_; }

 private:
  struct Tenure {
    Holder holder;
    Duration began{};
    Duration renewed{};
  };
  bool IsExcused(const Tenure& tenure) const;

  const Restores& restores_;
  Findings& findings_;
  std::map<std::string, Tenure> acting_;     // by client
  std::map<std::string, Duration> excused_;  // by node, the last time
  std::map<std::string, Duration> taken_;    // by resource, the last time
  uint64_t tenures_ = 0;
};

}  // namespace konsul::checkers

#endif  // KONSUL_SIM_CHECKERS_ACTING_HOLDERS_H_
