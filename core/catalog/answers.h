// What the API shows of several rows together.
#ifndef KONSUL_CORE_CATALOG_ANSWERS_H_
#define KONSUL_CORE_CATALOG_ANSWERS_H_

#include <cstdint>
#include <string>
#include <vector>

#include "core/catalog/node.h"
#include "core/catalog/service.h"
#include "core/record/field.h"

namespace konsul::catalog {

// An instance as /v1/catalog/service lists it: with its node, in one object.
struct ServiceNode {
  std::string node_id, node, address, datacenter;
  record::Texts tagged_addresses, node_meta;
  std::string kind, id, name;
  std::vector<std::string> tags;
  std::string service_address;
  TaggedAddresses service_addresses;
  Weights weights;
  record::Texts meta;
  uint64_t port = 0;
  std::vector<NamedPort> ports;
  std::string socket_path;
  bool enable_tag_override = false;
  Proxy proxy;
  Connect connect;
  Kept locality;
  uint64_t create_index = 0, modify_index = 0;

  static constexpr auto Fields() {
    using record::Empty;
    using record::kNotStored;
    const auto field = [](absl::string_view name, auto member) {
      return record::Field(name, member, kNotStored);
    };
    return record::List(
        field("ID", &ServiceNode::node_id), field("Node", &ServiceNode::node),
        field("Address", &ServiceNode::address), field("Datacenter", &ServiceNode::datacenter),
        field("TaggedAddresses", &ServiceNode::tagged_addresses),
        field("NodeMeta", &ServiceNode::node_meta), field("ServiceKind", &ServiceNode::kind),
        field("ServiceID", &ServiceNode::id), field("ServiceName", &ServiceNode::name),
        field("ServiceTags", &ServiceNode::tags),
        field("ServiceAddress", &ServiceNode::service_address),
        field("ServiceTaggedAddresses", &ServiceNode::service_addresses).WhenEmpty(Empty::kLeftOut),
        field("ServiceWeights", &ServiceNode::weights),
        field("ServiceMeta", &ServiceNode::meta).WhenEmpty(Empty::kShown),
        field("ServicePort", &ServiceNode::port),
        field("ServicePorts", &ServiceNode::ports).WhenEmpty(Empty::kLeftOut),
        field("ServiceSocketPath", &ServiceNode::socket_path),
        field("ServiceEnableTagOverride", &ServiceNode::enable_tag_override),
        field("ServiceProxy", &ServiceNode::proxy), field("ServiceConnect", &ServiceNode::connect),
        field("ServiceLocality", &ServiceNode::locality).WhenEmpty(Empty::kLeftOut),
        record::Unused{"Namespace"}, record::Unused{"PeerName"},
        field("CreateIndex", &ServiceNode::create_index),
        field("ModifyIndex", &ServiceNode::modify_index));
  }
};
ServiceNode Join(const Node& node, const Service& service);

// An instance as /v1/health/service lists it: with the checks of its node and its own.
struct Instance {
  Node node;
  Service service;
  std::vector<Check> checks;

  static constexpr auto Fields() {
    return record::List(record::Field("Node", &Instance::node, record::kNotStored),
                        record::Field("Service", &Instance::service, record::kNotStored),
                        record::Field("Checks", &Instance::checks, record::kNotStored));
  }
};

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_ANSWERS_H_
