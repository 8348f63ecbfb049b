// The settings of the service mesh. Earlier versions accepted any value for these keys, so a bad
// one is a warning, never an error.
#ifndef KONSUL_CMD_AGENT_MESH_SETTINGS_H_
#define KONSUL_CMD_AGENT_MESH_SETTINGS_H_

#include <vector>

#include "absl/strings/string_view.h"
#include "cmd/agent/config.h"
#include "cmd/agent/settings.h"

namespace konsul::agent {

std::vector<Setting> MeshSettings();

// Whether an invalid value of this key is only a warning.
bool IsMeshKey(absl::string_view key);

// Resolves the gRPC addresses and checks the port ranges, once all settings are applied. Adds
// warnings. Reads no files.
void CompleteMesh(Config& config);

}  // namespace konsul::agent

#endif  // KONSUL_CMD_AGENT_MESH_SETTINGS_H_
