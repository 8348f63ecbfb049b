// The leader task that starts the next generation of receipts. Every server times the current one,
// so elections do not delay it. It does nothing while there are no receipts.
#include <cstdint>
#include <utility>

#include "core/api/execute.h"
#include "core/api/node.h"
#include "core/fiber/mutex.h"
#include "core/idempotency/feature.h"
#include "core/raft/types.h"
#include "core/state/meta.h"
#include "core/state/watch_index.h"

namespace konsul::idempotency {

void RotateReceipts(const api::TaskContext& context) {
  api::Node& node = context.node;
  fiber::Condition changed(node.env.scheduler);
  const auto following = context.watches.Follow(
      Receipt::kTable, [&](auto) { changed.NotifyAll(); }, [&] { changed.NotifyAll(); });
  const auto has_receipts = [&] {
    bool any = false;
    node.store.Read()->Scan(Receipt::kTable, "", [&](auto, auto) { return !(any = true); });
    return any;
  };
  uint64_t timed = 0;
  Instant due = node.env.After(kGenerationTime);
  while (changed.Await(has_receipts).ok()) {
    const uint64_t current = state::ReadMetaU64(*node.store.Read(), kMetaGeneration).value_or(0);
    if (std::exchange(timed, current) != current) due = node.env.After(kGenerationTime);
    const bool rotates =
        node.env.clock.Now() >= due && node.cluster.Stats().role == raft::Role::kLeader;
    if (rotates && api::ExecuteAsServer(node, Rotate{current}).ok()) continue;
    if (!node.env.Sleep(5s).ok()) return;
  }
}

}  // namespace konsul::idempotency
