// The runtimes of all features (core/api/runtime.h).
#ifndef KONSUL_CORE_FEATURES_RUNTIMES_H_
#define KONSUL_CORE_FEATURES_RUNTIMES_H_

#include "core/api/runtimes.h"

namespace konsul::features {

// Adds those for the role of the node, in registry order, without starting them. Never suspends.
void CreateRuntimes(api::Runtimes& runtimes);

}  // namespace konsul::features

#endif  // KONSUL_CORE_FEATURES_RUNTIMES_H_
