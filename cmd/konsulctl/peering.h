// `konsulctl peering`, `services export` and `services exported-services`
// (docs/guides/peering.md). The commands suspend, and fail as Api::Call does.
#ifndef KONSUL_CMD_KONSULCTL_PEERING_H_
#define KONSUL_CMD_KONSULCTL_PEERING_H_

#include <vector>

#include "cmd/konsulctl/command.h"

namespace konsul::ctl {

std::vector<Command> PeeringCommands();
Command ServicesExport();
Command ServicesExported();

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_PEERING_H_
