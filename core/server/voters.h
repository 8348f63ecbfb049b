// Decides which members of the Raft configuration vote (docs/reference/api/operator.md#voters).
// Pure functions: nothing suspends or fails.
#ifndef KONSUL_CORE_SERVER_VOTERS_H_
#define KONSUL_CORE_SERVER_VOTERS_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/base/ids.h"
#include "core/base/time.h"

namespace konsul::server {

// The fewest voters that tolerate a failure.
inline constexpr uint64_t kVotersToTolerateOne = 3;

// The replicated settings that the choice depends on.
struct VotingRules {
  Duration stabilization{};  // how long a learner must keep up before it may vote
  bool cleanup = true;       // failed voters may be demoted
  uint64_t min_quorum = 0;
  std::string zone_tag;                 // empty: there are no redundancy zones
  std::map<NodeId, std::string> zones;  // of the members that have one
};

// A voter, or a learner that has kept up for the stabilization time.
struct Candidate {
  NodeId id;
  bool voter = false;
  bool leader = false;
  bool read_replica = false;
  Duration silence{};  // since its last response to the leader
};

// The servers that should vote. Voters that were silent for longer than `timeout` count as failed.
// The result differs from the current voters only if it has a majority that has not failed.
std::set<NodeId> ChooseVoters(std::vector<Candidate> candidates, const VotingRules& rules,
                              Duration timeout);

}  // namespace konsul::server

#endif  // KONSUL_CORE_SERVER_VOTERS_H_
