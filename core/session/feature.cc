#include "core/session/feature.h"

#include "core/api/execute.h"
#include "core/server/server.h"
#include "core/session/expirer.h"

namespace konsul::session {

void RunExpirer(const api::TaskContext& context) {
  // A leader counts as known as long as this server hears from it.
  const auto leader_state = [&]() -> Expirer::LeaderState {
    const server::ServerStats stats = context.server.Stats();
    return {.is_leader = stats.role == raft::Role::kLeader,
            .leader_known =
                stats.leader != NodeId() && stats.last_contact < context.raft.election_timeout,
            .applied = stats.applied,
            .commit = stats.commit};
  };
  const env::Env& env = context.node.env;
  Expirer expirer({env.clock, env.scheduler, env.logger}, context.node.consensus,
                  context.node.store, context.watches, leader_state,
                  context.raft.clock_drift_max_ppm);
  expirer.Run();
}

absl::Status SweepRemainders(api::Node& node) {
  return api::ExecuteAsServer(node, Sweep()).status();
}

}  // namespace konsul::session
