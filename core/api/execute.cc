#include "core/api/execute.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/api/federation.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/state/level.h"

namespace konsul::api {

absl::StatusOr<state::Outcome> ExecuteBytes(Node& node, std::string command) {
  const auto execute = [&](std::string each) {
    return node.consensus.Execute(std::move(each), node.WriteDeadline());
  };
  KONSUL_ASSIGN_OR_RETURN(const std::string bytes,
                          node.replication == nullptr
                              ? execute(std::move(command))
                              : node.replication->UnderLease(std::move(command), execute));
  KONSUL_ASSIGN_OR_RETURN(state::Outcome outcome, record::Decode<state::Outcome>(bytes));
  if (!outcome.error.empty()) return absl::FailedPreconditionError(outcome.error);
  return outcome;
}

absl::Status RequireLevel(Node& node, uint64_t level) {
  if (mutation::On(Mutation::kLevelUnchecked)) return absl::OkStatus();
  const auto reached = [&] { return state::LevelOf(*node.store.Read()) >= level; };
  const Instant deadline = node.WriteDeadline();
  while (!reached()) {
    KONSUL_RETURN_IF_ERROR(
        node.consensus.ReadBarrier(server::Consistency::kDefault, deadline).status());
    if (reached()) break;
    const std::vector<std::string> behind = node.cluster.ServersBelow(level);
    if (!behind.empty()) {
      return absl::FailedPreconditionError(absl::StrCat(
          "This request needs feature level ", level,
          ". Upgrade, start, remove, or raise feature_level_max on these servers first: ",
          absl::StrJoin(behind, ", ")));
    }
    if (node.env.clock.Now() >= deadline) {
      return absl::UnavailableError(
          absl::StrCat("The leader has not committed feature level ", level, " yet"));
    }
    KONSUL_RETURN_IF_ERROR(node.env.Sleep(50ms));
  }
  return absl::OkStatus();
}

}  // namespace konsul::api
