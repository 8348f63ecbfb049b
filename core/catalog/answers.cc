#include "core/catalog/answers.h"

#include "core/record/json_impl.h"

namespace konsul::catalog {

ServiceNode Join(const Node& node, const Service& service) {
  return {.node_id = node.id,
          .node = node.name,
          .address = node.address,
          .datacenter = node.datacenter,
          .tagged_addresses = node.tagged_addresses,
          .node_meta = node.meta,
          .kind = service.kind,
          .id = service.id,
          .name = service.name,
          .tags = service.tags,
          .service_address = service.address,
          .service_addresses = service.tagged_addresses,
          .weights = service.weights,
          .meta = service.meta,
          .port = service.port,
          .ports = service.ports,
          .socket_path = service.socket_path,
          .enable_tag_override = service.enable_tag_override,
          .proxy = service.proxy,
          .connect = service.connect,
          .locality = service.locality,
          .create_index = service.create_index,
          .modify_index = service.modify_index};
}

}  // namespace konsul::catalog

namespace konsul::record {

template void WriteJson(const catalog::ServiceNode&, JsonWriter&);
template void WriteJson(const catalog::Instance&, JsonWriter&);
template std::vector<Member> Describe<catalog::ServiceNode>();
template std::vector<Member> Describe<catalog::Instance>();

}  // namespace konsul::record
