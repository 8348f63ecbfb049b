// The descriptor of intentions (core/api/feature.h). They have no table or command of their own.
#ifndef KONSUL_CORE_MESH_INTENTION_FEATURE_H_
#define KONSUL_CORE_MESH_INTENTION_FEATURE_H_

#include <array>

#include "core/api/endpoint.h"
#include "core/api/feature.h"

namespace konsul::intention {

api::Endpoints MakeEndpoints();
api::Endpoints UpstreamEndpoints();
void AddRuntimes(api::Runtimes& runtimes);

struct Feature : api::Feature {
  static constexpr std::array kEndpoints = {&MakeEndpoints, &UpstreamEndpoints};
  static constexpr api::Tenancy kTenancy = api::Tenancy::kNamed;
  static constexpr api::RuntimeDeclaration kRuntime = {api::kOnServers | api::kOnClientAgents,
                                                       &AddRuntimes};
};

}  // namespace konsul::intention

#endif  // KONSUL_CORE_MESH_INTENTION_FEATURE_H_
