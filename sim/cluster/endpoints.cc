#include "sim/cluster/endpoints.h"

#include "core/base/check.h"
#include "core/features/endpoints.h"

namespace konsul::cluster {
namespace {

constexpr const char* kExempt[] = {
    // They are about a real process: its log, its files and faults injected into it.
    "agentMonitor", "chaosRunList", "chaosRunRead", "agentChaosList", "agentChaosPut",
    "agentChaosDelete",
    // Simulated servers join by themselves.
    "clusterJoin"};

}  // namespace

std::set<std::string> RequiredEndpoints() {
  std::set<std::string> names;
  for (const api::Endpoint& endpoint : features::AllEndpoints()) names.emplace(endpoint.name);
  for (const char* name : kExempt) KONSUL_CHECK(names.erase(name) == 1, "no endpoint is ", name);
  return names;
}

}  // namespace konsul::cluster
