// The first half of the liveness phase: in the first datacenter a majority alone.
#include <algorithm>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/raft/configuration.h"
#include "sim/cluster/run.h"

namespace konsul::cluster {
namespace {

// Shorter than the silence after which a leader demotes a voter (core/server/membership_driver.cc).
constexpr Duration kLastResponses = 500ms;

bool IsQuorum(const std::vector<NodeId>& servers, const raft::Configuration& configuration) {
  const auto is_majority = [&](const std::vector<raft::Member>& voters) {
    return 2 * std::ranges::count_if(voters,
                                     [&](const raft::Member& voter) {
                                       return std::ranges::count(servers, voter.id) > 0;
                                     }) >
           std::ssize(voters);
  };
  return is_majority(configuration.voters) &&
         (!configuration.joint() || is_majority(configuration.outgoing));
}

}  // namespace

// The others stay down meanwhile: a cluster that needs all of its servers to find a leader again is
// not one that survives the loss of some. Where there are agents, they live, and reach everybody
// but the core: no agent may stay with them.
bool Run::HealCore() {
  for (const auto& workload : workloads_) {
    if (!workload->Hold() || failed()) return false;
  }
  for (const auto& workload : workloads_) workload->Healed(/*all=*/false);
  // A server that alone knows of a later configuration might be needed to finish it.
  const raft::Configuration& members = oracles_[0].servers.configurations.committed();
  const Index known = oracles_[0].servers.configurations.committed_index();
  for (const auto& server : cluster_.servers(0)) {
    if (server->observer().configuration_index() > known) return false;
    // Its peers may be needed to show it what it has lost.
    if (server->rejoining()) return false;
  }
  if (members.empty() || members.joint()) return false;
  env::Random random = world_.Fork("core");
  std::vector<NodeId> core;
  for (const raft::Member& voter : members.voters) {
    core.push_back(voter.id);
    // One whose disk was wiped is a voter that never comes back: all others may be needed.
    const bool lives =
        std::any_of(cluster_.servers(0).begin(), cluster_.servers(0).end(),
                    [&](const auto& server) { return server->observer().id() == voter.id; });
    if (!lives) return false;
  }
  while (core.size() * 2 > members.voters.size() + 2) {
    core.erase(core.begin() + static_cast<ptrdiff_t>(random.Below(core.size())));
  }
  for (const auto& server : cluster_.servers(0)) {
    const NodeId id = server->observer().id();
    const bool needed = id != NodeId(0) && std::find(core.begin(), core.end(), id) != core.end();
    if (needed && server->broken()) return false;
    if (needed || !server->deployed()) continue;
    world_.Note(sim::HostId(0), 0, absl::StrCat(server->name(), " is not of the core"));
    apart_.insert(server->name());
    if (experiment_.datacenters[0].agents == 0) server->Stop(false);
  }
  for (const auto& server : cluster_.servers(0)) {
    for (const std::string& other : apart_) {
      if (apart_.contains(server->name()) || experiment_.datacenters[0].agents == 0) continue;
      world_.network().CutBoth(server->host().id(), cluster_.HostOf(other).id());
    }
  }
  context_.Phase("a majority is healed");
  // The last responses of the others can still start a change that needs them.
  world_.RunFor(kLastResponses);
  const bool judged = std::ranges::all_of(core, [&](NodeId id) {
    return std::ranges::all_of(oracles_[0].servers.configurations.InForce(id, known),
                               [&](const auto* each) { return IsQuorum(core, *each); });
  });
  if (judged) ++probes_["healed-a-core"];
  const bool works =
      judged && AwaitWorking(absl::StrCat("after ", ToSeconds(experiment_.liveness.within),
                                          " s with a healed majority only "));
  apart_.clear();
  if (experiment_.datacenters[0].agents > 0) world_.network().HealAll();
  for (const auto& server : cluster_.servers(0)) server->Start();
  return works;
}

}  // namespace konsul::cluster
