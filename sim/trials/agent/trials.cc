#include "sim/trials/trial.h"

namespace konsul::sim {

std::vector<Trial> AgentTrials() { return {}; }

}  // namespace konsul::sim
