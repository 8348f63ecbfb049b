// The descriptor of the catalog (core/api/feature.h).
#ifndef KONSUL_CORE_CATALOG_FEATURE_H_
#define KONSUL_CORE_CATALOG_FEATURE_H_

#include "core/api/feature.h"
#include "core/catalog/coordinates.h"
#include "core/catalog/large_node.h"
#include "core/catalog/node.h"
#include "core/catalog/node_ids.h"
#include "core/catalog/rules.h"
#include "core/catalog/service.h"

namespace konsul::catalog {

api::Endpoints MakeEndpoints();
api::Endpoints ServiceEndpoints();
api::Endpoints HealthEndpoints();
api::Endpoints ExplainEndpoints();
api::Endpoints DependencyEndpoints();
api::Endpoints StreamEndpoints();
api::Endpoints HealthStreamEndpoints();
api::Endpoints DiscoveryEndpoints();
api::Endpoints UsageEndpoints();
void RunRegistrar(const api::TaskContext& context);
void AddRuntimes(api::Runtimes& runtimes);

struct Feature : api::Feature {
  using Commands = std::tuple<Register, Deregister, StoredCoordinate, RemoveServices>;
  using Records = std::tuple<Node, Check, Service>;
  static constexpr std::array kEndpoints = {
      &MakeEndpoints,      &ServiceEndpoints,    &HealthEndpoints,
      &ExplainEndpoints,   &DependencyEndpoints, &StreamEndpoints,
      &DiscoveryEndpoints, &UsageEndpoints,      &HealthStreamEndpoints};
  static constexpr std::array kTriggers = {&kNodeIdMigration};
  static constexpr std::array kTasks = {api::Task{"registrar", &RunRegistrar}};
  static constexpr api::Tenancy kTenancy = api::Tenancy::kScoped;
  static constexpr api::RuntimeDeclaration kRuntime = {api::kOnServers | api::kInNamespaces,
                                                       &AddRuntimes};
};

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_FEATURE_H_
