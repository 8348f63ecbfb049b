// konsulctl intention: the commands of Consul, and explain (docs/reference/api/intentions.md#cli).
#ifndef KONSUL_CMD_KONSULCTL_INTENTION_H_
#define KONSUL_CMD_KONSULCTL_INTENTION_H_

#include <vector>

#include "cmd/konsulctl/command.h"

namespace konsul::ctl {

std::vector<Command> IntentionCommands();
// Runs `intention explain` for the two positional arguments. Suspends.
absl::StatusOr<Outcome> ExplainIntention(Api& api, const flags::Parsed& parsed);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_INTENTION_H_
