// `konsulctl kv schema`: the JSON Schemas of KV prefixes.
#ifndef KONSUL_CMD_KONSULCTL_KV_SCHEMA_H_
#define KONSUL_CMD_KONSULCTL_KV_SCHEMA_H_

#include <vector>

#include "cmd/konsulctl/command.h"

namespace konsul::ctl {

std::vector<Command> KvSchemaCommands();

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_KV_SCHEMA_H_
