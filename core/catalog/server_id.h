// The two IDs of a server. Raft and gossip use one that is new with every empty data directory, so
// that a server that lost its log is never taken for its predecessor. The API shows `node_id`
// instead, where that is configured. Nothing here suspends.
#ifndef KONSUL_CORE_CATALOG_SERVER_ID_H_
#define KONSUL_CORE_CATALOG_SERVER_ID_H_

#include <optional>
#include <string>

#include "core/catalog/node.h"
#include "core/gossip/pool.h"
#include "core/raft/configuration.h"

namespace konsul::catalog {

// The gossip tag with a server's node_id.
inline constexpr char kNodeIdTag[] = "node_id";
// The node metadata with the internal ID, where the catalog shows another.
inline constexpr char kRaftIdMeta[] = "consul-raft-id";

const std::string& InternalId(const Node& node);
const std::string& VisibleId(const gossip::Profile& member);
// Nothing while gossip does not know the server. `pool` may be null.
std::optional<std::string> VisibleId(const gossip::Pool* pool, const raft::Member& server);

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_SERVER_ID_H_
