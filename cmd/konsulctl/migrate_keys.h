// Reads and writes the keys that `konsulctl migrate copy` moves. Functions suspend, and their
// errors are for people. An Api outlives what is given it.
#ifndef KONSUL_CMD_KONSULCTL_MIGRATE_KEYS_H_
#define KONSUL_CMD_KONSULCTL_MIGRATE_KEYS_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cmd/konsulctl/api.h"
#include "cmd/konsulctl/migrate.h"

namespace konsul::ctl {

inline constexpr Duration kSourceWait = 5min;  // for a change of the other cluster
// What a follower has copied. These keys are neither copied nor deleted.
inline constexpr char kFollowerRecords[] = "konsul/migration/";

using KeyTree = std::map<std::string, KvPair>;

// With `follower`, as soon as they have changed since its last response. A follower's records are
// returned only if `prefix` is within them.
absl::StatusOr<KeyTree> ReadKeyTree(Api& api, const std::string& prefix,
                                    client::Follower* follower = nullptr);

// Writes keys in transactions. The entries must stay in place until Finish.
class KeyWriter {
 public:
  explicit KeyWriter(Api& api) : api_(api) {}

  // Without an entry, the key is deleted. With `cas`, only if it has this ModifyIndex.
  absl::Status Add(const std::string& key, const KvPair* entry,
                   std::optional<uint64_t> cas = std::nullopt);
  absl::Status Finish();
  bool HasFailed(const std::string& key) const;

  Refused refused;
  std::set<std::string> outdated;  // the keys whose `cas` did not match

 private:
  struct Change {
    std::string key;
    const KvPair* entry;
    std::optional<uint64_t> cas;
  };
  // Whether it has written all of them. Otherwise it has written none.
  absl::StatusOr<bool> WriteTogether(const std::vector<Change>& changes);
  absl::Status WriteAlone(const Change& change);

  Api& api_;
  std::vector<Change> changes_;
  size_t bytes_ = 0;
};

struct CopiedKeys {
  size_t written = 0, deleted = 0;
  Refused refused = {};

  // One line, for a source with so many keys.
  std::string Summary(size_t source_keys, bool has_conflicts = false) const;
};

// Makes the keys here equal to those of `source`, and verifies that.
absl::StatusOr<CopiedKeys> CopyKeys(const KeyTree& source, Api& api, const std::string& prefix,
                                    bool remove);
// Copies each change of `source` until an error, except to keys that were changed or locked here.
// Prints its progress and those conflicts.
absl::Status FollowKeys(Api& source, Api& api, const std::string& prefix, bool remove);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_MIGRATE_KEYS_H_
