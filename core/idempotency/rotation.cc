// The leader task that starts the next generation of receipts.
#include <cstdint>
#include <string>
#include <vector>

#include "core/api/execute.h"
#include "core/api/node.h"
#include "core/api/runtimes.h"
#include "core/base/status.h"
#include "core/idempotency/feature.h"
#include "core/state/meta.h"
#include "core/state/watch_index.h"

namespace konsul::idempotency {
namespace {

// Every server times the current generation, so elections do not delay the next one.
struct Generation final : api::Runtime {
  explicit Generation(api::Node& node_in)
      : node(node_in),
        following(node.blocking.watches().Follow(
            Receipt::kTable, [this](const auto&) { Update(); }, [this] { Update(); })) {}

  void Update() {
    const uint64_t stored = state::ReadMetaU64(*node.store.Read(), kMetaGeneration).value_or(0);
    if (stored != number) ends = node.env.After(kGenerationTime);
    number = stored;
  }

  api::Node& node;
  uint64_t number = 0;
  Instant ends = node.env.After(kGenerationTime);
  state::WatchIndex::Following following;
};

}  // namespace

void AddRuntimes(api::Runtimes& runtimes) { runtimes.Add<Generation>().Update(); }

absl::Status RotateReceipts(api::Node& node) {
  auto& generation = node.Get<Generation>();
  // Followers run this too, because a rotation that deletes no receipt does not notify them.
  generation.Update();
  if (node.env.clock.Now() < generation.ends) return absl::OkStatus();
  if (node.cluster.Stats().role != raft::Role::kLeader) return absl::OkStatus();
  // Each command deletes only some of the old receipts.
  while (node.env.clock.Now() >= generation.ends) {
    KONSUL_RETURN_IF_ERROR(api::ExecuteAsServer(node, Rotate{generation.number}).status());
    generation.Update();
  }
  return absl::OkStatus();
}

}  // namespace konsul::idempotency
