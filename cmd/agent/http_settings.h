// The rows of the table of settings for Consul's `http_config`. The source file also defines the
// listen addresses of a Config.
#ifndef KONSUL_CMD_AGENT_HTTP_SETTINGS_H_
#define KONSUL_CMD_AGENT_HTTP_SETTINGS_H_

#include <vector>

#include "cmd/agent/settings.h"

namespace konsul::agent {

std::vector<Setting> HttpSettings();

}

#endif  // KONSUL_CMD_AGENT_HTTP_SETTINGS_H_
