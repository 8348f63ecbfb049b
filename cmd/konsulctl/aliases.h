// Finds the command of a command line. Earlier names of commands, and the standard verbs for
// Consul's commands, work as aliases that the help does not list. Pure functions.
#ifndef KONSUL_CMD_KONSULCTL_ALIASES_H_
#define KONSUL_CMD_KONSULCTL_ALIASES_H_

#include <optional>

#include "cmd/konsulctl/usage.h"

namespace konsul::ctl {

// `args` with a leading alias replaced by what it stands for, which may include flags.
Words ExpandAlias(Words args);

struct Invocation {
  Command command;
  Words args;  // those after the command's words
};
// Expands an alias first. Empty if `args` do not begin with a command.
std::optional<Invocation> FindCommand(const Words& args);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_ALIASES_H_
