// konsulctl connect status.
#ifndef KONSUL_CMD_KONSULCTL_CONNECT_STATUS_H_
#define KONSUL_CMD_KONSULCTL_CONNECT_STATUS_H_

#include "cmd/konsulctl/command.h"

namespace konsul::ctl {

Command ConnectStatusCommand();

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_CONNECT_STATUS_H_
