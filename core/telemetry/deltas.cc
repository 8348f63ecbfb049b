#include "core/telemetry/deltas.h"

#include <algorithm>

#include "core/base/check.h"

namespace konsul::telemetry {

WallTime Deltas::Begin(const std::vector<cluster::Metric>& metrics, WallTime now) {
  KONSUL_CHECK(unsettled_.empty(), "metrics are collected while a batch has no outcome");
  auto before = std::exchange(series_, {});
  for (const cluster::Metric& metric : metrics) {
    if (metric.type == cluster::MetricType::kGauge) continue;
    for (const cluster::Sample& sample : metric.samples) {
      const std::pair key(metric.name, sample.labels);
      if (!series_.insert(before.extract(key)).inserted)
        series_.try_emplace(key, Series{{{}, now_}, {{}, now_}});
    }
  }
  now_.ns = std::max(now.ns, now_.ns + 1'000'000);
  return now_;
}

Deltas::Delta Deltas::Take(const std::string& name, const cluster::Sample& total) {
  Series& series = series_.at({name, total.labels});
  if (total.value < series.taken.sample.value || total.count < series.taken.sample.count)
    series.accepted = {{}, series.taken.since};
  series.taken = {{.value = total.value, .count = total.count, .buckets = total.buckets}, now_};
  unsettled_.push_back(&series);
  const cluster::Sample& base = series.accepted.sample;
  Delta delta{total, series.accepted.since};
  delta.sample.value -= base.value;
  delta.sample.count -= base.count;
  for (size_t i = 0; i < std::min(base.buckets.size(), total.buckets.size()); ++i) {
    delta.sample.buckets[i].count -= base.buckets[i].count;
    delta.sample.buckets[i].seconds -= base.buckets[i].seconds;
  }
  return delta;
}

void Deltas::Settle(bool accepted) {
  for (Series* series : std::exchange(unsettled_, {})) {
    if (accepted) series->accepted = series->taken;
  }
}

}  // namespace konsul::telemetry
