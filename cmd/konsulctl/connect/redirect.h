// `connect redirect-traffic`: the nftables rules of a transparent proxy
// (docs/guides/transparent-proxy.md).
#ifndef KONSUL_CMD_KONSULCTL_CONNECT_REDIRECT_H_
#define KONSUL_CMD_KONSULCTL_CONNECT_REDIRECT_H_

#include "cmd/konsulctl/command.h"

namespace konsul::ctl {

Command ConnectRedirectCommand();

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_CONNECT_REDIRECT_H_
