#include "sim/trials/trial.h"

namespace konsul::sim {

std::vector<Trial> RaftTrials() { return {}; }

}  // namespace konsul::sim
