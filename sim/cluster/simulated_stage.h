// workloads::Stage in a simulated world, which must outlive it.
#ifndef KONSUL_SIM_CLUSTER_SIMULATED_STAGE_H_
#define KONSUL_SIM_CLUSTER_SIMULATED_STAGE_H_

#include <string>

#include "sim/workloads/stage.h"
#include "sim/world.h"

namespace konsul::cluster {

class SimulatedStage final : public workloads::Stage {
 public:
  explicit SimulatedStage(sim::World& world) : world_(world) {}

  Duration Now() const override { return Duration(world_.now().ns); }
  env::Random Fork(absl::string_view name) const override { return world_.Fork(name); }
  bool RunUntilTrue(absl::FunctionRef<bool()> holds, Duration limit) override {
    return world_.RunUntilTrue(holds, limit);
  }
  sim::ClientHost& AddHost(const std::string& name, const std::string& ip) override {
    return world_.AddHost(ip, {.name = name});
  }
  bool Interrupted() const override { return world_.AtLastEvent(); }
  sim::World* simulation() override { return &world_; }

 private:
  sim::World& world_;
};

}  // namespace konsul::cluster

#endif  // KONSUL_SIM_CLUSTER_SIMULATED_STAGE_H_
