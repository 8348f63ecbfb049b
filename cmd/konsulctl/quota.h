// konsulctl quota and konsulctl usage.
#ifndef KONSUL_CMD_KONSULCTL_QUOTA_H_
#define KONSUL_CMD_KONSULCTL_QUOTA_H_

#include <vector>

#include "cmd/konsulctl/command.h"

namespace konsul::ctl {

std::vector<Command> QuotaCommands();

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_QUOTA_H_
