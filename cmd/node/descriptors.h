// How a server shares out its file descriptors. Pure.
#ifndef KONSUL_CMD_NODE_DESCRIPTORS_H_
#define KONSUL_CMD_NODE_DESCRIPTORS_H_

#include <algorithm>
#include <cstdint>

#include "core/agent/checker.h"
#include "net/rpc/places.h"

namespace konsul::node {

// Descriptors that clients leave to others: connections of servers, checks, the log, tables and
// snapshots.
inline constexpr uint64_t kDescriptorsReserved =
    rpc::Places::kMax + agent::Checker::kLooksMax + agent::Means::kConnectionsMax + 256;

// Agents that one server may be connected to: those of the largest datacenter, while only two of
// its servers are left.
inline constexpr size_t kAgentsMax = 50'000;

struct Descriptors {
  size_t agents = kAgentsMax;
  size_t clients = SIZE_MAX;
};

// For agents and clients together. Where there are few, that is half of them.
inline size_t SharedDescriptors(uint64_t all) {
  return all > 2 * kDescriptorsReserved ? all - kDescriptorsReserved : all / 2;
}

// `all` 0: unlimited. `agents` is below SharedDescriptors(all); 0: an eighth of that.
inline Descriptors ShareOut(uint64_t all, size_t agents) {
  if (all == 0) return {};
  const size_t shared = SharedDescriptors(all);
  if (agents == 0) agents = std::min(kAgentsMax, shared / 8);
  return {.agents = agents, .clients = shared - agents};
}

}  // namespace konsul::node

#endif  // KONSUL_CMD_NODE_DESCRIPTORS_H_
