#include "core/telemetry/service_health.h"

#include <algorithm>
#include <memory>
#include <string>

#include "core/api/namespaces.h"
#include "core/base/status.h"
#include "core/browse/summaries.h"
#include "core/telemetry/feature.h"

namespace konsul::telemetry {
namespace {

constexpr size_t kServiceWork = 1024;  // of its readings

class ServiceCounter final : public api::Job {
 public:
  explicit ServiceCounter(api::Node& node) : node_(node), health_(node.Get<ServiceHealth>()) {}
  ~ServiceCounter() override { health_.readings.clear(); }

  absl::Status Round() override {
    absl::StatusOr<std::vector<api::Reading>> counted = Count();
    absl::Status status = counted.status();
    // After an error, no values are better than outdated ones.
    health_.readings = std::move(counted).value_or(std::vector<api::Reading>());
    return status;
  }

 private:
  absl::StatusOr<std::vector<api::Reading>> Count() const {
    std::vector<api::Reading> out;
    uint64_t services = 0;
    const auto count = [&](const api::Node& space) {
      return space.Get<browse::Summaries>().ForEachService(
          [&](const std::string& name, const browse::Model::Service& service) -> size_t {
            if (++services > health_.services_max) return 0;
            for (size_t i = 0; i < service.counts.size(); ++i) {
              out.push_back({"konsul_service_instances",
                             "Instances by health; on the leader.",
                             {{"namespace", space.name_space},
                              {"service", name},
                              {"status", std::string(browse::kStatusNames[i])}},
                             static_cast<double>(service.counts[i])});
            }
            return kServiceWork;
          });
    };
    KONSUL_RETURN_IF_ERROR(count(node_));
    for (const std::string& name : node_.namespaces->Names()) {
      KONSUL_RETURN_IF_ERROR(node_.env.scheduler.Yield());
      if (const auto space = node_.namespaces->Find(name)) KONSUL_RETURN_IF_ERROR(count(*space));
    }
    out.push_back({"konsul_services_omitted",
                   "Services beyond telemetry.max_services.",
                   {},
                   static_cast<double>(services - std::min(services, health_.services_max))});
    return out;
  }

  api::Node& node_;
  ServiceHealth& health_;
};

}  // namespace

std::unique_ptr<api::Job> MakeServiceCounter(api::Node& node) {
  if (node.Find<ServiceHealth>() == nullptr) return nullptr;
  return std::make_unique<ServiceCounter>(node);
}

}  // namespace konsul::telemetry
