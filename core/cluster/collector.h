// Gathers the metrics of one request, in order. Nothing suspends.
#ifndef KONSUL_CORE_CLUSTER_COLLECTOR_H_
#define KONSUL_CORE_CLUSTER_COLLECTOR_H_

#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "core/api/federation.h"
#include "core/api/node.h"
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
  // Another sample of the last metric, if it has that name.
  void Append(const api::Replication::Reading& reading) {
    if (metrics_.empty() || metrics_.back().name != reading.name) {
      Add(std::string(reading.name), std::string(reading.help),
          absl::EndsWith(reading.name, "_total") ? MetricType::kCounter : MetricType::kGauge, {});
    }
    metrics_.back().samples.push_back({.labels = reading.labels, .value = reading.value});
  }
  void AppendReadings(const api::Node& node) {
    std::vector<api::Reading> readings;
    for (const auto& source : node.metrics) source(readings);
    for (const auto& each : readings) {
      Append(api::Replication::Reading{each.name, each.help, each.labels, each.value});
      if (each.counter) metrics_.back().type = MetricType::kCounter;
    }
  }
  void Summaries(std::string name, std::string help, std::vector<Sample> samples) {
    Add(std::move(name), std::move(help), MetricType::kSummary, std::move(samples));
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
