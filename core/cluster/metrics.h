// What a server measures, by name. The names and their meaning: docs/reference/metrics.md.
#ifndef KONSUL_CORE_CLUSTER_METRICS_H_
#define KONSUL_CORE_CLUSTER_METRICS_H_

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "core/api/node.h"
#include "core/server/timing.h"

namespace konsul::cluster {

enum class MetricType {
  kGauge,
  kCounter,    // of events since the start
  kSummary,    // of durations since the start, in seconds
  kHistogram,  // the same, with buckets instead of quantiles
};

struct Sample {
  std::vector<std::pair<std::string, std::string>> labels;
  double value = 0;    // of durations: the sum
  uint64_t count = 0;  // of durations
  // {0.99, X}: of those of the last seconds, 99 % took X or less. kSummary only, and only if there
  // were any.
  std::vector<std::pair<double, double>> quantiles;
  std::vector<Histogram::Bucket> buckets = {};  // kSummary and kHistogram
};

Sample SampleOf(const Histogram& histogram);
Sample SampleOf(const server::Timing& timing, Instant now);

struct Metric {
  std::string name;  // as Prometheus wants it: unit last, counters end in _total
  std::string help;  // one sentence
  MetricType type = MetricType::kGauge;
  std::vector<Sample> samples;  // none: known elsewhere only
};

// Without asking another server. What only the leader knows is there on the leader. May suspend.
absl::StatusOr<std::vector<Metric>> Metrics(api::Node& node);

}  // namespace konsul::cluster

#endif  // KONSUL_CORE_CLUSTER_METRICS_H_
