// `konsulctl ask` and `konsulctl mcp` (docs/guides/assistants.md). They own nothing, and suspend
// and fail as command.h says.
#ifndef KONSUL_CMD_KONSULCTL_ASSIST_COMMANDS_H_
#define KONSUL_CMD_KONSULCTL_ASSIST_COMMANDS_H_

#include <optional>
#include <string>

#include "cmd/konsulctl/command.h"

namespace konsul::ctl {

Command AskCommand();
Command McpCommand();

// `ask` with -model-url. Blocks to read further questions if there is none among the arguments.
absl::StatusOr<Outcome> Converse(Api& api, const flags::Parsed& parsed);

// Reads a line of standard input, without its end; nothing after the last. Of a longer line, it
// keeps one byte more than `bytes_max`. Blocks.
std::optional<std::string> ReadLine(size_t bytes_max);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_ASSIST_COMMANDS_H_
