// The members of the pool, as this one sees them; where gossip is off, the servers of the cluster,
// or the agent alone that is no server
// (https://developer.hashicorp.com/consul/api-docs/agent#list-members).
#ifndef KONSUL_CORE_CLUSTER_AGENT_H_
#define KONSUL_CORE_CLUSTER_AGENT_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "core/api/endpoint.h"
#include "core/api/node.h"
#include "core/gossip/gossip.h"
#include "core/record/field.h"

namespace konsul::cluster {

struct AgentMember {
  std::string name;
  std::string host;
  uint16_t port = 0;
  record::Texts tags;
  int64_t status = 0;
  // Not shown like this.
  std::string id = {};

  // As gossip numbers them.
  static constexpr int64_t kAlive = 1;
  static constexpr int64_t kLeaving = 2;
  static constexpr int64_t kLeft = 3;
  static constexpr int64_t kFailed = 4;

  // The versions are those of Consul's agents, which clients show. Consul has Addr as bytes and
  // lets them be asked for; as a text it can be compared.
  static constexpr auto Fields() {
    using record::Constant;
    using record::Field;
    constexpr int kSlot = record::kNotStored;
    return record::List(
        Field("Name", &AgentMember::name, kSlot), Field("Addr", &AgentMember::host, kSlot),
        Field("Port", &AgentMember::port, kSlot), Field("Tags", &AgentMember::tags, kSlot),
        Field("Status", &AgentMember::status, kSlot).About("1 alive, 2 leaving, 3 left, 4 failed."),
        Constant("ProtocolMin", uint8_t{1}), Constant("ProtocolMax", uint8_t{5}),
        Constant("ProtocolCur", uint8_t{2}), Constant("DelegateMin", uint8_t{2}),
        Constant("DelegateMax", uint8_t{5}), Constant("DelegateCur", uint8_t{4}));
  }
};
AgentMember ShowMember(const gossip::Gossip& gossip, const gossip::Member& member);
// Where gossip is off: by id.
absl::StatusOr<std::vector<AgentMember>> RaftMembers(api::Node& node);
// GET /v1/agent/members. Suspends.
api::Answer ListMembers(api::Call& call);
// The servers of all datacenters, as NODE.DATACENTER.
absl::StatusOr<std::vector<AgentMember>> WanMembers(api::Node& node);
// Null until another datacenter is known: the servers of one alone do not join each other's.
const gossip::Gossip* FederatedPool(const api::Node& node);

}  // namespace konsul::cluster

#endif  // KONSUL_CORE_CLUSTER_AGENT_H_
