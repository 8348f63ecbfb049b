#include "core/cluster/metric_sampler.h"

#include <algorithm>
#include <cstdint>

#include "absl/status/statusor.h"
#include "core/api/runtimes.h"
#include "core/cluster/feature.h"
#include "core/cluster/membership.h"
#include "core/cluster/metric_history.h"

namespace konsul::cluster {
namespace {

uint64_t Behind(Index index, Index goal) { return index < goal ? goal - index : 0; }

// In log entries: the slowest follower's on the leader, and the unapplied ones elsewhere.
uint64_t ReplicationLag(api::Node& node, const server::ServerStats& stats) {
  if (stats.role != raft::Role::kLeader) return Behind(stats.applied, stats.last_index);
  const absl::StatusOr<server::Membership> members = Members(node, /*stale=*/true);
  if (!members.ok()) return 0;
  uint64_t lag = 0;
  for (const server::Peer& peer : members->peers) {
    if (peer.progress) lag = std::max(lag, Behind(peer.progress->match, members->last_index));
  }
  return lag;
}

MetricReading Read(api::Node& node, const MetricSources& sources) {
  MetricReading reading;
  if (sources.memory_bytes) reading.memory_bytes = sources.memory_bytes();
  reading.dns_queries = node.dns_load().questions;
  if (!node.options.server) return reading;
  const server::ServerStats stats = node.cluster.Stats();
  reading.reads = node.reads;
  reading.writes = stats.log_entries;
  reading.store_bytes = sources.store_bytes ? sources.store_bytes() : 0;
  reading.keys = node.store.CountRows(state::Table::kKv);
  reading.service_instances = node.store.CountRows(state::Table::kServices);
  reading.replication_lag = ReplicationLag(node, stats);
  return reading;
}

}  // namespace

void MetricSampler::Start(fiber::Group& fibers) {
  fibers.Spawn("metric-history", [this] {
    while (node_.env.scheduler.SleepUntil(history.NextSample()).ok()) {
      history.Sample(Read(node_, sources_));
    }
  });
}

http::Response Measured(api::Node& node, const http::Request& request, const http::Handler& next) {
  MetricSampler* const sampler = node.Find<MetricSampler>();
  if (sampler == nullptr) return next(request);
  const Instant received =
      request.parked == nullptr ? node.env.clock.Now() : request.parked->received;
  http::Response response = next(request);
  if (response.parked == nullptr) sampler->history.Record(request, received);
  return response;
}

void AddRuntimes(api::Runtimes& runtimes) {
  const auto sources = runtimes.settings().Get<MetricSources>();
  if (sources.memory_bytes) runtimes.Add<MetricSampler>(sources);
}

}  // namespace konsul::cluster
