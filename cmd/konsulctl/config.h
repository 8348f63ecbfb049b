// `konsulctl config`: the config entries of the service mesh.
#ifndef KONSUL_CMD_KONSULCTL_CONFIG_H_
#define KONSUL_CMD_KONSULCTL_CONFIG_H_

#include <vector>

#include "cmd/konsulctl/command.h"

namespace konsul::ctl {

std::vector<Command> ConfigCommands();

// Whether entries of this kind apply to all namespaces, and so exist only in the default one.
bool IsMeshWide(absl::string_view kind);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_CONFIG_H_
