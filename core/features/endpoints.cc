#include "core/features/endpoints.h"

#include "core/features/features.h"

namespace konsul::features {

api::Endpoints AllEndpoints() {
  api::Endpoints all;
  All::ForEach([&](auto feature) {
    for (const auto make : feature.kEndpoints) {
      const api::Endpoints part = make();
      all.insert(all.end(), part.begin(), part.end());
    }
  });
  return all;
}

}  // namespace konsul::features
