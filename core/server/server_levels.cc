// Raises the cluster's feature level once every member supports the next (core/state/level.h).
#include "core/base/status.h"
#include "core/server/server_impl.h"
#include "core/state/command.h"
#include "core/state/level.h"

namespace konsul::server {

std::vector<std::string> ServerImpl::ServersBelow(uint64_t level) const {
  std::vector<std::string> names;
  for (const raft::Member& member : driver_.raft().configuration().Members()) {
    // A server that is down may come back with an older binary.
    const bool supports = member.id == options_.id ? options_.level_max >= level
                                                   : transport_->IsConnected(member.id) &&
                                                         known_peers_.LevelOf(member.id) >= level;
    if (!supports) names.push_back(member.name);
  }
  return names;
}

bool ServerImpl::IsOutdated(NodeId peer) const {
  return known_peers_.LevelOf(peer).value_or(UINT64_MAX) < storage_.state.level();
}

absl::Status ServerImpl::RunLevelUpdate() {
  constexpr Duration kInterval = 200ms, kTimeout = 5s;
  while (storage_.state.level() < options_.level_max) {
    KONSUL_RETURN_IF_ERROR(
        driver_.AwaitChange([this] { return raft_status().role == raft::Role::kLeader; }));
    uint64_t level = options_.level_max;
    while (level > 0 && !ServersBelow(level).empty()) --level;
    if (level > storage_.state.level() &&
        ExecuteHere(state::EncodeCommand(state::RaiseLevel{level}), env_.After(kTimeout)).ok()) {
      env_.logger.Info("server", "all servers support the feature level", {{"level", level}});
    }
    KONSUL_RETURN_IF_ERROR(env_.Sleep(kInterval));
  }
  return absl::OkStatus();
}

}  // namespace konsul::server
