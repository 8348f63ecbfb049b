// What an unfinished rollout has to undo, stored in the cluster so that it outlives the process.
//
// Old values may be secret, and a rollback writes them with the owner's token. They are therefore
// encrypted and authenticated with that token. Borrows the Cluster; every method suspends.
#ifndef KONSUL_CMD_KONSULCTL_APPLY_JOURNAL_H_
#define KONSUL_CMD_KONSULCTL_APPLY_JOURNAL_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cmd/konsulctl/apply/cluster.h"
#include "cmd/konsulctl/apply/model.h"

namespace konsul::ctl::apply {

// In the order of execution. The changes of one group are undone together.
using Groups = std::vector<std::vector<Change>>;

class Journal {
 public:
  static absl::StatusOr<Journal> Read(Cluster& cluster, const std::string& owner);
  // The prefix of the keys that hold the changes. Never suspends.
  static std::string FolderOf(const std::string& owner) {
    return kOwners + ("undo/" + owner + "/");
  }

  bool unfinished() const { return unfinished_; }
  // The changes that unfinished rollouts had planned, and whether those of all could be read.
  const Groups& earlier() const { return earlier_; }
  bool complete() const { return complete_; }

  // Marks a rollout as unfinished. Returns why its changes could not be stored, or nothing.
  absl::StatusOr<std::string> Begin(const Groups& planned);
  absl::Status Clear();

 private:
  Journal(Cluster& cluster, const std::string& owner);
  absl::Status Store(const std::string& run, const Groups& planned);

  Cluster& cluster_;
  std::string marker_, folder_;
  json::array runs_;
  Groups earlier_;
  bool unfinished_ = false, complete_ = true;
};

}  // namespace konsul::ctl::apply

#endif  // KONSUL_CMD_KONSULCTL_APPLY_JOURNAL_H_
