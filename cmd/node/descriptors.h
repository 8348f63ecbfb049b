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
    rpc::Places::kMax + agent::Checker::kLooksMax + 256;

// Agents that one server may be connected to, as far as an eighth of the clients' descriptors goes:
// should the others fail, it has those of the whole cluster.
inline constexpr size_t kAgentsMax = 10'000;

struct Descriptors {
  size_t agents = kAgentsMax;
  size_t clients = SIZE_MAX;
};

// Where there are few, both together get half of them.
inline Descriptors ShareOut(uint64_t all) {
  if (all == 0) return {};
  const size_t shared = all > 2 * kDescriptorsReserved ? all - kDescriptorsReserved : all / 2;
  const size_t agents = std::min(kAgentsMax, shared / 8);
  return {.agents = agents, .clients = shared - agents};
}

}  // namespace konsul::node

#endif  // KONSUL_CMD_NODE_DESCRIPTORS_H_
