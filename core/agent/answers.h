// What /v1/agent shows of services and checks.
#ifndef KONSUL_CORE_AGENT_ANSWERS_H_
#define KONSUL_CORE_AGENT_ANSWERS_H_

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include "absl/strings/string_view.h"
#include "core/agent/local_state.h"
#include "core/catalog/node.h"
#include "core/catalog/service.h"
#include "core/record/field.h"

namespace konsul::agent {

struct AgentService {
  std::string kind, id, name;
  std::vector<std::string> tags;
  record::Texts meta;
  uint64_t port = 0;
  std::vector<catalog::NamedPort> ports;
  std::string address, socket_path;
  catalog::TaggedAddresses tagged_addresses;
  catalog::Weights weights;
  bool enable_tag_override = false;
  std::string content_hash;  // of all else; only where one is shown alone
  catalog::Proxy proxy;
  catalog::Connect connect;
  catalog::Kept locality;
  std::string datacenter;

  static constexpr auto Fields() {
    using record::Empty;
    const auto field = [](absl::string_view name, auto member) {
      return record::Field(name, member, record::kNotStored);
    };
    return record::List(
        field("Kind", &AgentService::kind).WhenEmpty(Empty::kLeftOut),
        field("ID", &AgentService::id), field("Service", &AgentService::name),
        field("Tags", &AgentService::tags),
        field("Meta", &AgentService::meta).WhenEmpty(Empty::kShown),
        field("Port", &AgentService::port),
        field("Ports", &AgentService::ports).WhenEmpty(Empty::kLeftOut),
        field("Address", &AgentService::address),
        field("SocketPath", &AgentService::socket_path).WhenEmpty(Empty::kLeftOut),
        field("TaggedAddresses", &AgentService::tagged_addresses).WhenEmpty(Empty::kLeftOut),
        field("Weights", &AgentService::weights),
        field("EnableTagOverride", &AgentService::enable_tag_override),
        field("ContentHash", &AgentService::content_hash).WhenEmpty(Empty::kLeftOut),
        field("Proxy", &AgentService::proxy).WhenEmpty(Empty::kLeftOut),
        field("Connect", &AgentService::connect).WhenEmpty(Empty::kLeftOut),
        record::Unused{"Namespace"}, field("Datacenter", &AgentService::datacenter),
        field("Locality", &AgentService::locality).WhenEmpty(Empty::kLeftOut));
  }
};
AgentService ShownOf(const catalog::Service& service, const std::string& datacenter);

// A service with its checks and those of the node, and what follows from them.
struct ServiceHealth {
  std::string status;  // the worst of all, or "maintenance"
  AgentService service;
  std::vector<catalog::Check> checks;

  static constexpr auto Fields() {
    const auto field = [](absl::string_view name, auto member) {
      return record::Field(name, member, record::kNotStored);
    };
    return record::List(field("AggregatedStatus", &ServiceHealth::status),
                        field("Service", &ServiceHealth::service),
                        field("Checks", &ServiceHealth::checks));
  }
};
ServiceHealth HealthOf(const LocalState& state, const catalog::Service& service,
                       const std::string& datacenter);
// What was found out about a check once.
struct ShownResult {
  std::string time, status, output;

  static constexpr auto Fields() {
    const auto field = [](absl::string_view name, auto member) {
      return record::Field(name, member, record::kNotStored);
    };
    return record::List(field("Time", &ShownResult::time), field("Status", &ShownResult::status),
                        field("Output", &ShownResult::output));
  }
};
std::vector<ShownResult> ResultsOf(const LocalCheck& check);

// What load balancers are told: 200, 429 for a warning, 503 for all that is worse.
int HttpStatusOf(absl::string_view health);

}  // namespace konsul::agent

#endif  // KONSUL_CORE_AGENT_ANSWERS_H_
