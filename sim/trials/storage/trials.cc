#include "sim/trials/trial.h"

namespace konsul::sim {

std::vector<Trial> StorageTrials() { return {}; }

}  // namespace konsul::sim
