// The files that auto_reload_config watches: config files and directories, certificates and keys.
#ifndef KONSUL_CMD_AGENT_WATCHED_FILES_H_
#define KONSUL_CMD_AGENT_WATCHED_FILES_H_

#include <string>
#include <vector>

#include "cmd/agent/config.h"

namespace konsul::agent {

std::vector<std::string> WatchedPaths(const Config& config);

// Changes when one of these files, or a file in one of these directories, is written, replaced,
// added or removed. Follows symbolic links, which Kubernetes swaps to update a secret. Blocks.
std::string VersionOfFiles(const std::vector<std::string>& paths);

}  // namespace konsul::agent

#endif  // KONSUL_CMD_AGENT_WATCHED_FILES_H_
