// The descriptor of the Eureka API (core/api/feature.h).
#ifndef KONSUL_CORE_EUREKA_FEATURE_H_
#define KONSUL_CORE_EUREKA_FEATURE_H_

#include "core/api/feature.h"

namespace konsul::eureka {

api::Endpoints LeaseEndpoints();
api::Endpoints MakeEndpoints();

struct Feature : api::Feature {
  static constexpr std::array kEndpoints = {&LeaseEndpoints, &MakeEndpoints};
  static constexpr absl::string_view kOptional = "eureka";
  static constexpr api::Tenancy kTenancy = api::Tenancy::kScoped;
};

}  // namespace konsul::eureka

#endif  // KONSUL_CORE_EUREKA_FEATURE_H_
