// Everything that one proxy or gateway needs to know, as the HTTP API told it to the proxy's token
// (docs/internals/mesh.md). Immutable. Snapshots share their unchanged parts, so equal pointers
// mean equal content.
#ifndef KONSUL_CORE_MESH_PROXYCFG_SNAPSHOT_H_
#define KONSUL_CORE_MESH_PROXYCFG_SNAPSHOT_H_

#include <boost/json/value.hpp>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace konsul::proxycfg {

using Json = std::shared_ptr<const boost::json::value>;

struct Instance {
  enum class Health { kPassing, kWarning, kCritical };
  struct Address {
    std::string host;  // an IP address or a host name
    uint16_t port = 0;
    friend bool operator==(const Address&, const Address&) = default;
  };

  Address lan, wan;
  Health health = Health::kPassing;  // the worst of its own and its node's checks
  uint32_t weight = 1;               // for that health
  std::string virtual_host = {};     // its tagged address "virtual", such as a Kubernetes ClusterIP
  bool dialed_directly = false;      // transparent proxies may be asked for its own address
  friend bool operator==(const Instance&, const Instance&) = default;
};
using Instances = std::shared_ptr<const std::vector<Instance>>;  // by node and ID

struct Upstream {
  // Unique within the snapshot, and stable: the service name followed by whatever else tells
  // upstreams apart, such as "db?dc=dc2", or "prepared_query:db".
  std::string id;
  // An element of Proxy.Upstreams, merged with the central configuration. For a service of an
  // ingress gateway it has DestinationName, LocalBindPort of the listener, and Hosts.
  // A transparent proxy's upstream has no local address, but either VirtualIPs or the Destination
  // of its service-defaults.
  Json definition;
  Json chain;  // the member Chain of /v1/discovery-chain; null for a prepared query
};

struct Snapshot {
  std::string datacenter;
  // GET /v1/agent/service/ID, merged with proxy-defaults and service-defaults. Its Kind is
  // connect-proxy, mesh-gateway, ingress-gateway or terminating-gateway, or absent for a service
  // that needs no proxy.
  Json service;
  Json roots;                  // GET /v1/agent/connect/ca/roots
  bool default_allow = false;  // whether a connection without a matching intention is allowed

  // By key of mesh::Name, as all service names here: the proxy's destination, the gateway's own
  // name, or the services of a terminating gateway.
  std::map<std::string, Json> leaves;      // GET /v1/agent/connect/ca/leaf/NAME
  std::map<std::string, Json> intentions;  // the list of /v1/connect/intentions/match, in its order

  std::vector<Upstream> upstreams;
  // By ID of a chain's target, or by Upstream::id of a prepared query: the instances in the mesh,
  // with the subset's filter applied. A target behind a mesh gateway is listed too.
  // For mesh and terminating gateways: by service name, and by "SUBSET.NAME".
  std::map<std::string, Instances> instances;
  std::map<std::string, Instances> gateways;  // the mesh gateways of a datacenter, by its name

  // By "KIND/NAME", those that exist: mesh/mesh, proxy-defaults/global, the gateway's own entry,
  // and the resolvers and defaults of the services behind a mesh or terminating gateway.
  // A terminating gateway also has its list of /v1/catalog/gateway-services, as "gateway-services".
  // "service-config/NAME" is GET /v1/mesh/service-config of each service that it accepts
  // connections for, and "mesh/peers" is GET /v1/mesh/peers, if it needs any.
  std::map<std::string, Json> entries;
  bool ipv6 = false;  // the node has an IPv6 address
};

}  // namespace konsul::proxycfg

#endif  // KONSUL_CORE_MESH_PROXYCFG_SNAPSHOT_H_
