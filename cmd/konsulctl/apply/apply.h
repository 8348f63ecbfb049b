// `konsulctl apply`, `diff` and `export` (docs/guides/gitops.md).
#ifndef KONSUL_CMD_KONSULCTL_APPLY_APPLY_H_
#define KONSUL_CMD_KONSULCTL_APPLY_APPLY_H_

#include "cmd/konsulctl/command.h"

namespace konsul::ctl {

Command ApplyCommand();
Command DiffCommand();
Command ExportCommand();

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_APPLY_APPLY_H_
