#include "core/agent/answers.h"

#include "core/agent/agent.h"
#include "core/catalog/instances.h"
#include "core/record/json_impl.h"
#include "core/record/text.h"

namespace konsul::agent {

AgentService ShownOf(const catalog::Service& service, const std::string& datacenter) {
  return {.kind = service.kind,
          .id = service.id,
          .name = service.name,
          .tags = service.tags,
          .meta = service.meta,
          .port = service.port,
          .ports = service.ports,
          .address = service.address,
          .socket_path = service.socket_path,
          .tagged_addresses = service.tagged_addresses,
          .weights = service.weights,
          .enable_tag_override = service.enable_tag_override,
          .proxy = service.proxy,
          .connect = service.connect,
          .locality = service.locality,
          .datacenter = datacenter};
}

ServiceHealth HealthOf(const LocalState& state, const catalog::Service& service,
                       const std::string& datacenter) {
  ServiceHealth health{.service = ShownOf(service, datacenter)};
  for (const LocalCheck* check : state.ChecksOf(service.id)) health.checks.push_back(check->row);
  for (const LocalCheck* check : state.NodeChecks()) health.checks.push_back(check->row);
  health.status = catalog::StatusOf(health.checks);
  return health;
}

std::vector<ShownResult> ResultsOf(const LocalCheck& check) {
  std::vector<ShownResult> results;
  for (const CheckResult& each : check.results) {
    results.push_back({record::FormatTimestamp(each.at), each.status, each.output});
  }
  return results;
}

int HttpStatusOf(absl::string_view health) {
  if (health == catalog::kPassing) return 200;
  return health == catalog::kWarning ? 429 : 503;
}

}  // namespace konsul::agent

namespace konsul::record {

template void WriteJson(const agent::AgentService&, JsonWriter&);
template void WriteJson(const agent::ServiceHealth&, JsonWriter&);
template void WriteJson(const agent::ShownResult&, JsonWriter&);
template std::vector<Member> Describe<agent::AgentService>();
template std::vector<Member> Describe<agent::ServiceHealth>();
template std::vector<Member> Describe<agent::ShownResult>();

}  // namespace konsul::record
