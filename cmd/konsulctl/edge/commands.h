// `konsulctl edge` and `device` (docs/reference/cli.md#edge-nodes-and-devices). They own
// nothing, and suspend and fail as command.h says.
#ifndef KONSUL_CMD_KONSULCTL_EDGE_COMMANDS_H_
#define KONSUL_CMD_KONSULCTL_EDGE_COMMANDS_H_

#include <vector>

#include "cmd/konsulctl/command.h"

namespace konsul::ctl {

std::vector<Command> EdgeCommands();

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_EDGE_COMMANDS_H_
