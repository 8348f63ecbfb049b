// Keeps the members in the catalog: the leader registers each as a node, with a check that says
// whether it can be reached, and removes those that left. Sessions depend on that check unless
// their creators say otherwise.
//
// Of servers consensus knows best, and soonest: who takes part, and whom the leader hears. All
// others are known by gossip (agents.h).
#ifndef KONSUL_CORE_CATALOG_REGISTRAR_H_
#define KONSUL_CORE_CATALOG_REGISTRAR_H_

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/base/log.h"
#include "core/base/time.h"
#include "core/catalog/agents.h"
#include "core/env/clock.h"
#include "core/fiber/scheduler.h"
#include "core/server/consensus.h"
#include "core/server/operator.h"
#include "core/state/table_store.h"

namespace konsul::catalog {

// Owned by the composition root, with one fiber in Run.
class Registrar {
 public:
  // How often the leader looks.
  static constexpr Duration kInterval = 200ms;
  // A server that was not heard for so long is not alive...
  static constexpr Duration kSilenceMax = 10s;
  // ... but only when the leader has looked as often in that time: one that was stopped itself for
  // a while hears of the others soon, and must not end sessions before.
  static constexpr int kSilentLooksMax = kSilenceMax / kInterval;

  // All outlive it. `version` is that of the program, which it tells of all servers.
  struct World {
    const env::Clock& clock;
    fiber::Scheduler& scheduler;
    Logger& logger;
    server::Consensus& consensus;
    server::Operator& cluster;
    state::TableStore& store;
    state::WatchIndex& watches;
  };
  Registrar(const World& world, std::string datacenter, std::string version)
      : world_(world), datacenter_(std::move(datacenter)), version_(std::move(version)) {}

  // Before Run. `pool` outlives it; `reap`: how long a member that has failed stays.
  void Follow(gossip::Pool& pool, Duration reap, size_t shared_ids_max = Agents::kSharedIdsMax) {
    pool_ = &pool;
    agents_.emplace(world_.scheduler, world_.logger, pool, world_.store, world_.watches,
                    datacenter_, reap, shared_ids_max);
  }

  // Until the calling fiber is cancelled.
  void Run();

 private:
  // The next command that brings the catalog closer to what is; nothing when it is right.
  std::optional<std::string> NextCommand(const server::Membership& members);
  // The ID that the catalog is to show for a server; `node` is its row, if it has one.
  std::string IdToShow(const state::ReadTxn& tables, const raft::Member& server,
                       const std::optional<Node>& node) const;
  // Removes a node that was a server and is no member any more.
  absl::StatusOr<std::optional<Deregister>> FindGone(const state::ReadTxn& tables,
                                                     const server::Membership& members) const;
  // Once in each leadership: the tables may lack what earlier leaders have written, and a node that
  // seems to be in the way may be gone, with the right one in its place.
  absl::Status CatchUp();
  absl::Status Update();
  // On all servers.
  absl::Status UpdateAgents(const server::Membership& members);
  // This server leads, and has caught up since.
  bool MayAct() const;
  absl::Status Execute(const std::string& command, Instant deadline);
  // Once in each interval.
  void CountSilence(const server::Membership& members);
  bool IsAlive(const server::Peer& peer) const;
  // Whether it is down, and another member with its name is alive.
  bool IsSuperseded(const server::Peer& peer, const server::Membership& members) const;

  const World world_;
  const gossip::Pool* pool_ = nullptr;
  const std::string datacenter_, version_;
  uint64_t caught_up_ = 0;              // in which leadership, by ServerStats::leaderships
  std::map<NodeId, int> silent_looks_;  // one after the other, while this server leads
  std::optional<Agents> agents_;        // where there is gossip
};

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_REGISTRAR_H_
