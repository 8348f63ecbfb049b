// Feeds a node's metric history.
#ifndef KONSUL_CORE_CLUSTER_METRIC_SAMPLER_H_
#define KONSUL_CORE_CLUSTER_METRIC_SAMPLER_H_

#include <cstdint>
#include <functional>
#include <optional>

#include "core/api/node.h"
#include "core/http/message.h"

namespace konsul::cluster {

// Gauges that api::Node does not provide; each may be null.
struct MetricSources {
  std::function<uint64_t()> store_bytes;
  std::function<std::optional<uint64_t>()> memory_bytes;  // may suspend
};

// Samples into `*node.metric_history` until the fiber is cancelled. The cost of a sample does not
// depend on the size of the store.
void SampleMetrics(api::Node& node, const MetricSources& sources);

// The response of `next`, counted in `node.metric_history` if there is one. Call it inside
// http::AccessLog, which records when a parked request arrived. Suspends as `next` does.
http::Response Measured(api::Node& node, const http::Request& request, const http::Handler& next);

}  // namespace konsul::cluster

#endif  // KONSUL_CORE_CLUSTER_METRIC_SAMPLER_H_
