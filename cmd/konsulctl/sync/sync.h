// `konsulctl discover`, `sync` and `sync changes` (docs/reference/sync.md).
#ifndef KONSUL_CMD_KONSULCTL_SYNC_SYNC_H_
#define KONSUL_CMD_KONSULCTL_SYNC_SYNC_H_

#include <vector>

#include "cmd/konsulctl/command.h"

namespace konsul::ctl {

Command DiscoverCommand();
std::vector<Command> SyncCommands();
std::vector<Command> SyncAwsCommands();  // included in SyncCommands
Command ExportChangesCommand();

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_SYNC_SYNC_H_
