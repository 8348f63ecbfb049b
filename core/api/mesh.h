// A node's service mesh settings, and the parts of the mesh that handlers reach through Node::mesh
// (docs/internals/mesh.md). The composition root owns all of it, and it outlives every request.
#ifndef KONSUL_CORE_API_MESH_H_
#define KONSUL_CORE_API_MESH_H_

#include <cstdint>
#include <string>
#include <vector>

#include "core/env/network.h"
#include "core/http/message.h"

namespace konsul::env {
class Names;
class Pki;
class Tls;
}  // namespace konsul::env
namespace konsul::ca {
class Leaves;
class Runtime;
}  // namespace konsul::ca
namespace konsul::xds {
class Proxies;
}

namespace konsul::api {

// Inclusive. With 0 for both, no port is assigned.
struct PortRange {
  uint16_t min = 0, max = 0;
  friend bool operator==(const PortRange&, const PortRange&) = default;
};

struct MeshOptions {
  bool enabled = true;                        // connect.enabled
  std::string ca_provider;                    // connect.ca_provider; empty: the built-in one
  std::string ca_config;                      // connect.ca_config as a JSON object; may be empty
  std::vector<std::string> entries;           // config_entries.bootstrap, each a JSON object
  std::string default_intention_policy;       // "allow", "deny", or empty: that of the ACLs
  PortRange sidecar_ports = {21000, 21255};   // ports.sidecar_{min,max}_port
  PortRange expose_ports = {21500, 21755};    // ports.expose_{min,max}_port
  std::vector<env::Endpoint> grpc, grpc_tls;  // where xDS is served
  bool grpc_port_chosen = false;              // false: it is the default of -dev, and may be taken
  env::Pki* pki = nullptr;                    // null: this node issues and requests no certificates
  env::Tls* tls = nullptr;                    // for the Vault provider, as is `names`; may be null
  env::Names* names = nullptr;
};

struct Mesh {
  const MeshOptions& options;
  // This node's HTTP API as clients see it, including ACLs and forwarding. Suspends, and may return
  // a parked or streamed response.
  http::Handler ask;
  ca::Runtime* ca = nullptr;        // null: not a server
  ca::Leaves* leaves = nullptr;     // the certificates of local services
  xds::Proxies* proxies = nullptr;  // the xDS clients of this node
  // Responses of /v1/agent/connect/authorize.
  uint64_t connections_allowed = 0, connections_denied = 0;
};

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_MESH_H_
