// The `topology` of an experiment (experiment.h): datacenters, their machines, and the links
// between them.
#ifndef KONSUL_CHAOS_TOPOLOGY_H_
#define KONSUL_CHAOS_TOPOLOGY_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "chaos/values.h"
#include "core/base/time.h"

namespace konsul::chaos {

using Labels = std::map<std::string, std::string>;

// A user's program that real runs start beside the cluster, as the nodes NAME-1, NAME-2...
struct Program {
  std::string name;
  std::vector<std::string> command;
  uint32_t replicas = 1;
  Labels env;
  Labels labels;
  friend bool operator==(const Program&, const Program&) = default;
};

struct Datacenter {
  std::string name = "dc1";
  uint32_t servers = 3;
  uint32_t clients = 1;
  // Further servers that do not run at the beginning; the operator adds them.
  uint32_t spares = 0;
  // Servers and clients stand in so many of them, in turn: the label `rack` is r1, r2... 0: none.
  uint32_t racks = 0;
  // Agents that are no servers. Where there are any, clients ask these only.
  uint32_t agents = 0;
  Labels labels;
  std::vector<Program> programs;

  // The labels of a node that never change while a cluster runs. `number` counts from 1.
  Labels LabelsOf(const std::string& component, const std::string& name, uint32_t number) const;
  Labels LabelsOf(const Program& program, uint32_t number) const;
  friend bool operator==(const Datacenter&, const Datacenter&) = default;
};

// The links between the machines of two datacenters, in both directions.
struct WanLink {
  DurationRange latency{20ms, 150ms};  // one way; drawn once per run and pair of datacenters
  Duration jitter = 2ms;
  uint32_t loss_ppm = 0;
  uint64_t rate = 0;  // bytes per second between two machines; 0: no limit

  friend bool operator==(const WanLink&, const WanLink&) = default;
};

struct Wan {
  // Keys that the file omits for a pair have the values of `usual`.
  struct Pair {
    std::vector<std::string> between;  // two datacenters
    WanLink link;

    friend bool operator==(const Pair&, const Pair&) = default;
  };

  WanLink usual;
  std::vector<Pair> pairs;

  const WanLink& Between(const std::string& a, const std::string& b) const;

  friend bool operator==(const Wan&, const Wan&) = default;
};

struct Defaults {
  Duration latency = 300us;
  Duration jitter = 100us;
  uint64_t disk_size = 1ull << 30;
  Duration fsync = 1ms;
  friend bool operator==(const Defaults&, const Defaults&) = default;
};

}  // namespace konsul::chaos

#endif  // KONSUL_CHAOS_TOPOLOGY_H_
