// Services, checks and watches of configuration files.
#ifndef KONSUL_CMD_AGENT_DEFINITIONS_H_
#define KONSUL_CMD_AGENT_DEFINITIONS_H_

#include <string>

#include "absl/status/status.h"
#include "cmd/agent/config.h"

namespace konsul::agent {

struct Defined {
  std::string origin;  // file and key, for messages
  std::string key;     // as IsDefinition has them
  std::string json;
};

// Adds it to `config`, which has its settings already. InvalidArgument says what is wrong.
absl::Status Define(const Defined& one, Config& config);

// Whether the agent would start with all of them. Looks at the data directory, which blocks.
absl::Status CheckDefinitions(const Config& config);

}  // namespace konsul::agent

#endif  // KONSUL_CMD_AGENT_DEFINITIONS_H_
