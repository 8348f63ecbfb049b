#include "sim/trials/trial.h"

namespace konsul::sim {

std::vector<Trial> CatalogTrials() { return {}; }

}  // namespace konsul::sim
