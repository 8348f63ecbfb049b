// The rows of the settings table for Consul's `ui_config` and for `chaos_results_dir`.
#ifndef KONSUL_CMD_AGENT_UI_SETTINGS_H_
#define KONSUL_CMD_AGENT_UI_SETTINGS_H_

#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "cmd/agent/config.h"
#include "cmd/agent/settings.h"
#include "net/ui/options.h"

namespace konsul::agent {

std::vector<Setting> UiSettings();

// Whether the key is `ui` or begins with `ui_`. Earlier versions ignore these whatever their value,
// so a mistake in one must not stop an agent.
bool IsUiKey(absl::string_view key);
// The warning for such a mistake; `problem` says what is wrong and where.
std::string UiWarning(absl::string_view problem);

ui::Options UiOptionsOf(const Config& config);

}  // namespace konsul::agent

#endif  // KONSUL_CMD_AGENT_UI_SETTINGS_H_
