// Metrics under the names, with the types and in the units that Consul gives them, for dashboards
// and alarms that were made for it
// (https://developer.hashicorp.com/consul/docs/reference/agent/telemetry). Which there are, and
// what is to be known of them: docs/reference/metrics.md.
#ifndef KONSUL_CORE_CLUSTER_CONSUL_METRICS_H_
#define KONSUL_CORE_CLUSTER_CONSUL_METRICS_H_

#include <vector>

#include "core/api/node.h"
#include "core/cluster/metrics.h"

namespace konsul::cluster {

// Made from our own, which `metrics` are: what those do not say is not told of.
// The names have dots, as in statsd.
std::vector<Metric> ConsulMetrics(const std::vector<Metric>& metrics, const api::Node& node);

}  // namespace konsul::cluster

#endif  // KONSUL_CORE_CLUSTER_CONSUL_METRICS_H_
