// Metrics of each service's instances. A runtime of servers; the leader counts in the background.
#ifndef KONSUL_CORE_TELEMETRY_SERVICE_HEALTH_H_
#define KONSUL_CORE_TELEMETRY_SERVICE_HEALTH_H_

#include <cstdint>
#include <vector>

#include "core/api/node.h"

namespace konsul::telemetry {

class ServiceHealth final : public api::Runtime {
 public:
  static constexpr Duration kInterval = 5s;

  ServiceHealth(api::Node& node, uint64_t services_max)
      : node_(node), services_max_(services_max) {}

  void Start(fiber::Group& fibers) override;
  void AppendMetrics(std::vector<api::Reading>& out) override;

 private:
  bool Leads() const;
  absl::StatusOr<std::vector<api::Reading>> Count() const;

  api::Node& node_;
  const uint64_t services_max_;
  std::vector<api::Reading> readings_;
};

}  // namespace konsul::telemetry

#endif  // KONSUL_CORE_TELEMETRY_SERVICE_HEALTH_H_
