// konsulctl connect proxy (docs/reference/proxy.md).
#ifndef KONSUL_CMD_KONSULCTL_CONNECT_PROXY_H_
#define KONSUL_CMD_KONSULCTL_CONNECT_PROXY_H_

#include "cmd/konsulctl/command.h"

namespace konsul::ctl {

Command ConnectProxyCommand();

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_CONNECT_PROXY_H_
