// Keeps agents that are no servers in the catalog, as gossip tells of them: on the leader, each
// member is a node with a check that says whether it is there. Who has left is removed at once, who
// has failed after a long time. What was registered by hand stays as it is. And a server that has
// failed after its removal from the cluster is declared to have left.
//
// There may be thousands, so only those are looked at of which gossip or the catalog has said
// something new, and those where time alone may change what is to be done.
//
// All servers look, and only the leader acts: what has to be seen for a while counts from when this
// server has seen it first, whoever has led since. Otherwise a change of the leader would begin
// each wait anew, and with one every half a minute none would ever end.
#ifndef KONSUL_CORE_CATALOG_AGENTS_H_
#define KONSUL_CORE_CATALOG_AGENTS_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "core/base/log.h"
#include "core/base/time.h"
#include "core/catalog/node.h"
#include "core/env/clock.h"
#include "core/fiber/scheduler.h"
#include "core/gossip/pool.h"
#include "core/server/operator.h"
#include "core/state/table_store.h"
#include "core/state/watch_index.h"

namespace konsul::catalog {

// Part of the Registrar; on its fiber.
class Agents {
 public:
  static constexpr Duration kInterval = 1s;
  static constexpr size_t kCommandsMax = 64;
  // A server that was cut off may lead before it hears how others are by now. Until then it takes
  // nothing away from them.
  static constexpr Duration kGrace = 10s;
  // An election is no such cut: no suspicion of gossip ends in so short a time.
  static constexpr Duration kBreakMax = 3s;
  // After a restart of all servers none of them knows the agents, until these have found one.
  static constexpr Duration kReunion = 1min;
  // Of two agents with one name that was alive a moment ago, gossip may know the one before for a
  // while, when many have been away.
  static constexpr Duration kReplacement = 20s;

  // A renamed agent's former name is suspected sooner, so two that share an ID so long both run.
  static constexpr Duration kRename = 15s;
  // How long the first holder of an ID can take it back from an agent with another name.
  static constexpr Duration kIdMemory = 1h;
  // Beyond this many shared IDs, a further copy takes its ID as soon as the holder is down.
  static constexpr size_t kSharedIdsMax = 65'536;

  // References outlive it. `reap`: how long a failed member stays.
  Agents(fiber::Scheduler& scheduler, Logger& logger, gossip::Pool& pool, state::TableStore& store,
         state::WatchIndex& watches, std::string datacenter, Duration reap, size_t shared_ids_max);

  // Before each NextCommands: whether this server leads or hears the leader.
  void NoteContact(Instant now, const server::ServerStats& stats);
  // What brings the catalog closer to what is, for the leader to do. Mostly nothing, and never so
  // much that servers have to wait for long. Suspends. `servers`: who takes part in consensus.
  absl::StatusOr<std::vector<std::string>> NextCommands(const env::Clock& clock,
                                                        const server::Membership& servers);

  // Whether gossip knows the node as an agent that is no server, and there.
  bool IsUp(const Node& node) const;

 private:
  // What there is to do about a node.
  struct Finding {
    std::optional<std::string> command = std::nullopt;
    // There is nothing to do until gossip or the catalog says something new.
    bool settled = false;
  };
  static Finding Settled() { return {std::nullopt, true}; }

  bool IsTrusted(Instant now) const { return now >= in_touch_since_ + kGrace; }
  // Takes those from `doubtful` that are settled.
  absl::Status Look(Instant now, const state::ReadTxn& txn, const server::Membership& servers,
                    std::set<std::string>& doubtful, std::vector<std::string>& commands);
  // For an agent that is up; and for any other node, whose row may be gone.
  absl::StatusOr<Finding> ForMember(Instant now, const state::ReadTxn& txn,
                                    const gossip::Profile& profile,
                                    const std::set<std::string>& doubtful);
  absl::StatusOr<Finding> ForNode(Instant now, const state::ReadTxn& txn,
                                  const server::Membership& servers, const std::string& key);
  // Whether the agent may be registered, which would remove `holder`, the node that has its ID.
  bool MayTakeId(Instant now, const gossip::Profile& agent, const Node& holder);
  void ReportSharedId(Instant now, const gossip::Profile& holder, const gossip::Profile& copy);
  // Since when each look at this node has found the same that is odd: in this one, too.
  Instant SeenSince(Instant now, const std::string& node, const std::string& what);

  fiber::Scheduler& scheduler_;
  Logger& logger_;
  gossip::Pool& pool_;
  state::TableStore& store_;
  const std::string datacenter_;
  const Duration reap_;
  const size_t shared_ids_max_;
  // With the cluster: without a break since then, and last; Past(): never.
  Instant in_touch_since_ = Instant::Past(), contact_ = Instant::Past();
  uint64_t leaderships_ = 0;  // ServerStats::leaderships at the last contact
  bool leads_ = false;
  Instant next_ = Instant::Past();
  Duration asked_{};  // state::Effects::asked of this look's commands
  // Keys of the nodes that the next look is about; and which events of gossip it knows.
  std::set<std::string> doubtful_;
  uint64_t known_changes_ = 0;
  // Failed nodes stay doubtful, so a pass that restarted after each batch would be quadratic.
  std::string resume_at_;
  std::vector<std::string> failed_servers_;  // in gossip, as of known_changes_
  bool look_at_all_ = true;
  struct Oddity {
    std::string what;
    Instant since, last;
  };
  std::map<std::string, Oddity> odd_;  // by the keys of nodes
  struct SharedId {
    std::string first;  // the name of the node that had it first
    Instant since, last;
    bool both_ran = false;  // it was no rename
  };
  std::map<std::string, SharedId> shared_ids_;  // by the ID
  std::vector<state::WatchIndex::Following> following_;
};

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_AGENTS_H_
