#include "sim/cluster/endpoints.h"

#include "core/base/check.h"
#include "core/features/endpoints.h"

namespace konsul::cluster {
namespace {

constexpr const char* kExempt[] = {
    // They are about a real process: its memory, its log, its files and faults injected into it.
    "agentMetricsHistory", "agentMonitor", "chaosRunList", "chaosRunRead", "agentChaosList",
    "agentChaosPut", "agentChaosDelete",
    // They need an OIDC, SAML or LDAP provider, and users that it has signed in.
    "aclOidcAuthUrl", "aclOidcCallback", "aclSamlMetadata", "aclSyncNow", "aclUserRead",
    "aclUserDelete",
    // The operator uses other routes to the same operations.
    "clusterJoin", "clusterLeave", "clusterLeavePut", "clusterSnapshot"};

}  // namespace

std::set<std::string> RequiredEndpoints() {
  std::set<std::string> names;
  for (const api::Endpoint& endpoint : features::AllEndpoints()) names.emplace(endpoint.name);
  for (const char* name : kExempt) KONSUL_CHECK(names.erase(name) == 1, "no endpoint is ", name);
  return names;
}

}  // namespace konsul::cluster
