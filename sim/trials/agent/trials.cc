#include "sim/trials/agent/catalog_access.h"
#include "sim/trials/agent/endpoints.h"

namespace konsul::sim {

namespace {

void CatalogAccess(TrialRun& run) {
  World world(run.seed());
  Host& host = world.AddHost("192.0.2.1");
  for (const bool acls : {true, true, true, false}) {
    agent_trials::RunProcess(run, world, host, [&](const env::Env& env) {
      agent_trials::CatalogAccess(run, env, acls).Run();
    });
  }
}

void Endpoints(TrialRun& run) {
  World world(run.seed());
  agent_trials::RunProcess(run, world, world.AddHost("192.0.2.1"),
                           [&](const env::Env& env) { agent_trials::Endpoints(run, env).Run(); });
}

}  // namespace

std::vector<Trial> AgentTrials() {
  return {
      {"agent-definitions", "service and check definitions in every spelling, and with defects",
       &agent_trials::Definitions},
      {"agent-probes", "checks of every kind, URLs and redirects against scripted peers",
       &agent_trials::Probes},
      {"agent-schedules", "when checks run, expire and deregister their service",
       &agent_trials::Schedules},
      {"agent-sync", "convergence, order and cost of anti-entropy under faults",
       &agent_trials::AntiEntropy},
      {"agent-registry", "registrations through the API, reloads and restarts",
       &agent_trials::Registry},
      {"agent-catalog", "an agent's catalog reads and writes, with ACLs, locally and by RPC",
       &CatalogAccess},
      {"agent-endpoints", "sync tokens, blocking queries and long lists of /v1/agent", &Endpoints},
      {"agent-files", "state files under I/O errors, power losses and corruption",
       &agent_trials::Files}};
}

}  // namespace konsul::sim
