#include "sim/trials/trial.h"

namespace konsul::sim {

std::vector<Trial> AclTrials() { return {}; }

}  // namespace konsul::sim
