#include "core/cluster/feature.h"

#include "core/cluster/autopilot.h"
#include "core/server/server.h"

namespace konsul::cluster {

void RunAutopilot(const api::TaskContext& context) {
  if (context.node.pool == nullptr) return;
  const auto prune = [&](const server::Pruning& pruning, Instant deadline) {
    return context.server.Prune(pruning, deadline);
  };
  Autopilot(context.node, context.reconnect_timeout, prune).Run();
}

}  // namespace konsul::cluster
