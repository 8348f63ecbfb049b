#include "sim/trials/trial.h"

namespace konsul::sim {

std::vector<Trial> GossipTrials() { return {}; }

}  // namespace konsul::sim
