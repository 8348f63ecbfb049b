// The parts of the agent's model (local_workload.cc). All requests go to one node.
#ifndef KONSUL_SIM_WORKLOADS_AGENT_MODEL_H_
#define KONSUL_SIM_WORKLOADS_AGENT_MODEL_H_

#include <string>

#include "sim/workloads/episode.h"

namespace konsul::workloads::agent_model {

// Runs checks of each kind against ServeTarget, at `target`, and predicts their results and times.
void CheckProbes(Episode& episode, const std::string& node, const std::string& target);
void ServeTarget(const env::Env& env, const std::string& address);
// Changes the definition files and reloads them, beside registrations by the API.
void CheckFiles(Episode& episode, const std::string& node);
// Malformed definitions and requests.
void CheckRefusals(Episode& episode, const env::Endpoint& node);

}  // namespace konsul::workloads::agent_model

#endif  // KONSUL_SIM_WORKLOADS_AGENT_MODEL_H_
