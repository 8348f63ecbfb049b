// `konsulctl apply`, `diff` and `export` (docs/guides/gitops.md).
#ifndef KONSUL_CMD_KONSULCTL_APPLY_APPLY_H_
#define KONSUL_CMD_KONSULCTL_APPLY_APPLY_H_

#include "cmd/konsulctl/apply/plan.h"
#include "cmd/konsulctl/command.h"

namespace konsul::ctl {

Command ApplyCommand();
Command DiffCommand();
Command ExportCommand();

// As `apply`, for objects that come from no file. `approve` is called after a plan with changes has
// been printed; if it declines, the exit code is that of `diff`. Suspends.
absl::StatusOr<Outcome> ApplyObjects(Api& api, client::Host& host, const flags::Parsed& parsed,
                                     const std::string& owner, apply::Desired desired,
                                     absl::FunctionRef<bool()> approve);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_APPLY_APPLY_H_
