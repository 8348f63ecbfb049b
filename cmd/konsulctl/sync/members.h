// Finds the members of a database or broker cluster, for `konsulctl discover`.
#ifndef KONSUL_CMD_KONSULCTL_SYNC_MEMBERS_H_
#define KONSUL_CMD_KONSULCTL_SYNC_MEMBERS_H_

#include <set>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "core/agent/protocols/connection.h"

namespace konsul::ctl::sync {

struct Members {
  std::set<env::Endpoint> addresses;  // one for each server
  std::vector<std::string> warnings;  // about members that are down
  absl::Status incomplete;            // a running member is missing, or refuses the login
};

// Unavailable or DeadlineExceeded if nothing responds at the address. May suspend.
using DescribeAt = absl::FunctionRef<absl::StatusOr<protocols::Description>(const env::Endpoint&)>;

// Queries the seed, the members that are `known` from earlier rounds, and all that these list. A
// known member that is down stays, unless `prune` is set and nobody lists it. Fails if no member
// responds, or with OutOfRange if there are more than 1,024 addresses.
absl::StatusOr<Members> FindMembers(const env::Endpoint& seed, const std::set<env::Endpoint>& known,
                                    bool prune, DescribeAt describe);

}  // namespace konsul::ctl::sync

#endif  // KONSUL_CMD_KONSULCTL_SYNC_MEMBERS_H_
