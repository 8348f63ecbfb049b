// Translates injections into requests to the agents' chaos API (docs/reference/api/chaos.md). Pure.
#ifndef KONSUL_CHAOS_REAL_AGENT_FAULTS_H_
#define KONSUL_CHAOS_REAL_AGENT_FAULTS_H_

#include <boost/json/object.hpp>
#include <string>
#include <vector>

#include "chaos/injection.h"
#include "chaos/real/target.h"

namespace konsul::chaos::real {

struct AgentFault {
  const Member* member = nullptr;  // an agent, or for network faults also a client
  boost::json::object body;        // without the lease
  // It ends by itself and must not be renewed: that could apply it again.
  bool once = false;
  const char* unit = "";  // of the agent's count
};

// The longest pause or downtime that an agent accepts.
inline constexpr Duration kOnceMax = 10min;

// Empty if no target can take the fault. `left` is the rest of the fault phase.
std::vector<AgentFault> AgentFaultsOf(const Injection& injection, const Target& cluster,
                                      Duration left);

// Makes syncs on a tmpfs take as long as configured in the topology.
AgentFault SyncLatency(const Member& member, Duration latency);

}  // namespace konsul::chaos::real

#endif  // KONSUL_CHAOS_REAL_AGENT_FAULTS_H_
