// The destinations of `konsulctl sync changes`.
#ifndef KONSUL_CMD_KONSULCTL_SYNC_SINKS_H_
#define KONSUL_CMD_KONSULCTL_SYNC_SINKS_H_

#include <functional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "cmd/cloud/web.h"
#include "cmd/flags/flags.h"

namespace konsul::ctl::sync {

struct CloudEvent {
  std::string id, json;
};

// Delivers events in order, and returns OK once the destination has stored them all. Suspends.
// After an error, any of them may have been delivered.
using Sink = std::function<absl::Status(const std::vector<CloudEvent>&)>;

// For the first argument. `web` outlives the sink. InvalidArgument for wrong usage.
absl::StatusOr<Sink> OpenSink(const cloud::Web& web, const flags::Parsed& parsed);

}  // namespace konsul::ctl::sync

#endif  // KONSUL_CMD_KONSULCTL_SYNC_SINKS_H_
