// Makes Konsul's keys and sessions a copy of Consul's during one cut-over, with their indexes,
// locks and lock delays (docs/internals/migration.md#the-cut-over).
//
// It belongs to one fiber, and its calls suspend. Errors are ready to print.
#ifndef KONSUL_CMD_KONSULCTL_BRIDGE_KEY_COPY_H_
#define KONSUL_CMD_KONSULCTL_BRIDGE_KEY_COPY_H_

#include <boost/json/array.hpp>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cmd/konsulctl/bridge/side.h"

namespace konsul::ctl::bridge {

// Without the keys and sessions that always stay in their cluster. The keys are sorted.
absl::StatusOr<std::vector<KvPair>> ReadKeys(Side& side);
absl::StatusOr<boost::json::array> ReadSessions(Side& side);
// Names the keys that Konsul cannot store.
absl::Status CheckKeyNames(Side& consul, const std::vector<KvPair>& keys);

class KeyCopy {
 public:
  // The sides outlive it.
  KeyCopy(Side& consul, Side& konsul, uint64_t attempt)
      : consul_(consul), konsul_(konsul), attempt_(attempt) {}

  // Removes the sessions that an earlier hold has left in Konsul, and reads its keys.
  absl::Status Reset();
  // Copies the keys without their lock holders. Returns those that had changed, except for those
  // whose holder has.
  absl::StatusOr<std::vector<std::string>> CopyKeys() { return Copy(/*with_locks=*/false); }
  // Shortens the list of keys that CopyAll must test for a lock delay.
  absl::Status FindDelayedKeys() { return FindDelayed().status(); }
  // Consul's sessions. It also notes their lock delays.
  absl::StatusOr<boost::json::array> Sessions();
  // Copies everything. Call it once after Reset, while writes are held.
  absl::Status CopyAll();

  size_t keys() const { return copied_.size(); }
  size_t locks() const { return holders_.size(); }
  size_t sessions() const { return sessions_; }
  uint64_t highest_index() const { return highest_index_; }
  Duration read_time() const { return read_time_; }  // of the keys, the last time

 private:
  absl::StatusOr<std::vector<std::string>> Copy(bool with_locks);
  absl::Status Import(const char* list, boost::json::array items);
  absl::StatusOr<boost::json::array> FindDelayed();
  absl::StatusOr<std::set<std::string>> TryLocks(const std::vector<std::string>& keys);

  Side &consul_, &konsul_;
  const uint64_t attempt_;
  std::vector<KvPair> copied_;                  // as Konsul has them
  std::map<std::string, std::string> holders_;  // in Consul, by key
  std::set<std::string> may_be_delayed_;
  uint64_t last_lock_mark_ = 0, highest_index_ = 0;
  size_t sessions_ = 0;
  Duration lock_delay_ = 15s;  // the longest that was seen, or Consul's default
  Duration read_time_{};
};

}  // namespace konsul::ctl::bridge

#endif  // KONSUL_CMD_KONSULCTL_BRIDGE_KEY_COPY_H_
