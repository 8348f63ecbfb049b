// One Konsul server: consensus driven on an environment, with its log, its state machine, its
// peers.
//
// A composition of small parts, each in a file of its own:
//   RaftDriver         owns raft::Raft, turns inputs into Ready, hands the work out
//   LogWriter          one fiber: gathers batches, appends, reports what is durable (group commit)
//   Applier            one fiber: applies what is committed, answers proposals, wakes readers
//   SnapshotTaker      one fiber: writes snapshots, compacts the log
//   SnapshotSender     on the leader: a fiber for each follower that needs a snapshot
//   SnapshotInstaller  takes in what a leader sends
//   MembershipDriver   on the leader: joins, leaves, hand-overs; one fiber that promotes learners
//   Bootstrap          one fiber, until the cluster exists: finds the other servers, agrees with
//                      them or asks them for membership
//   Transport          net/rpc, handed in
// The storage is opened by the composition root (cmd, sim/cluster) and handed in as well.
#ifndef KONSUL_CORE_SERVER_SERVER_H_
#define KONSUL_CORE_SERVER_SERVER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "core/base/ids.h"
#include "core/env/env.h"
#include "core/raft/log_storage.h"
#include "core/raft/raft.h"
#include "core/server/autopilot.h"
#include "core/server/consensus.h"
#include "core/server/contact.h"
#include "core/server/observer.h"
#include "core/server/operator.h"
#include "core/server/snapshot_options.h"
#include "core/server/snapshot_store.h"
#include "core/server/transport.h"
#include "core/server/voters.h"
#include "core/state/state_machine.h"

namespace konsul::trace {
class Tracer;
}

namespace konsul::server {

struct Options {
  NodeId id;
  ClusterId cluster;  // as stored with the identity; 0 before the bootstrap
  std::string name;
  std::string datacenter;
  env::Endpoint address;     // where peers reach our RPC port
  uint16_t gossip_port = 0;  // told to others; 0: this server does not gossip
  // How many servers begin a cluster together; 0: this one only joins a cluster that exists.
  uint32_t bootstrap_expect = 1;
  std::vector<env::Endpoint> retry_join;
  std::vector<Reached> witnessed = {};  // the peers' progress, as known before the start
  raft::Options raft;
  SnapshotOptions snapshots;
  bool read_replica = false;  // never votes
  // Reads the rules for these members from the state. May suspend.
  std::function<VotingRules(const raft::Configuration&)> voting = [](const raft::Configuration&) {
    return VotingRules();
  };
  // Committed and not applied yet; beyond this, proposals are refused.
  uint64_t apply_lag_max = 65536;
  // Room on the disk below which writes are refused; snapshots of clients sooner.
  uint64_t disk_reserve_bytes = 0;
  uint64_t level_max = 0;              // the highest feature level that this server offers
  std::string disabled_features = {};  // with commas; only passed on to other servers
  Observer* observer = nullptr;
};

// What the composition root opened. All outlive the Server.
struct Storage {
  raft::LogStorage& log;
  raft::Recovered recovered;
  state::StateMachine& state;
  SnapshotStore& snapshots;
  // Makes the cluster id durable beside the node id; suspends.
  std::function<absl::Status(ClusterId)> store_cluster;
};

class Server : public Consensus, public Operator, public TransportHandler {
 public:
  static std::unique_ptr<Server> Create(const env::Env& env, Options options, Storage storage);

  // Starts the server's fibers in `group`. The transport must be ready to send. Cancel and join the
  // group before the server or the transport is destroyed. May suspend.
  virtual void Start(Transport& transport, fiber::Group& group) = 0;

  // Before Start. `tracer` outlives the server's fibers and all requests.
  virtual void TraceWith(trace::Tracer& tracer) = 0;

  // Not OK once the server can no longer keep its promises (the log cannot be synced). It then
  // answers nothing any more; the process should end with the text. Suspends until that happens, or
  // Cancelled.
  virtual absl::Status WaitForFailure() = 0;
  // Suspends until a majority of the voters agrees on a state other than this server's, or
  // Cancelled.
  virtual absl::Status WaitForDivergence() = 0;

  // Before the server is stopped for good or for a restart: hands the leadership over, if it has
  // it, so that nobody has to wait for a time-out. Suspends; at most a second or two.
  virtual void PrepareToStop() = 0;
  // The last step of a shutdown. Becomes a non-voter if more servers vote than three,
  // bootstrap_expect and MinQuorum, so that any number of surplus servers can be stopped at once.
  // Afterwards this server ignores Raft messages. Suspends.
  virtual void GiveUpSpareVote(Instant deadline) = 0;

  // Exchanges handshakes with the server at `address`. Suspends.
  virtual absl::StatusOr<Introduction> Handshake(const env::Endpoint& address,
                                                 Instant deadline) = 0;

  // On the leader that has found it; nobody else is asked, as Operator does. Aborted when the
  // membership has changed since. Suspends until it is committed.
  virtual absl::Status Prune(const Pruning& pruning, Instant deadline) = 0;

  // Takes over the snapshot threshold and the trailing logs after a reload.
  virtual void Configure(const SnapshotOptions& snapshots) = 0;

  virtual raft::Status raft_status() const = 0;
  // The term in which this server leads; 0 if it does not.
  virtual Term LeadingTerm() const = 0;
  // Suspends until LeadingTerm differs from `seen`, or Cancelled.
  virtual absl::Status AwaitLeadingTermOtherThan(Term seen) = 0;
  // Options::disabled_features of the leader; empty if there is none.
  virtual std::string DisabledByLeader() const = 0;
  // Whether a read has timed out waiting for the state, which is still older than that timeout.
  virtual bool IsLagging() const = 0;
  virtual Contact LatestContact() = 0;

  // Where the gossip of the other members of the cluster is reached, of those that this server is
  // connected with.
  virtual std::map<NodeId, env::Endpoint> GossipOfPeers() const = 0;
};

}  // namespace konsul::server

#endif  // KONSUL_CORE_SERVER_SERVER_H_
