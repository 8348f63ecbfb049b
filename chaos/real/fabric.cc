#include "chaos/real/fabric.h"

#include "chaos/real/netem.h"
#include "chaos/real/switch.h"

namespace konsul::chaos::real {

absl::StatusOr<std::unique_ptr<Fabric>> MakeFabric(RealSettings::Backend backend,
                                                   env::Random random) {
  if (backend != RealSettings::Backend::kUserspace) {
    absl::StatusOr<std::unique_ptr<Fabric>> netem = MakeNetem();
    if (netem.ok() || backend == RealSettings::Backend::kNetem) return netem;
  }
  return MakeSwitch(random);
}

}  // namespace konsul::chaos::real
