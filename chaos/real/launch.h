// The command lines and environments of the processes of a started cluster.
#ifndef KONSUL_CHAOS_REAL_LAUNCH_H_
#define KONSUL_CHAOS_REAL_LAUNCH_H_

#include <string>
#include <vector>

#include "chaos/real/process.h"
#include "chaos/real/target.h"
#include "core/env/env.h"

namespace konsul::chaos::real {

// The management token of the cluster; empty if its workloads need no ACLs.
std::string TokenOf(const Experiment& experiment);

// For a server or agent. A server without `bootstrap` only joins.
std::vector<std::string> AgentCommand(const std::string& konsul, const Target& cluster,
                                      const Member& member, const std::string& data,
                                      bool bootstrap);

// The variables that locate the cluster for a program or probe in this datacenter. `number`, from
// 1, spreads replicas over the agents.
std::map<std::string, std::string> ClientEnvironment(const Target& cluster, size_t datacenter,
                                                     uint32_t number);

// Runs the process of an exec probe until it ends or its timeout passes. Suspends.
absl::Status RunProbe(const env::Env& env, const Probe& probe, Process::Spec spec);

// The last line of a log, for errors.
std::string LastLine(const std::string& log);

}  // namespace konsul::chaos::real

#endif  // KONSUL_CHAOS_REAL_LAUNCH_H_
