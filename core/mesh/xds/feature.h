// The descriptor of the status of xDS clients (core/api/feature.h).
#ifndef KONSUL_CORE_MESH_XDS_FEATURE_H_
#define KONSUL_CORE_MESH_XDS_FEATURE_H_

#include <array>
#include <tuple>

#include "core/api/feature.h"
#include "core/mesh/xds/report.h"

namespace konsul::xds {

api::Endpoints MakeEndpoints();
void AddRuntimes(api::Runtimes& runtimes);

struct Feature : api::Feature {
  using Commands = std::tuple<Report>;
  static constexpr std::array kEndpoints = {&MakeEndpoints};
  static constexpr std::array kTriggers = {&kReportRemoval};
  static constexpr api::Tenancy kTenancy = api::Tenancy::kScoped;
  static constexpr api::RuntimeDeclaration kRuntime = {api::kOnServers | api::kOnClientAgents,
                                                       &AddRuntimes};
};

}  // namespace konsul::xds

#endif  // KONSUL_CORE_MESH_XDS_FEATURE_H_
