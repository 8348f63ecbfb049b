// The other cluster, from which `konsulctl migrate` comes.
#ifndef KONSUL_CMD_KONSULCTL_MIGRATE_H_
#define KONSUL_CMD_KONSULCTL_MIGRATE_H_

#include <memory>
#include <vector>

#include "absl/status/statusor.h"
#include "cmd/flags/flags.h"
#include "cmd/konsulctl/api.h"

namespace konsul::ctl {

// `own` after the flags that name the source cluster.
std::vector<flags::Flag> WithFromFlags(const std::vector<flags::Flag>& own);
// The agent that these flags name, which has a leader. Errors are for people.
absl::StatusOr<std::unique_ptr<Api>> OtherCluster(const Api& api, const flags::Parsed& parsed);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_MIGRATE_H_
