// Asks before a command that destroys data or membership, if a person has typed it.
#ifndef KONSUL_CMD_KONSULCTL_CONFIRM_H_
#define KONSUL_CMD_KONSULCTL_CONFIRM_H_

#include <string>

#include "absl/strings/string_view.h"
#include "cmd/flags/flags.h"

namespace konsul::ctl {

// Whether the command with these words can ask, and so takes -yes.
bool MayConfirm(absl::string_view words);

// Prints the question, and reads a line. True for "y" or "yes", typed on a terminal. Blocks.
bool Agrees(absl::string_view question);

// False if the user declines. Never asks with -yes, in a script or without a terminal. Blocks.
bool Confirm(absl::string_view words, const flags::Parsed& parsed, const std::string& address);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_CONFIRM_H_
