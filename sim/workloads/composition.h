// How workloads run together, by what each needs and disturbs (workload.h). Pure functions of the
// experiment, except for Compose. Nothing suspends or fails.
#ifndef KONSUL_SIM_WORKLOADS_COMPOSITION_H_
#define KONSUL_SIM_WORKLOADS_COMPOSITION_H_

#include <memory>
#include <string>
#include <vector>

#include "chaos/experiment.h"
#include "core/env/random.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {

// The named workloads that the experiment asks for.
std::vector<const WorkloadType*> TypesOf(const chaos::Experiment& experiment);

// Their names, and "acls", "agents" and "membership" where these are part of the run. Sorted.
std::vector<std::string> FeaturesOf(const chaos::Experiment& experiment);

// Why two of them cannot run together; empty if all can.
std::string Conflict(const chaos::Experiment& experiment);

// Notes in the context what its workloads share. The result precedes them.
std::vector<std::unique_ptr<Workload>> Compose(Context& context);

// The part of an experiment with sim.draw that one seed runs: its first item, some others that can
// run together, the agents and datacenters that they need, and the operator's actions and faults
// that they tolerate.
chaos::Experiment Draw(const chaos::Experiment& whole, env::Random random);

}  // namespace konsul::workloads

#endif  // KONSUL_SIM_WORKLOADS_COMPOSITION_H_
