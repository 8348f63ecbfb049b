#include "chaos/real/fabric.h"

#include "chaos/real/netem.h"
#include "chaos/real/switch.h"

namespace konsul::chaos::real {

RealSettings::Backend BackendOf(const Experiment& experiment) {
  const RealSettings::Backend named = experiment.execution.real.backend;
  if (named != RealSettings::Backend::kAuto) return named;
  for (const Fault& fault : experiment.faults) {
    const auto* network = std::get_if<NetworkChaos>(&fault.body);
    if (network != nullptr && network->action == NetworkChaos::Action::kBlackHole) {
      return RealSettings::Backend::kUserspace;
    }
  }
  return named;
}

absl::StatusOr<std::unique_ptr<Fabric>> MakeFabric(RealSettings::Backend backend,
                                                   env::Random random) {
  if (backend != RealSettings::Backend::kUserspace) {
    absl::StatusOr<std::unique_ptr<Fabric>> netem = MakeNetem();
    if (netem.ok() || backend == RealSettings::Backend::kNetem) return netem;
  }
  return MakeSwitch(random);
}

}  // namespace konsul::chaos::real
