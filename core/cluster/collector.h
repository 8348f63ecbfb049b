// Gathers the metrics of one request, in order. Only AppendReadings suspends.
#ifndef KONSUL_CORE_CLUSTER_COLLECTOR_H_
#define KONSUL_CORE_CLUSTER_COLLECTOR_H_

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "core/api/node.h"
#include "core/base/status.h"
#include "core/cluster/metrics.h"

namespace konsul::cluster {

class Collector {
 public:
  explicit Collector(Instant now) : now_(now) {}

  void Gauge(std::string name, std::string help, double value) {
    Add(std::move(name), std::move(help), MetricType::kGauge, {{.value = value}});
  }
  void Gauges(std::string name, std::string help, std::vector<Sample> samples) {
    Add(std::move(name), std::move(help), MetricType::kGauge, std::move(samples));
  }
  void Counter(std::string name, std::string help, uint64_t value) {
    Counter(std::move(name), std::move(help), static_cast<double>(value));
  }
  void Counter(std::string name, std::string help, double value) {
    Add(std::move(name), std::move(help), MetricType::kCounter, {{.value = value}});
  }
  // Those of Node::metrics. Consecutive readings with one name become one metric.
  absl::Status AppendReadings(const api::Node& node) {
    for (size_t i = 0; i < node.metrics.size(); ++i) {
      std::vector<api::Reading> readings;
      node.metrics[i]->AppendMetrics(readings);
      Append(readings);
      KONSUL_RETURN_IF_ERROR(node.long_reads.Work(api::LongReads::kRowBytes * readings.size()));
    }
    return absl::OkStatus();
  }
  void Append(std::vector<api::Reading>& readings) {
    for (api::Reading& each : readings) {
      if (metrics_.empty() || metrics_.back().name != each.name) {
        const bool counter = each.counter || absl::EndsWith(each.name, "_total");
        Add(std::string(each.name), std::string(each.help),
            each.histogram != nullptr ? MetricType::kHistogram
            : counter                 ? MetricType::kCounter
                                      : MetricType::kGauge,
            {});
        const auto* end = std::find_if(&each, &readings.back() + 1,
                                       [&](const auto& next) { return next.name != each.name; });
        metrics_.back().samples.reserve(static_cast<size_t>(end - &each));
      }
      Sample sample =
          each.histogram != nullptr ? SampleOf(*each.histogram) : Sample{.value = each.value};
      sample.labels = std::move(each.labels);
      metrics_.back().samples.push_back(std::move(sample));
    }
  }
  void Summaries(std::string name, std::string help, std::vector<Sample> samples) {
    Add(std::move(name), std::move(help), MetricType::kSummary, std::move(samples));
  }
  void Counters(std::string name, std::string help, std::vector<Sample> samples) {
    Add(std::move(name), std::move(help), MetricType::kCounter, std::move(samples));
  }
  void Durations(std::string name, std::string help, const Histogram& histogram) {
    Add(std::move(name), std::move(help), MetricType::kHistogram, {SampleOf(histogram)});
  }
  // NAME_seconds, and NAME_max_seconds for the longest.
  void Timing(const std::string& name, const std::string& what, const server::Timing& timing) {
    Add(name + "_seconds", what + ".", MetricType::kSummary, {SampleOf(timing, now_)});
    Gauge(name + "_max_seconds", what + ": the longest since the start.", ToSeconds(timing.max));
  }

  Instant now() const { return now_; }
  std::vector<Metric> Take() { return std::move(metrics_); }

 private:
  void Add(std::string name, std::string help, MetricType type, std::vector<Sample> samples) {
    metrics_.push_back({std::move(name), std::move(help), type, std::move(samples)});
  }

  const Instant now_;
  std::vector<Metric> metrics_;
};

}  // namespace konsul::cluster

#endif  // KONSUL_CORE_CLUSTER_COLLECTOR_H_
