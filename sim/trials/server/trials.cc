#include "sim/trials/trial.h"

namespace konsul::sim {

std::vector<Trial> ServerTrials() { return {}; }

}  // namespace konsul::sim
