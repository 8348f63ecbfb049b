#include "core/features/endpoints.h"

#include <utility>

#include "core/features/features.h"

namespace konsul::features {

api::Endpoints AllEndpoints() {
  api::Endpoints all;
  All::ForEach([&](auto feature) {
    for (const auto make : feature.kEndpoints) {
      for (api::Endpoint& endpoint : make()) {
        if (endpoint.tenancy == api::Tenancy::kOfFeature) endpoint.tenancy = feature.kTenancy;
        endpoint.feature = feature.kOptional;
        all.push_back(std::move(endpoint));
      }
    }
  });
  return all;
}

}  // namespace konsul::features
