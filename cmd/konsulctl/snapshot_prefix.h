// `konsulctl snapshot restore -prefix`: restores some keys of an archive by ordinary writes.
#ifndef KONSUL_CMD_KONSULCTL_SNAPSHOT_PREFIX_H_
#define KONSUL_CMD_KONSULCTL_SNAPSHOT_PREFIX_H_

#include <cstdint>

#include "cmd/konsulctl/command.h"

namespace konsul::ctl {

// A dry run lists at most `lines` changes. Suspends.
absl::StatusOr<Outcome> RestorePrefix(Api& api, const flags::Parsed& parsed, uint64_t lines);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_SNAPSHOT_PREFIX_H_
