// Tells the user when a result is empty, or when ACLs may have hidden a part of it. The functions
// suspend, and keep no reference to the Api.
#ifndef KONSUL_CMD_KONSULCTL_VISIBILITY_H_
#define KONSUL_CMD_KONSULCTL_VISIBILITY_H_

#include <string>

#include "cmd/konsulctl/command.h"

namespace konsul::ctl {

// Why the responses that `api` has received may be incomplete; empty if they are complete.
std::string WhyIncomplete(Api& api);

// For a command that keeps running: prints each such reason, and each server's warning, once.
void WarnIfIncomplete(const Api& api, client::Host& host);

// Runs a ServerCommand, and adds such a reason to its outcome or error. The exit code stays.
absl::StatusOr<Outcome> RunExplained(ServerCommand* run, Api& api, const flags::Parsed& parsed);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_VISIBILITY_H_
