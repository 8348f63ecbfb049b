// konsulctl connect envoy, and connect grpc for proxyless clients.
#ifndef KONSUL_CMD_KONSULCTL_CONNECT_ENVOY_H_
#define KONSUL_CMD_KONSULCTL_CONNECT_ENVOY_H_

#include <vector>

#include "cmd/konsulctl/command.h"

namespace konsul::ctl {

Command ConnectEnvoyCommand();
std::vector<Command> ConnectGrpcCommands();

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_CONNECT_ENVOY_H_
