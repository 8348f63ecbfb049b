// Oracles for keys and tokens that are replicated between datacenters. A token counts as a key
// that is put once and deleted once.
//
// Written values are unique. A write with an unknown outcome may take effect at any later time, so
// it excuses whatever it could explain. Each key is judged alone: the order of changes to different
// keys is not checked.
#ifndef KONSUL_SIM_CHECKERS_REPLICATION_H_
#define KONSUL_SIM_CHECKERS_REPLICATION_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "core/base/time.h"
#include "sim/checkers/findings.h"
#include "sim/checkers/history.h"

namespace konsul::checkers {

inline constexpr const char* kConvergence = "convergence";
inline constexpr const char* kMirroredWrites = "mirrored-writes";
inline constexpr const char* kNoResurrection = "no-resurrection";
inline constexpr const char* kSharedWrites = "shared-writes";
inline constexpr const char* kReplicationProgress = "replication-progress";
inline constexpr const char* kLocalLatency = "local-latency";
inline constexpr const char* kFencing = "fencing";
inline constexpr const char* kLostWrites = "lost-writes";

// The writes that datacenters list as conflicts or as lost: datacenter, key, and value unless it
// was a deletion.
using ListedWrites = std::set<std::tuple<size_t, std::string, std::optional<std::string>>>;

// Times are the world's. Datacenters are positions in the topology.
class ReplicatedKeys {
 public:
  struct Write {
    Operation op;
    size_t datacenter = 0;  // that was asked to accept it
  };

  explicit ReplicatedKeys(Findings& findings) : findings_(findings) {}

  // A put or a delete begins. The caller enters its outcome; the reference stays valid.
  Write& Begin(const Operation& op, size_t datacenter);
  // From `now` on, keys under `prefix` may return to their values in a snapshot that was saved
  // between `from` and `to`.
  void OnRestore(const std::string& prefix, Duration from, Duration to, Duration now);
  std::vector<std::string> Keys(const std::string& prefix) const;

  // The value was written to this key. Enough for a datacenter that a restore has set back.
  void CheckWritten(const Operation& read, const char* oracle);
  // A read of a key with one writer: a datacenter never returns to an older write.
  void OnMirroredRead(const Operation& read, size_t datacenter);
  // The read reflects all writes acknowledged before `time`. `why` says who promised that.
  void CheckFresh(const Operation& read, Duration time, const char* oracle, const std::string& why);

  // A read of a shared key: a value that a datacenter has replaced never returns there.
  void OnSharedRead(const Operation& read, size_t datacenter);
  // Once all datacenters agree on `read`: no write that saw the winner lost, and each loser that no
  // other write can have seen is listed. No change crosses datacenters faster than `latency`.
  void CheckSharedEnd(const Operation& read, const ListedWrites& conflicts, Duration latency);

  // Once a DR pair agrees on `read`: the last acknowledged write is there or listed as lost. For
  // keys that only one datacenter was asked to write.
  void CheckStandbyEnd(const Operation& read, const ListedWrites& lost);

 private:
  struct Read {
    Operation op;
    size_t datacenter = 0;
    Duration floor{};  // writes acknowledged before this have been replaced
  };
  struct Key {
    std::deque<Write> writes;
    std::vector<Read> reads;
  };

  // When the earliest write began that explains `read` and was not acknowledged before `floor`.
  std::optional<Duration> Explain(const Operation& read, Duration floor);
  // The write that began last among those acknowledged before `time`; null if there is none.
  const Write* LastAcknowledged(const std::string& key, Duration time);
  // A write in `datacenter` that was acknowledged before `time` and must have seen `value`.
  const Write* Successor(const Key& key, const std::string& value, size_t datacenter,
                         Duration time) const;

  Findings& findings_;
  std::map<std::string, Key> keys_;
  std::map<std::string, Duration> restores_;  // by prefix: when the first began
};

// A datacenter of a DR pair acknowledges no write that began after the other one acknowledged a
// write in the same or a later epoch. The epoch of a write lies between those that its datacenter
// reported before and after it.
class Fencing {
 public:
  explicit Fencing(Findings& findings) : findings_(findings) {}

  // `datacenter` is 0 or 1.
  void OnAcknowledged(const Operation& write, size_t datacenter);
  // A consistent read of the DR status that began at `invoked`.
  void OnEpoch(size_t datacenter, uint64_t epoch, Duration invoked, Duration returned);

 private:
  struct Side {
    std::map<uint64_t, Duration> reported;  // when each epoch was first seen
    std::map<uint64_t, Operation> first;    // the first write acknowledged in at least each epoch
    std::vector<Operation> unjudged;
  };

  Findings& findings_;
  Side sides_[2];
};

}  // namespace konsul::checkers

#endif  // KONSUL_SIM_CHECKERS_REPLICATION_H_
