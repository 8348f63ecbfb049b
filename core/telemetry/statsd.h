// Sends the metrics that have Consul names to statsd, DogStatsD and statsite. A runtime of the
// nodes that have such an address. Failures are logged, and lose that interval's values.
#ifndef KONSUL_CORE_TELEMETRY_STATSD_H_
#define KONSUL_CORE_TELEMETRY_STATSD_H_

#include <string>
#include <vector>

#include "core/api/node.h"
#include "core/telemetry/deltas.h"
#include "core/telemetry/options.h"

namespace konsul::telemetry {

// Whole lines, in packets that fit an Ethernet frame. `metrics` are cluster::ConsulMetrics.
std::vector<std::string> StatsdPackets(const StatsdOptions& options, StatsdOptions::Dialect dialect,
                                       const std::vector<cluster::Metric>& metrics, Deltas& deltas);

class Statsd final : public api::Runtime {
 public:
  Statsd(api::Node& node, StatsdOptions options, env::Names* names)
      : node_(node), options_(std::move(options)), names_(names) {}

  void Start(fiber::Group& fibers) override;

 private:
  absl::Status Send(StatsdOptions::Dialect dialect, env::Endpoint to, Deltas& deltas) const;

  api::Node& node_;
  const StatsdOptions options_;
  env::Names* const names_;
};

}  // namespace konsul::telemetry

#endif  // KONSUL_CORE_TELEMETRY_STATSD_H_
