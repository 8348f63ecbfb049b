// `konsulctl chaos ...`. The program konsul-chaos implements these commands, so that konsulctl does
// not contain the simulator. Both programs take their flags and help from here.
#ifndef KONSUL_CMD_KONSULCTL_CHAOS_H_
#define KONSUL_CMD_KONSULCTL_CHAOS_H_

#include <string>
#include <vector>

#include "cmd/konsulctl/command.h"

namespace konsul::ctl {

// They have no `run` and none of the global flags.
std::vector<Command> ChaosCommands();
bool IsChaos(const Command& command);
inline bool ChaosWantsJson(const flags::Parsed& parsed) {
  return parsed.GetBool("json") || parsed.Get("format") == "json";
}
// The list of subcommands, and the exit codes.
std::string ChaosUsage();

// The path of the program `name` in this program's directory, or else on PATH; empty without one.
std::string FindProgram(const std::string& name);

// Replaces this process with konsul-chaos; `args` begin with the subcommand. Returns only after
// printing an error, with the exit code.
int ExecChaos(const std::vector<std::string>& args);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_CHAOS_H_
