// The `telemetry` keys and the OTEL_* variables (docs/guides/telemetry.md).
#ifndef KONSUL_CMD_AGENT_TELEMETRY_SETTINGS_H_
#define KONSUL_CMD_AGENT_TELEMETRY_SETTINGS_H_

#include <vector>

#include "cmd/agent/settings.h"

namespace konsul::agent {

std::vector<Setting> TelemetrySettings();

// Sets Config::telemetry from the keys and the variables; keys take precedence. Reads CA files.
// InvalidArgument names a bad telemetry.otlp key. A bad variable or Consul key is only a warning,
// because it may be meant for another program, and released versions start with it.
absl::Status ReadTelemetry(const Environment& environment, absl::string_view hostname,
                           Config& config);

}  // namespace konsul::agent

#endif  // KONSUL_CMD_AGENT_TELEMETRY_SETTINGS_H_
