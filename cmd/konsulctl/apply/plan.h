// Compares what is desired with the cluster, and carries out the difference. Everything suspends.
#ifndef KONSUL_CMD_KONSULCTL_APPLY_PLAN_H_
#define KONSUL_CMD_KONSULCTL_APPLY_PLAN_H_

#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cmd/client/host.h"
#include "cmd/konsulctl/apply/cluster.h"
#include "cmd/konsulctl/apply/journal.h"
#include "cmd/konsulctl/apply/model.h"

namespace konsul::ctl::apply {

struct Owner {
  std::string name;
  bool named = false;  // by -owner, and not after the source
  std::string source;  // the path or repository, and the environment
  bool adopts = false;
  bool previews = false;  // by diff, for which another source is only a warning
};

struct Plan {
  std::vector<Change> changes;  // sorted
  // The owner's inventory lists the scopes in which it may have records, so that a scope that the
  // files no longer mention is still pruned.
  Live inventory;
  std::set<Scope> listed, wanted;
  Lines warnings;
  bool has_undo = false;  // also if the run that stored it was killed before it began
};

// Writes nothing. FailedPrecondition lists every conflict, and every value that a KV schema would
// refuse.
absl::StatusOr<Plan> MakePlan(Cluster& cluster, const Owner& owner, const Desired& desired);

// As MakePlan, for writes that take no ownership and prune nothing; Execute carries them out.
absl::StatusOr<std::vector<Change>> UnownedChanges(Cluster& cluster, const Desired& desired);

// Carries out the plan, in the stages of `rollout` if it is not null. Cancelled after a signal.
// `rolled_back` is set if a rollout failed for another reason after it began to write; the error
// then says whether everything could be restored.
absl::Status Apply(Cluster& cluster, client::Host& host, const Owner& owner, const Plan& plan,
                   const Rollout* rollout, bool& rolled_back);

// The part of Apply that runs the stages.
absl::Status RollOut(Cluster& cluster, client::Host& host, const Rollout& rollout,
                     const std::vector<Change>& changes, Journal& journal, bool& rolled_back);

}  // namespace konsul::ctl::apply

#endif  // KONSUL_CMD_KONSULCTL_APPLY_PLAN_H_
