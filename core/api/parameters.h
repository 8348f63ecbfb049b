// What the query of a request says, checked. Errors are InvalidArgument and fit to be sent to the
// client.
#ifndef KONSUL_CORE_API_PARAMETERS_H_
#define KONSUL_CORE_API_PARAMETERS_H_

#include <cstdint>
#include <initializer_list>
#include <optional>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/http/message.h"
#include "core/server/consensus.h"

namespace konsul::api {

// `?stale`, `?consistent`, neither, but not both.
absl::StatusOr<server::Consistency> ParseConsistency(const http::Request& request);

// How stale an answer may be by `?max_stale`; 0 when that was not said.
absl::StatusOr<Duration> ParseMaxStale(const http::Request& request);

// ?stale, ?consistent, ?max_stale, ?index, ?wait (docs/reference/api/blocking.md).
struct ReadParameters {
  server::Consistency consistency = server::Consistency::kDefault;
  Duration stale_max{};  // ReadOptions
  uint64_t index = 0;    // 0: does not wait
  Duration wait{};       // 0: the default
};
absl::StatusOr<ReadParameters> ParseRead(const http::Request& request);

// Decimal digits and nothing else, below 2^64; nothing when the parameter is missing.
absl::StatusOr<std::optional<uint64_t>> ParseNumber(const http::Request& request,
                                                    absl::string_view name);

// At most one of these parameters is there.
absl::Status CheckConflicts(const http::Request& request,
                            std::initializer_list<absl::string_view> names);

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_PARAMETERS_H_
