#include "core/anomaly/task_loop.h"

#include "core/api/node.h"
#include "core/base/status.h"

namespace konsul::anomaly {

void RunTaskLoop(const api::TaskContext& context, const char* name,
                 const std::vector<state::Table>& tables, absl::FunctionRef<bool()> is_used,
                 absl::FunctionRef<absl::Status(Term term)> round) {
  api::Node& node = context.node;
  fiber::WaitList changed(node.env.scheduler);
  bool stale = false;
  const auto wake = [&](const auto&...) {
    stale = true;
    changed.WakeAll();
  };
  std::vector<state::WatchIndex::Following> following;
  following.reserve(tables.size());
  for (const state::Table table : tables)
    following.push_back(context.watches.Follow(table, wake, wake));
  absl::Status logged;
  for (Term term; !node.env.scheduler.cancelled();) {
    stale = false;
    const bool used = is_used();
    const server::ServerStats stats = used ? node.cluster.Stats() : server::ServerStats();
    const bool leads =
        stats.role == raft::Role::kLeader &&
        (stats.term == term ||
         node.consensus.ReadBarrier(server::Consistency::kConsistent, node.ReadDeadline()).ok());
    term = leads ? stats.term : Term();
    const absl::Status status = round(term);
    if (!status.ok() && status != logged && !absl::IsCancelled(status))
      node.env.logger.Warn(name, "evaluation failed",
                           {{"namespace", node.name_space}, {"error", status.message()}});
    logged = status;
    if (used) node.env.Sleep(1010ms - WallTimeOf(node) % 1s).IgnoreError();
    if (!used && !stale) changed.Wait(Instant::Never()).IgnoreError();
  }
}

absl::Status RetryOverload(const api::Node& node, absl::FunctionRef<absl::Status()> write) {
  for (const Instant end = node.env.After(1min);;) {
    absl::Status status = write();
    if (!absl::IsResourceExhausted(status) || node.env.clock.Now() > end) return status;
    KONSUL_RETURN_IF_ERROR(node.env.Sleep(50ms));
  }
}

bool HasRows(const api::Node& node, state::Table table, absl::string_view prefix) {
  bool found = false;
  node.store.Read()->ScanPrefix(table, prefix,
                                [&](auto, auto) { return std::exchange(found, true); });
  return found;
}

}  // namespace konsul::anomaly
