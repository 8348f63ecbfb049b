// workloads::Stage for real clusters. Each client machine is a group of fibers in the runner, with
// the network that the Target gives it.
//
// Owned by the run, and destroyed on one of its fibers. RunUntilTrue and ClientHost::Kill suspend.
#ifndef KONSUL_CHAOS_REAL_STAGE_H_
#define KONSUL_CHAOS_REAL_STAGE_H_

#include <map>
#include <memory>
#include <string>

#include "chaos/real/target.h"
#include "core/env/env.h"
#include "net/faults/faulty_env.h"
#include "sim/workloads/stage.h"

namespace konsul::chaos::real {

class RealStage final : public workloads::Stage {
 public:
  // `env` and `cluster` must outlive the stage.
  RealStage(const env::Env& env, Target& cluster, uint64_t seed);
  ~RealStage() override;

  Duration Now() const override { return env_.clock.Now() - began_; }
  env::Random Fork(absl::string_view name) const override { return env::Random(seed_).Fork(name); }
  bool RunUntilTrue(absl::FunctionRef<bool()> holds, Duration limit) override;
  sim::ClientHost& AddHost(const std::string& name, const std::string& ip) override;
  bool Interrupted() const override { return !status_.ok(); }
  sim::World* simulation() override { return nullptr; }

  // Of the machine at kControlAddress.
  const env::Env& control() const;
  // Of a client of the topology.
  sim::ClientHost& HostOf(const Member& client);
  faults::FaultyEnv& FaultsOf(const Member& client);
  void KillAll();

  // The first error of the runner itself, which ends the run.
  void Fail(const absl::Status& status) { status_.Update(status); }
  const absl::Status& status() const { return status_; }

 private:
  class Machine;

  const env::Env env_;
  Target& cluster_;
  const uint64_t seed_;
  const Instant began_;
  absl::Status status_;
  std::map<std::string, std::unique_ptr<Machine>> machines_;  // by name
};

}  // namespace konsul::chaos::real

#endif  // KONSUL_CHAOS_REAL_STAGE_H_
