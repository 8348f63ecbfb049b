// The `watches` of an agent's configuration: each runs a program or calls a URL when a result
// changes.
#ifndef KONSUL_CORE_AGENT_WATCH_PLAN_H_
#define KONSUL_CORE_AGENT_WATCH_PLAN_H_

#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/agent/probe.h"
#include "core/agent/watch/view.h"

namespace konsul::watch {

struct Plan {
  static constexpr size_t kMost = 1024;  // of one agent
  static constexpr size_t kResultBytesMax = 32 << 20;

  View view;
  std::string token;
  // `args`, or `http` with its method, headers, timeout and TLS settings.
  agent::CheckDefinition handler;

  // Of one entry as JSON. InvalidArgument names the key.
  static absl::StatusOr<Plan> Read(absl::string_view definition);
};

// Runs the handler with the present result and after each change, one call at a time, until the
// calling fiber is cancelled. `api` is the agent's own. Failures are logged; requests are retried.
void Run(const env::Env& env, Plan plan, const http::Handler& api, const agent::Means& means);

}  // namespace konsul::watch

#endif  // KONSUL_CORE_AGENT_WATCH_PLAN_H_
