// Metrics in the formats that others read.
#ifndef KONSUL_CORE_CLUSTER_METRICS_TEXT_H_
#define KONSUL_CORE_CLUSTER_METRICS_TEXT_H_

#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/base/time.h"
#include "core/cluster/metrics.h"
#include "core/record/json_writer.h"

namespace konsul::cluster {

// Prometheus' text format 0.0.4
// (https://prometheus.io/docs/instrumenting/exposition_formats/#text-based-format).
// Both call `pace` before each sample, where it may suspend.
std::string PrometheusText(
    const std::vector<Metric>& metrics, absl::FunctionRef<void()> pace = [] {});

// The shape of Consul's /v1/agent/metrics. What is not measured (Min and Stddev of durations) is
// left away.
void WriteConsulMetrics(
    const std::vector<Metric>& metrics, WallTime now, record::JsonWriter& json,
    absl::FunctionRef<void()> pace = [] {});

}  // namespace konsul::cluster

#endif  // KONSUL_CORE_CLUSTER_METRICS_TEXT_H_
