// Whom a proxy trusts and how it reaches a target, for Envoy and the built-in proxy alike. Pure
// functions; the views point into the snapshot.
#ifndef KONSUL_CORE_MESH_PROXYCFG_TRUST_H_
#define KONSUL_CORE_MESH_PROXYCFG_TRUST_H_

#include <string>
#include <vector>

#include "core/mesh/proxycfg/snapshot.h"
#include "core/record/json_view.h"

namespace konsul::proxycfg {

// An element of Snapshot::entries; `name` is a key of mesh::Name.
record::JsonView EntryOf(const Snapshot& snapshot, absl::string_view kind, absl::string_view name);

// The elements of GET /v1/mesh/peers to which the service with this key is exported. A peer's
// RootPEMs vouch only for identities in its TrustDomain.
std::vector<record::JsonView> CallingPeers(const Snapshot& snapshot, const std::string& service);

struct Path {
  std::string sni, trust_domain, datacenter;
  std::string service;    // a key, without the peer
  record::JsonView peer;  // whose RootPEMs verify it; none for the local roots
  bool wan = false;       // dial the WAN addresses
  std::string gateways;   // the key in Snapshot::gateways; empty: dial the instances
};
// For an element of a chain's Targets. An unknown peer gets a trust domain that nobody has.
Path PathTo(const Snapshot& snapshot, record::JsonView target);
// The key of a peer's gateways in Snapshot::gateways.
inline std::string GatewaysKey(const std::string& peer) { return "peer:" + peer; }

}  // namespace konsul::proxycfg

#endif  // KONSUL_CORE_MESH_PROXYCFG_TRUST_H_
