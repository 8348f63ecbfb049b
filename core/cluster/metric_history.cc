#include "core/cluster/metric_history.h"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstdint>
#include <limits>
#include <utility>
#include <vector>

namespace konsul::cluster {
namespace {

// Interval and retention. Each interval divides the next.
constexpr std::pair<Duration, Duration> kTiers[] = {
    {2s, 15min}, {30s, 6h}, {5min, MetricHistory::kRangeMax}};

constexpr double kNone = std::numeric_limits<double>::quiet_NaN();
constexpr MetricPoint kGap = {kNone, kNone, kNone, kNone, kNone, kNone, kNone,
                              kNone, kNone, kNone, kNone, kNone, kNone};

}  // namespace

bool IsRead(const http::Request& request) {
  return request.method == "GET" || request.method == "HEAD" || request.method == "OPTIONS";
}

bool MayBlock(const http::Request& request) {
  const auto index = request.Query("index").value_or("");
  return IsRead(request) &&
         (index.find_first_not_of('0') != absl::string_view::npos || request.HasQuery("hash"));
}

void MetricHistory::Histogram::Add(Duration taken) {
  const auto micros = static_cast<double>(std::max<int64_t>(1, ToMicros(taken)));
  ++counts_[std::min(static_cast<size_t>(kPerDoubling * std::log2(micros)), counts_.size() - 1)];
  ++total_;
}

double MetricHistory::Histogram::Quantile(double share) const {
  if (total_ == 0) return kNone;
  const auto rank = static_cast<uint64_t>(std::ceil(share * static_cast<double>(total_)));
  size_t bucket = 0;
  for (uint64_t seen = counts_[0]; seen < rank; seen += counts_[bucket]) ++bucket;
  return std::round(std::exp2((static_cast<double>(bucket) + 0.5) / kPerDoubling)) / 1e6;
}

MetricHistory::MetricHistory(const env::Clock& clock) : clock_(clock) {
  // Aligned with the wall clock, so that samples fall on round times.
  const Instant now = clock.Now();
  const Duration wall(std::max<int64_t>(0, clock.WallNow().ns));
  const Duration phase = wall % std::rbegin(kTiers)->first;
  origin_ = now - phase;
  wall_origin_ = wall - phase;
  for (const auto& [interval, retention] : kTiers) {
    tiers_.push_back({.interval = interval,
                      .ring = std::vector(static_cast<size_t>(retention / interval), kGap),
                      .start_slot = phase / interval,
                      .last_slot = phase / interval,
                      .open = {.since = now}});
  }
}

void MetricHistory::Record(const http::Request& request, Instant received) {
  const Duration taken = clock_.Now() - received;
  // Once a blocking query is forwarded, its waiting time cannot be told from its work.
  const bool timed = !MayBlock(request);
  const bool writes = !IsRead(request);
  for (Tier& tier : tiers_) {
    ++tier.open.requests;
    if (timed) tier.open.request_latency.Add(taken);
    if (writes) tier.open.write_latency.Add(taken);
  }
}

Instant MetricHistory::NextSample() const {
  return origin_ + tiers_.front().interval * (tiers_.front().last_slot + 1);
}

void MetricHistory::Sample(const MetricReading& reading) {
  const Instant now = clock_.Now();
  for (Tier& tier : tiers_) {
    Open& open = tier.open;
    open.lag_max = std::max(open.lag_max, reading.replication_lag);
    const int64_t slot = (now - origin_) / tier.interval;
    if (slot <= tier.last_slot) continue;
    const auto size = std::ssize(tier.ring);
    for (int64_t missed = std::max(tier.last_slot + 1, slot - size); missed < slot; ++missed) {
      tier.ring[static_cast<size_t>(missed % size)] = kGap;
    }
    const auto rate = [&](uint64_t before, uint64_t after) {
      if (after < before) return kNone;
      return std::round(1000 * static_cast<double>(after - before) / ToSeconds(now - open.since)) /
             1000;
    };
    tier.ring[static_cast<size_t>(slot % size)] = {
        .write_latency_p50 = open.write_latency.Quantile(0.5),
        .write_latency_p99 = open.write_latency.Quantile(0.99),
        .request_latency_p50 = open.request_latency.Quantile(0.5),
        .request_latency_p99 = open.request_latency.Quantile(0.99),
        .requests = rate(0, open.requests),
        .reads = rate(open.before.reads, reading.reads),
        .writes = rate(open.before.writes, reading.writes),
        .dns_queries = rate(open.before.dns_queries, reading.dns_queries),
        .store_bytes = static_cast<double>(reading.store_bytes),
        .memory_bytes = reading.memory_bytes ? static_cast<double>(*reading.memory_bytes) : kNone,
        .keys = static_cast<double>(reading.keys),
        .service_instances = static_cast<double>(reading.service_instances),
        .replication_lag = static_cast<double>(open.lag_max)};
    tier.last_slot = slot;
    open = {.since = now, .before = reading};
  }
}

MetricHistory::Window MetricHistory::Last(Duration range) {
  // Small differences are ignored, so that a point keeps its time between requests.
  const Duration wall_origin = Duration(clock_.WallNow().ns) - (clock_.Now() - origin_);
  if (std::chrono::abs(wall_origin - wall_origin_) >= 1s) wall_origin_ = wall_origin;

  const auto covers = [&](const Tier& tier) {
    const auto size = std::ssize(tier.ring);
    return range <= tier.interval * size || tier.last_slot - tier.start_slot <= size;
  };
  const Tier& tier = *std::find_if(tiers_.begin(), tiers_.end() - 1, covers);
  const auto size = std::ssize(tier.ring);
  const int64_t count = std::min<int64_t>(
      {(range + tier.interval - 1ns) / tier.interval, size, tier.last_slot - tier.start_slot});
  const int64_t first = tier.last_slot - count + 1;
  Window window{
      .interval = tier.interval / 1s,
      .first =
          std::chrono::round<std::chrono::seconds>(wall_origin_ + tier.interval * first).count()};
  for (int64_t slot = first; slot <= tier.last_slot; ++slot) {
    window.points.push_back(tier.ring[static_cast<size_t>(slot % size)]);
  }
  return window;
}

}  // namespace konsul::cluster
