// Changes of the membership, on the leader: servers that join, servers that leave, learners that
// have caught up, and handing over. Errors are as of Operator; Unavailable when this server does
// not lead (any more), and then the request may be made again.
#ifndef KONSUL_CORE_SERVER_MEMBERSHIP_DRIVER_H_
#define KONSUL_CORE_SERVER_MEMBERSHIP_DRIVER_H_

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "core/env/env.h"
#include "core/raft/configuration.h"
#include "core/server/applier.h"
#include "core/server/autopilot.h"
#include "core/server/operator.h"
#include "core/server/raft_driver.h"
#include "core/server/voters.h"

namespace konsul::server {

class MembershipDriver {
 public:
  using ReadRules = std::function<VotingRules(const raft::Configuration&)>;  // may suspend
  using IsReplica = std::function<bool(NodeId)>;

  MembershipDriver(const env::Env& env, const raft::Options& options, RaftDriver& driver,
                   Applier& applier, ReadRules rules, IsReplica is_replica);

  // Each suspends until the change is committed and no other is under way. A member that comes with
  // another address gets that.
  absl::Status Add(const raft::Member& member, Instant deadline);
  absl::Status Remove(NodeId id, size_t voters_min, Instant deadline);
  // For a voter that shuts down. Does nothing unless `voters_min` and MinQuorum voters remain.
  // Waits up to an election timeout or half of the remaining time to learn who has failed.
  absl::Status DemoteSpare(NodeId id, uint64_t voters_min, Instant deadline);
  absl::Status Prune(const Pruning& pruning, Instant deadline);
  absl::Status Transfer(NodeId to, Instant deadline);

  // The fiber that promotes and demotes servers as ChooseVoters says, until cancelled.
  absl::Status Run();

  // The membership as this server sees it.
  Membership Current() const;

 private:
  // Makes the wanted configuration out of the one in force; returns it unchanged when there is
  // nothing to do.
  using Change = absl::FunctionRef<absl::StatusOr<raft::Configuration>(raft::Configuration)>;
  absl::Status Apply(Change change, Instant deadline);
  absl::Status AwaitQuorumOf(const raft::Configuration& target, Instant deadline);
  std::vector<std::string> SilentSince(Instant begin, const raft::Configuration& target) const;
  // Suspends until the configuration in force is committed here and not joint.
  absl::Status AwaitFinal(Instant deadline);
  bool MayChangeVoters() const;
  absl::Status UpdateVoters();
  void AdvanceRounds(const VotingRules& rules);
  std::vector<Candidate> Candidates() const;
  bool KnowsWhoFailed(const std::vector<Candidate>& candidates,
                      const std::set<NodeId>& chosen) const;
  raft::Configuration WithVoters(raft::Configuration target, const std::set<NodeId>& chosen,
                                 const VotingRules& rules) const;
  bool AwaitsMove(const raft::Member& learner) const;

  const env::Env env_;
  const raft::Options options_;
  RaftDriver& driver_;
  Applier& applier_;
  const ReadRules rules_;
  const IsReplica is_replica_;
  // For each learner: the end of the log when the present round of catching up began, when that
  // was, and since when it has kept up.
  struct Round {
    Index target;
    Instant began;
    std::optional<Instant> well_since = std::nullopt;
    std::optional<Instant> ready_since = std::nullopt;  // the start of the round that made it ready
  };
  std::map<NodeId, Instant> stopping_;  // earlier responses may be of a server that has stopped
  std::map<NodeId, Round> rounds_;
  Term term_;  // of rounds_
};

}  // namespace konsul::server

#endif  // KONSUL_CORE_SERVER_MEMBERSHIP_DRIVER_H_
