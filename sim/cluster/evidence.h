// Counts what each fault of an experiment affected in the simulator. It only reads counters, so it
// does not change the trace.
//
// Owned by the runner; `world` and `cluster` must outlive it. Not for fibers.
#ifndef KONSUL_SIM_CLUSTER_EVIDENCE_H_
#define KONSUL_SIM_CLUSTER_EVIDENCE_H_

#include <map>
#include <vector>

#include "chaos/injection.h"
#include "sim/cluster/cluster.h"
#include "sim/world.h"

namespace konsul::cluster {

class Evidence {
 public:
  Evidence(sim::World& world, Cluster& cluster, const chaos::Experiment& experiment);

  // Before the injector applies it.
  void Note(const chaos::Injection& injection);
  // In the order of the experiment's faults. Complete once all injections have ended.
  const std::vector<chaos::Effect>& effects() const { return effects_; }

 private:
  struct Reading {
    uint64_t value = 0;
    const char* unit = "";
  };
  struct Begun {
    chaos::Injection injection;
    uint64_t value = 0;
  };

  // The counter that grows while the injection has an effect; no unit if there is none.
  Reading Read(const chaos::Injection& injection);

  sim::World& world_;
  Cluster& cluster_;
  std::map<uint64_t, Begun> running_;  // by injection ID
  std::vector<chaos::Effect> effects_;
};

}  // namespace konsul::cluster

#endif  // KONSUL_SIM_CLUSTER_EVIDENCE_H_
