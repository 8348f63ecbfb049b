// Runs a script (docs/reference/script.md): variables, blocks, retries and expectations.
#ifndef KONSUL_SIM_SCRIPT_INTERPRETER_H_
#define KONSUL_SIM_SCRIPT_INTERPRETER_H_

#include <cstdint>
#include <string>
#include <vector>

#include "core/env/env.h"
#include "sim/script/nodes.h"
#include "sim/script/syntax.h"

namespace konsul::script {

class Mock;

struct Outcome {
  std::vector<std::string> failures;  // each with its line
  uint64_t checked = 0;               // expectations
};

// Applies and removes the `set` steps at the start. For before the nodes start; never suspends.
absl::Status Prepare(Steps& steps, const Nodes& nodes, const Mock& mock, const std::string& root);

// `root` is the management token. Suspends until the script ends, or has failed several times.
Outcome Run(const env::Env& env, const Steps& steps, const Nodes& nodes, Mock& mock,
            const std::string& root);

}  // namespace konsul::script

#endif  // KONSUL_SIM_SCRIPT_INTERPRETER_H_
