// GET /v1/chaos/runs and /v1/chaos/runs/ID, for konsul-chaos and the agent
// (docs/reference/chaos-results.md). All functions but IdOf block.
//
// No part of a request becomes part of a path: IDs are looked up in listings.
#ifndef KONSUL_CMD_RESULTS_RUNS_H_
#define KONSUL_CMD_RESULTS_RUNS_H_

#include <boost/json/object.hpp>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/http/message.h"

namespace konsul::results {

inline constexpr absl::string_view kRunsPath = "/v1/chaos/runs";
inline constexpr uint64_t kPageDefault = 100;
inline constexpr uint64_t kPageMax = 1000;

// ReadResult, or a stricter version of it.
using Reader = absl::StatusOr<boost::json::object> (*)(const std::string& directory);

std::string IdOf(const std::string& directory);

// Newest first. Unreadable results are left out; `chaos report` names them.
http::Response ListRuns(const std::vector<std::string>& directories, const http::Request& request,
                        Reader read);
http::Response ShowRun(const std::vector<std::string>& directories, absl::string_view id,
                       Reader read);

// Either route, over the results below `root`. Until `root` exists there are no results.
http::Response RespondFrom(const std::string& root, const http::Request& request);

}  // namespace konsul::results

#endif  // KONSUL_CMD_RESULTS_RUNS_H_
