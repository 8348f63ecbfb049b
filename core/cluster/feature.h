// The descriptor of cluster operations (core/api/feature.h).
#ifndef KONSUL_CORE_CLUSTER_FEATURE_H_
#define KONSUL_CORE_CLUSTER_FEATURE_H_

#include "core/api/feature.h"
#include "core/server/autopilot.h"
#include "core/state/level.h"

namespace konsul::cluster {

api::Endpoints AgentEndpoints();
api::Endpoints AutopilotEndpoints();
api::Endpoints ChaosEndpoints();
api::Endpoints ClusterEndpoints();
api::Endpoints OperatorEndpoints();
api::Endpoints PoolEndpoints();
api::Endpoints KeyringEndpoints();
api::Endpoints CoordinateEndpoints();
api::Endpoints UiEndpoints();
void RunAutopilot(const api::TaskContext& context);
void AddRuntimes(api::Runtimes& runtimes);
std::unique_ptr<api::Job> MakeStaleMarker(api::Node& root);

struct Feature : api::Feature {
  using Commands = std::tuple<server::ConfigureAutopilot, state::RaiseLevel>;
  static constexpr std::array kEndpoints = {
      &AgentEndpoints,      &AutopilotEndpoints, &ClusterEndpoints,
      &OperatorEndpoints,   &PoolEndpoints,      &KeyringEndpoints,
      &CoordinateEndpoints, &ChaosEndpoints,     &UiEndpoints};
  static constexpr std::array kTasks = {api::Task{"autopilot", &RunAutopilot}};
  static constexpr std::array kLeaderTasks = {
      api::LeaderTask{.name = "stale-results", .make = &MakeStaleMarker, .interval = 10s}};
  static constexpr api::RuntimeDeclaration kRuntime = {api::kOnServers | api::kOnClientAgents,
                                                       &AddRuntimes};
};

}  // namespace konsul::cluster

#endif  // KONSUL_CORE_CLUSTER_FEATURE_H_
