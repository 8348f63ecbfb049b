// The trials of core/state. None suspends.
#ifndef KONSUL_SIM_TRIALS_STATE_STATE_TRIALS_H_
#define KONSUL_SIM_TRIALS_STATE_STATE_TRIALS_H_

#include <string>

#include "core/env/random.h"
#include "sim/trials/trial.h"

namespace konsul::sim::state_trials {

// A short key over two letters, so that keys and prefixes often coincide.
inline std::string DrawKey(env::Random& random, size_t length_min = 1) {
  std::string key(random.Between(length_min, 3), 'a');
  for (char& letter : key) letter = random.Chance(1, 2) ? 'a' : 'b';
  return key;
}

void Changes(TrialRun& run);
void Watches(TrialRun& run);
void Commands(TrialRun& run);
void Rows(TrialRun& run);

}  // namespace konsul::sim::state_trials

#endif  // KONSUL_SIM_TRIALS_STATE_STATE_TRIALS_H_
