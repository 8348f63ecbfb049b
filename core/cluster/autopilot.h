// Keeps servers that are gone from counting, on the leader. As soon as the others can afford more
// failures without them, they lose their votes, which they get back by themselves when they are
// back and have caught up. Who has no vote and does not come back is removed.
//
// So a server may be away for as long as it likes: where it is missed, its place stays free, and
// where another one has taken its place, it counts as one more when it is back. Consul removes it
// (https://developer.hashicorp.com/consul/docs/manage/scale/autopilot), which here it could not
// come back from: docs/internals/decisions/0008-an-id-is-used-once.md.
#ifndef KONSUL_CORE_CLUSTER_AUTOPILOT_H_
#define KONSUL_CORE_CLUSTER_AUTOPILOT_H_

#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "core/api/node.h"
#include "core/server/autopilot.h"
#include "core/server/voters.h"

namespace konsul::cluster {

// The rules for `members` in this state; `first` holds until the configuration is changed. A
// server's zone is in its node metadata in the catalog. May suspend, as any read of `txn`.
server::VotingRules VotingRulesOf(const state::ReadTxn& txn, const server::AutopilotConfig& first,
                                  const std::vector<raft::Member>& members);

// Owned by the composition root, with one fiber in Run.
class Autopilot {
 public:
  static constexpr Duration kInterval = 1s;
  // A server is gone when neither gossip nor the leader has heard of it in so many looks, one after
  // the other. That is counted, not measured: a leader that stood still itself hears of the others
  // soon, and so does one that has only just been elected.
  static constexpr int kLooks = 10;

  // As server::Server has it.
  using Prune = std::function<absl::Status(const server::Pruning& pruning, Instant deadline)>;

  // `node` outlives it and gossips. `reap`: how long a server without a vote may be gone.
  Autopilot(api::Node& node, Duration reap, Prune prune)
      : node_(node), reap_(reap), prune_(std::move(prune)) {}

  // Until the calling fiber is cancelled.
  void Run();

 private:
  absl::Status Look();
  bool IsMissing(const server::Peer& peer) const;
  Duration GoneFor(const server::Peer& peer) const;

  api::Node& node_;
  const Duration reap_;
  const Prune prune_;
  std::map<NodeId, int> missing_;  // in how many looks, while this server leads
};

}  // namespace konsul::cluster

#endif  // KONSUL_CORE_CLUSTER_AUTOPILOT_H_
