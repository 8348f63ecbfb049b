#include "sim/trials/trial.h"

namespace konsul::sim {

std::vector<Trial> StateTrials() { return {}; }

}  // namespace konsul::sim
