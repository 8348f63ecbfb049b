#include "core/features/runtimes.h"

#include "core/features/features.h"

namespace konsul::features {

void CreateRuntimes(api::Runtimes& runtimes) {
  All::ForEach([&](auto feature) { runtimes.Create(feature.kRuntime); });
}

}  // namespace konsul::features
