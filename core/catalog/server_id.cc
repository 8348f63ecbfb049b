#include "core/catalog/server_id.h"

#include "core/server/node_uuid.h"

namespace konsul::catalog {

const std::string& InternalId(const Node& node) {
  const auto meta = node.meta.find(kRaftIdMeta);
  return meta == node.meta.end() ? node.id : meta->second;
}

const std::string& VisibleId(const gossip::Profile& member) {
  const auto tag = member.tags.find(kNodeIdTag);
  return tag == member.tags.end() ? member.id : tag->second;
}

std::optional<std::string> VisibleId(const gossip::Pool* pool, const raft::Member& server) {
  const auto member = pool == nullptr ? std::nullopt : pool->gossip().Find(server.name);
  if (!member || member->profile->id != server::NodeUuid(server.id)) return std::nullopt;
  return VisibleId(*member->profile);
}

}  // namespace konsul::catalog
