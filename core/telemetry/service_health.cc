#include "core/telemetry/service_health.h"

#include <algorithm>

#include "core/api/namespaces.h"
#include "core/base/status.h"
#include "core/browse/summaries.h"

namespace konsul::telemetry {

bool ServiceHealth::Leads() const { return node_.cluster.Stats().role == raft::Role::kLeader; }

void ServiceHealth::Start(fiber::Group& fibers) {
  fibers.Spawn("service-metrics", [this] {
    while (node_.env.Sleep(kInterval).ok()) {
      // After an error, no values are better than outdated ones.
      readings_ =
          Leads() ? Count().value_or(std::vector<api::Reading>()) : std::vector<api::Reading>();
    }
  });
}

absl::StatusOr<std::vector<api::Reading>> ServiceHealth::Count() const {
  std::vector<api::Reading> out;
  uint64_t services = 0;
  const auto count = [&](const api::Node& space) {
    return space.Get<browse::Summaries>().ForEachService(
        [&](const std::string& name, const browse::Model::Service& service) {
          if (++services > services_max_) return;
          for (size_t i = 0; i < service.counts.size(); ++i) {
            out.push_back({"konsul_service_instances",
                           "Instances by health; on the leader.",
                           {{"namespace", space.name_space},
                            {"service", name},
                            {"status", std::string(browse::kStatusNames[i])}},
                           static_cast<double>(service.counts[i])});
          }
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
                 static_cast<double>(services - std::min(services, services_max_))});
  return out;
}

void ServiceHealth::AppendMetrics(std::vector<api::Reading>& out) {
  if (Leads()) out.insert(out.end(), readings_.begin(), readings_.end());
}

}  // namespace konsul::telemetry
