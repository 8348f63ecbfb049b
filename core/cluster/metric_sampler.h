// Feeds a node's metric history.
#ifndef KONSUL_CORE_CLUSTER_METRIC_SAMPLER_H_
#define KONSUL_CORE_CLUSTER_METRIC_SAMPLER_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <utility>

#include "core/api/node.h"
#include "core/cluster/metric_history.h"
#include "core/http/message.h"

namespace konsul::cluster {

// Gauges that api::Node does not provide; each may be null.
struct MetricSources {
  std::function<uint64_t()> store_bytes;
  std::function<std::optional<uint64_t>()> memory_bytes;  // may suspend
};

// Samples into `history` in the background, at a cost that does not depend on the size of the
// store. A runtime of the servers and client agents whose settings have
// MetricSources::memory_bytes.
class MetricSampler final : public api::Runtime {
 public:
  MetricSampler(api::Node& node, MetricSources sources)
      : history(node.env.clock), node_(node), sources_(std::move(sources)) {}

  void Start(fiber::Group& fibers) override;

  MetricHistory history;

 private:
  api::Node& node_;
  const MetricSources sources_;
};

// The response of `next`, counted in the node's history if there is one. Call it inside
// http::AccessLog, which records when a parked request arrived. Suspends as `next` does.
http::Response Measured(api::Node& node, const http::Request& request, const http::Handler& next);

}  // namespace konsul::cluster

#endif  // KONSUL_CORE_CLUSTER_METRIC_SAMPLER_H_
