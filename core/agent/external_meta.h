// What agents, syncs and the leader tell each other about nodes that have no agent
// (docs/guides/external-checks.md). Plain values.
#ifndef KONSUL_CORE_AGENT_EXTERNAL_META_H_
#define KONSUL_CORE_AGENT_EXTERNAL_META_H_

#include <cstdint>
#include <string>

#include "absl/strings/string_view.h"

namespace konsul::gossip {
class Pool;
}

namespace konsul::agent {

// Node metadata with the value "true": of the nodes to check, and of the agents that do it.
inline constexpr char kExternalNodeMeta[] = "external-node";
inline constexpr char kExternalRunnerMeta[] = "konsul-external-checks";
// In the output of each result that such an agent has stored.
inline constexpr char kCheckedBy[] = " (checked by ";

// Node metadata "NAMESPACE/KEY": the lock of the sync that keeps the node current. The lock's value
// is kSyncFailing while that sync cannot list its source.
inline constexpr char kSyncLockMeta[] = "konsul-sync-lock";
inline constexpr char kSyncFailing[] = "failing";

// With this node metadata set to "true", the leader adds the critical check kStaleCheck together
// with catalog::kStaleSinceMeta.
inline constexpr char kCriticalWhenStaleMeta[] = "konsul-critical-when-stale";
inline constexpr char kStaleCheck[] = "konsul:stale";

// How well an agent can run external checks, best first. It is a gossip tag, because the agent may
// be unable to write to the catalog.
enum class Fitness : uint8_t {
  kFit,
  kPartial,  // it cannot read all checks, or a result was refused
  kStopped   // it cannot read the catalog
};
// kFit for an unknown member, and if `pool` is null.
Fitness FitnessOf(const gossip::Pool* pool, absl::string_view node);
// Does nothing if `pool` is null.
void Announce(gossip::Pool* pool, Fitness own);

}  // namespace konsul::agent

#endif  // KONSUL_CORE_AGENT_EXTERNAL_META_H_
