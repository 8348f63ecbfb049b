// The descriptor of /v1/browse: paged, ACL-filtered reads for user interfaces
// (docs/reference/api/browse.md). It has no commands and no tables.
#ifndef KONSUL_CORE_BROWSE_FEATURE_H_
#define KONSUL_CORE_BROWSE_FEATURE_H_

#include <array>

#include "core/api/endpoint.h"
#include "core/api/feature.h"

namespace konsul::browse {

api::Endpoints ServiceEndpoints();
api::Endpoints InstanceEndpoints();
api::Endpoints DependencyEndpoints();
api::Endpoints KvEndpoints();
api::Endpoints SessionEndpoints();
api::Endpoints AclEndpoints();
api::Endpoints ConflictEndpoints();
void AddRuntimes(api::Runtimes& runtimes);

struct Feature : api::Feature {
  static constexpr std::array kEndpoints = {
      &ServiceEndpoints, &InstanceEndpoints, &DependencyEndpoints, &KvEndpoints,
      &SessionEndpoints, &AclEndpoints,      &ConflictEndpoints};
  static constexpr api::Tenancy kTenancy = api::Tenancy::kScoped;
  static constexpr api::RuntimeDeclaration kRuntime = {api::kOnServers | api::kInNamespaces,
                                                       &AddRuntimes};
};

}  // namespace konsul::browse

#endif  // KONSUL_CORE_BROWSE_FEATURE_H_
