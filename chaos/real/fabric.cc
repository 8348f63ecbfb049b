#include "chaos/real/fabric.h"

#include "chaos/real/switch.h"

namespace konsul::chaos::real {

absl::StatusOr<std::unique_ptr<Fabric>> MakeFabric(RealSettings::Backend backend,
                                                   env::Random random) {
  if (backend == RealSettings::Backend::kNetem) {
    return absl::FailedPreconditionError("netem is not available; use real.backend: userspace");
  }
  return MakeSwitch(random);
}

}  // namespace konsul::chaos::real
