// Metrics of each service's instances. A runtime of servers, which a leader task fills.
#ifndef KONSUL_CORE_TELEMETRY_SERVICE_HEALTH_H_
#define KONSUL_CORE_TELEMETRY_SERVICE_HEALTH_H_

#include <cstdint>
#include <vector>

#include "core/api/node.h"

namespace konsul::telemetry {

struct ServiceHealth final : api::Runtime {
  ServiceHealth(api::Node&, uint64_t services_max_in) : services_max(services_max_in) {}
  void AppendMetrics(std::vector<api::Reading>& out) override {
    out.insert(out.end(), readings.begin(), readings.end());
  }

  const uint64_t services_max;
  std::vector<api::Reading> readings;  // empty unless this server leads
};

}  // namespace konsul::telemetry

#endif  // KONSUL_CORE_TELEMETRY_SERVICE_HEALTH_H_
