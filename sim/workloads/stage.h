// The world in which workloads run: the simulator (sim/cluster) or real processes (chaos/real).
// A workload that uses only this interface runs in both.
//
// Owned by the runner; outlives the workloads. Clients may call Now; the rest is for the runner.
#ifndef KONSUL_SIM_WORKLOADS_STAGE_H_
#define KONSUL_SIM_WORKLOADS_STAGE_H_

#include <string>

#include "absl/functional/function_ref.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/env/random.h"
#include "sim/client_host.h"

namespace konsul::sim {
class World;
}

namespace konsul::workloads {

class Stage {
 public:
  virtual ~Stage() = default;

  // Since the start of the run, unaffected by clock faults.
  virtual Duration Now() const = 0;
  // A random stream that depends only on the seed and the name.
  virtual env::Random Fork(absl::string_view name) const = 0;
  // Lets time pass until `holds` is true; false if it is not within `limit`.
  virtual bool RunUntilTrue(absl::FunctionRef<bool()> holds, Duration limit) = 0;
  // A machine that no fault targets.
  virtual sim::ClientHost& AddHost(const std::string& name, const std::string& ip) = 0;
  // True when the caller wants the run to end without a verdict.
  virtual bool Interrupted() const = 0;
  // Null on real clusters.
  virtual sim::World* simulation() = 0;
};

}  // namespace konsul::workloads

#endif  // KONSUL_SIM_WORKLOADS_STAGE_H_
