// The descriptor of config entries and discovery chains (core/api/feature.h).
#ifndef KONSUL_CORE_MESH_CONFIG_FEATURE_H_
#define KONSUL_CORE_MESH_CONFIG_FEATURE_H_

#include <array>
#include <tuple>

#include "core/api/endpoint.h"
#include "core/api/feature.h"
#include "core/mesh/config/addresses.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/config/write.h"

namespace konsul::mesh {

api::Endpoints ConfigEndpoints();
api::Endpoints ChainEndpoints();
api::Endpoints GatewayEndpoints();
api::Endpoints InstanceEndpoints();

void AddRuntimes(api::Runtimes& runtimes);

inline constexpr state::Trigger kNamespaceEntries = {state::Table::kNamespaces, &DeleteEntriesOf};

struct Feature : api::Feature {
  using Commands = std::tuple<Write, AssignAddresses, ReleaseAddresses>;
  using Records = std::tuple<Entry, VirtualAddress>;
  static constexpr std::array kEndpoints = {&ConfigEndpoints, &ChainEndpoints, &GatewayEndpoints,
                                            &InstanceEndpoints};
  static constexpr std::array kTriggers = {&kNamespaceEntries};
  static constexpr api::Tenancy kTenancy = api::Tenancy::kNamed;
  static constexpr api::RuntimeDeclaration kRuntime = {api::kOnServers, &AddRuntimes};
};

}  // namespace konsul::mesh

#endif  // KONSUL_CORE_MESH_CONFIG_FEATURE_H_
