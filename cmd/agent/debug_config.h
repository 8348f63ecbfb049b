// What /v1/agent/self shows of the configuration and the process, under Consul's names. No secrets.
#ifndef KONSUL_CMD_AGENT_DEBUG_CONFIG_H_
#define KONSUL_CMD_AGENT_DEBUG_CONFIG_H_

#include <string>

#include "cmd/agent/config.h"

namespace konsul::agent {

// A JSON object, for `DebugConfig`.
std::string DebugConfig(const Config& config);

// For `Stats.runtime`.
record::Texts RuntimeStats();

}  // namespace konsul::agent

#endif  // KONSUL_CMD_AGENT_DEBUG_CONFIG_H_
