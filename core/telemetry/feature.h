// The descriptor of telemetry (core/api/feature.h). It has no commands, tables or endpoints.
#ifndef KONSUL_CORE_TELEMETRY_FEATURE_H_
#define KONSUL_CORE_TELEMETRY_FEATURE_H_

#include "core/api/feature.h"

namespace konsul::telemetry {

void AddRuntimes(api::Runtimes& runtimes);
std::unique_ptr<api::Job> MakeServiceCounter(api::Node& node);

struct Feature : api::Feature {
  static constexpr std::array kLeaderTasks = {
      api::LeaderTask{"service-metrics", &MakeServiceCounter, 5s}};
  static constexpr api::RuntimeDeclaration kRuntime = {api::kOnServers | api::kOnClientAgents,
                                                       &AddRuntimes};
};

}  // namespace konsul::telemetry

#endif  // KONSUL_CORE_TELEMETRY_FEATURE_H_
