// The trials of core/raft. Each is a pure function of the seed and reports to `run`.
#ifndef KONSUL_SIM_TRIALS_RAFT_TRIALS_H_
#define KONSUL_SIM_TRIALS_RAFT_TRIALS_H_

#include "sim/trials/trial.h"

namespace konsul::sim::raft_trials {

void RunSteps(TrialRun& run);
void RunConfigurations(TrialRun& run);

}  // namespace konsul::sim::raft_trials

#endif  // KONSUL_SIM_TRIALS_RAFT_TRIALS_H_
