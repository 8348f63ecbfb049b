#include "sim/trials/trial.h"

namespace konsul::sim {

std::vector<Trial> FederationTrials() { return {}; }

}  // namespace konsul::sim
