// The read-only HTTP API over result directories (docs/reference/chaos-results.md).
//
// No part of a request becomes part of a path: IDs and file names are looked up in listings.
#ifndef KONSUL_CMD_KONSUL_CHAOS_RESULTS_API_H_
#define KONSUL_CMD_KONSUL_CHAOS_RESULTS_API_H_

#include <memory>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "cmd/konsul-chaos/workers.h"
#include "core/http/message.h"

namespace konsul::chaos::cli {

inline constexpr size_t kConnectionsMax = 64;

// Reads `roots` again for each request. Blocks.
http::Response Respond(const std::vector<std::string>& roots, const http::Request& request);

// Serves on `address`, "[IP:]PORT", until a signal arrives. Prints the URL on standard error and
// then calls `listening`.
absl::Status Serve(const std::string& address, const std::vector<std::string>& roots,
                   absl::FunctionRef<void()> listening);

// The same in a child process, which ends when the returned object is destroyed. Returns once the
// child listens.
absl::StatusOr<std::unique_ptr<Workers>> ServeInBackground(const std::string& address,
                                                           const std::vector<std::string>& roots);

}  // namespace konsul::chaos::cli

#endif  // KONSUL_CMD_KONSUL_CHAOS_RESULTS_API_H_
