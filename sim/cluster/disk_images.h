// Earlier images of the disks of servers and agents, for rollbacks. They are taken throughout the
// fault phase, because triggers and targets are not known in advance; only if the experiment has a
// rollback, and without a change to the trace.
//
// Owned by the injector; everything referred to must outlive it. Not for fibers.
#ifndef KONSUL_SIM_CLUSTER_DISK_IMAGES_H_
#define KONSUL_SIM_CLUSTER_DISK_IMAGES_H_

#include <deque>
#include <map>
#include <string>

#include "chaos/experiment.h"
#include "sim/cluster/cluster.h"
#include "sim/world.h"

namespace konsul::cluster {

class DiskImages {
 public:
  static constexpr Duration kInterval = 100ms;

  DiskImages(sim::World& world, Cluster& cluster, const chaos::Experiment& experiment)
      : world_(world), cluster_(cluster), experiment_(experiment) {}

  // At the start of the fault phase.
  void Begin();
  // The newest image that is at least `age` old, or else the oldest. Of a server only those count
  // that were taken after it had joined under its present ID. Null if there is none.
  sim::DiskImage Find(const std::string& name, Duration age);

 private:
  struct Taken {
    sim::Time at;
    NodeId server;  // 0 for an agent
    sim::DiskImage image;
  };

  void TakeUntil(sim::Time end);
  NodeId IdOf(const std::string& name);

  sim::World& world_;
  Cluster& cluster_;
  const chaos::Experiment& experiment_;
  std::map<std::string, std::deque<Taken>> taken_;  // by node, oldest first
};

}  // namespace konsul::cluster

#endif  // KONSUL_SIM_CLUSTER_DISK_IMAGES_H_
