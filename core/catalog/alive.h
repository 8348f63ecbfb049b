// What the leader says in the catalog of the members that it looks after.
#ifndef KONSUL_CORE_CATALOG_ALIVE_H_
#define KONSUL_CORE_CATALOG_ALIVE_H_

#include <string>

#include "core/catalog/node.h"

namespace konsul::catalog {

// The check that sessions depend on, unless their creators say otherwise.
Check AliveCheck(const std::string& node, bool alive);

// As Consul names them; a host that is no IP address has no family. `wan`: where other datacenters
// are to reach the node, if that is somewhere else.
record::Texts AddressesOf(const std::string& host, const std::string& wan = "");
// The `wan` of what was made so. It is the node's own affair, and stays when its host changes.
std::string WanOf(const record::Texts& addresses);

// Every server is an instance of this service, which clients look for. It has the same id.
inline constexpr absl::string_view kServersService = "consul";
// Metadata of nodes that servers write, not the node's agent, has names that begin so.
inline constexpr absl::string_view kServersMeta = "consul-";
// The exception: it names the network segment of a node or service, and the agent writes it.
inline constexpr char kSegmentMeta[] = "consul-network-segment";
inline constexpr char kSegmentTag[] = "segment";  // the same in gossip
// Reserved metadata that a mesh gateway may have.
inline constexpr char kWanFederationMeta[] = "consul-wan-federation";

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_ALIVE_H_
