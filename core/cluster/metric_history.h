// This agent's recent metrics, in ring buffers of a fixed size (docs/reference/api/ui.md).
//
// Samples lie on a grid of the monotonic clock, so a step of the wall clock moves their labels but
// neither reorders nor drops them. Fibers of the node's scheduler only; nothing here suspends.
#ifndef KONSUL_CORE_CLUSTER_METRIC_HISTORY_H_
#define KONSUL_CORE_CLUSTER_METRIC_HISTORY_H_

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "core/base/time.h"
#include "core/env/clock.h"
#include "core/http/message.h"

namespace konsul::cluster {

bool IsRead(const http::Request& request);
bool MayBlock(const http::Request& request);

// One sample of every series. NaN stands for no value.
struct MetricPoint {
  double write_latency_p50, write_latency_p99, request_latency_p50, request_latency_p99;
  double requests, reads, writes, dns_queries;
  double store_bytes, memory_bytes, keys, service_instances, replication_lag;
};

// The node's counters and gauges at one instant.
struct MetricReading {
  uint64_t reads = 0, writes = 0, dns_queries = 0;  // since the start
  uint64_t store_bytes = 0, keys = 0, service_instances = 0, replication_lag = 0;
  std::optional<uint64_t> memory_bytes;
};

class MetricHistory {
 public:
  static constexpr Duration kRangeMax = std::chrono::hours(24);

  struct Window {
    int64_t interval = 0;  // seconds
    int64_t first = 0;     // Unix time at which the first point's interval ended
    std::vector<MetricPoint> points;
  };

  // Counters start at zero. `clock` outlives it.
  explicit MetricHistory(const env::Clock& clock);

  // Counts a finished HTTP request that arrived at `received`.
  void Record(const http::Request& request, Instant received);
  // When Sample is next due.
  Instant NextSample() const;
  // Closes the intervals that have ended. Those that were missed meanwhile have no values.
  void Sample(const MetricReading& reading);
  // The last `range`, oldest first, at the finest resolution that covers it.
  Window Last(Duration range);

 private:
  // Counts durations in buckets that grow by 4.4%, from a microsecond to four minutes.
  class Histogram {
   public:
    void Add(Duration taken);
    double Quantile(double share) const;  // seconds; NaN when empty

   private:
    static constexpr size_t kPerDoubling = 16;
    std::array<uint32_t, kPerDoubling * 28> counts_{};
    uint64_t total_ = 0;
  };

  // What a tier has gathered since its last point.
  struct Open {
    Instant since;
    MetricReading before = {};
    uint64_t requests = 0, lag_max = 0;
    Histogram request_latency = {}, write_latency = {};
  };

  // Slot N ends at origin_ + N * interval, and is at ring[N % ring.size()].
  struct Tier {
    Duration interval;
    std::vector<MetricPoint> ring;
    int64_t start_slot, last_slot;  // those after the former, up to the latter, have ended
    Open open;
  };

  const env::Clock& clock_;
  Instant origin_;
  Duration wall_origin_{};  // origin_ since the Unix epoch
  std::vector<Tier> tiers_;
};

}  // namespace konsul::cluster

#endif  // KONSUL_CORE_CLUSTER_METRIC_HISTORY_H_
