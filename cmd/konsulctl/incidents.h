// `konsulctl timeline` and `konsulctl alert` (docs/guides/incidents.md). They suspend and fail as
// command.h says.
#ifndef KONSUL_CMD_KONSULCTL_INCIDENTS_H_
#define KONSUL_CMD_KONSULCTL_INCIDENTS_H_

#include <vector>

#include "cmd/konsulctl/command.h"

namespace konsul::ctl {

Command TimelineCommand();
std::vector<Command> AlertCommands();

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_INCIDENTS_H_
