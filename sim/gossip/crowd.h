// A pool too large for GossipPool, whose memory grows with the square of its size.
//
// Five servers run gossip::Gossip with the whole member list. The agents are a model: they probe
// a random member each second, and relay news with the real queue, fanout and retransmit limit.
// They keep only the news they heard, exchange no full states, and leave it to the servers to end a
// suspicion. Packets take 50 ms, and 1% are lost. A run is a pure function of its arguments.
#ifndef KONSUL_SIM_GOSSIP_CROWD_H_
#define KONSUL_SIM_GOSSIP_CROWD_H_

#include <cstddef>
#include <cstdint>
#include <optional>

#include "core/base/time.h"

namespace konsul::sim {

inline constexpr size_t kCrowdServers = 5;
inline constexpr size_t kCrowdKilled = 10;
inline constexpr size_t kCrowdMin = 100;

struct CrowdResult {
  // From the kill until every server, and every member, knows all failures. Nothing: not within
  // three minutes.
  std::optional<Duration> servers_know, all_know;
  size_t members_up = 0;  // in the end, on the server that counts the fewest
  double packets = 0;     // sent per member and second until then
  double bytes = 0;
};
// Kills kCrowdKilled agents at once. `members` is at least kCrowdMin.
CrowdResult SimulateCrowd(uint64_t seed, size_t members);

}  // namespace konsul::sim

#endif  // KONSUL_SIM_GOSSIP_CROWD_H_
