// The descriptor of local services and checks (core/api/feature.h).
#ifndef KONSUL_CORE_AGENT_FEATURE_H_
#define KONSUL_CORE_AGENT_FEATURE_H_

#include "core/api/feature.h"

namespace konsul::agent {

api::Endpoints ServiceEndpoints();
api::Endpoints CheckEndpoints();

struct Feature : api::Feature {
  static constexpr std::array kEndpoints = {&ServiceEndpoints, &CheckEndpoints};
  static constexpr api::Tenancy kTenancy = api::Tenancy::kNamed;
};

}  // namespace konsul::agent

#endif  // KONSUL_CORE_AGENT_FEATURE_H_
