// Cloud auto-join: finds the servers that a `retry_join` with `provider=` selects.
#ifndef KONSUL_CMD_CLOUD_JOIN_H_
#define KONSUL_CMD_CLOUD_JOIN_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cmd/cloud/query.h"
#include "cmd/cloud/web.h"

namespace konsul::cloud {

// Their addresses, without ports. Suspends and fails as Web does.
absl::StatusOr<std::vector<std::string>> FindServers(const Web& web, const Query& query,
                                                     Instant deadline);

}  // namespace konsul::cloud

#endif  // KONSUL_CMD_CLOUD_JOIN_H_
