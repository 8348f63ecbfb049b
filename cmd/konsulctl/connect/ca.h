// konsulctl connect ca.
#ifndef KONSUL_CMD_KONSULCTL_CONNECT_CA_H_
#define KONSUL_CMD_KONSULCTL_CONNECT_CA_H_

#include <vector>

#include "cmd/konsulctl/command.h"

namespace konsul::ctl {

std::vector<Command> ConnectCaCommands();

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_CONNECT_CA_H_
