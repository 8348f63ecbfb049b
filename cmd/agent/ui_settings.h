// The rows of the settings table for Consul's `ui_config` and for `chaos_results_dir`.
#ifndef KONSUL_CMD_AGENT_UI_SETTINGS_H_
#define KONSUL_CMD_AGENT_UI_SETTINGS_H_

#include <vector>

#include "absl/status/status.h"
#include "cmd/agent/config.h"
#include "cmd/agent/settings.h"
#include "net/ui/options.h"

namespace konsul::agent {

std::vector<Setting> UiSettings();

ui::Options UiOptionsOf(const Config& config);

}  // namespace konsul::agent

#endif  // KONSUL_CMD_AGENT_UI_SETTINGS_H_
