// `troubleshoot upstreams`, `proxy` and `ports` (docs/guides/transparent-proxy.md).
#ifndef KONSUL_CMD_KONSULCTL_CONNECT_TROUBLESHOOT_H_
#define KONSUL_CMD_KONSULCTL_CONNECT_TROUBLESHOOT_H_

#include <vector>

#include "cmd/konsulctl/command.h"

namespace konsul::ctl {

std::vector<Command> TroubleshootCommands();

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_CONNECT_TROUBLESHOOT_H_
