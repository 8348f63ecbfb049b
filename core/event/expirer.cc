// The leader task that expires user events after `event_retention`.
#include <algorithm>
#include <cstdint>
#include <optional>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/api/execute.h"
#include "core/api/feature.h"
#include "core/api/node.h"
#include "core/base/status.h"
#include "core/base/time.h"
#include "core/event/feature.h"
#include "core/event/retention.h"
#include "core/raft/types.h"
#include "core/state/level.h"

namespace konsul::event {
namespace {

// Suspends until no event is due.
absl::Status ExpireDue(api::Node& node, Duration started) {
  while (node.cluster.Stats().role == raft::Role::kLeader) {
    const Duration cutoff = Duration(node.env.clock.WallNow().ns) - node.options.event_retention;
    const absl::StatusOr<uint64_t> through = DueThrough(*node.store.Read(), cutoff, started);
    if (!through.ok() || *through == 0) return through.status();
    KONSUL_RETURN_IF_ERROR(api::ExecuteAsServer(node, Expire{*through}).status());
    KONSUL_RETURN_IF_ERROR(node.env.scheduler.YieldInBackground());
  }
  return absl::OkStatus();
}

}  // namespace

void RunExpirer(const api::TaskContext& context) {
  api::Node& node = context.node;
  if (node.options.event_retention <= Duration::zero()) return;
  // Events without a time can be fired until the feature level rises.
  std::optional<Duration> started;
  const Duration interval = std::clamp<Duration>(node.options.event_retention / 10, 100ms, 10s);
  while (node.env.Sleep(interval).ok()) {
    if (state::LevelOf(*node.store.Read()) < Expire::kLevel) continue;
    if (!started) started = Duration(node.env.clock.WallNow().ns);
    const absl::Status status = ExpireDue(node, *started);
    if (status.ok() || node.env.scheduler.cancelled()) continue;
    node.env.logger.Warn("event", "failed to expire user events; retrying",
                         {{"error", status.message()}});
  }
}

}  // namespace konsul::event
