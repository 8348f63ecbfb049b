// Envoy v3 resources for one proxy, gateway or proxyless gRPC client (docs/reference/envoy.md), as
// proto3 JSON with snake_case names. All functions are pure and never suspend. They do not fail:
// a part that cannot be generated is left out and reported in Config::problems.
#ifndef KONSUL_CORE_MESH_ENVOY_RESOURCES_H_
#define KONSUL_CORE_MESH_ENVOY_RESOURCES_H_

#include <boost/json/object.hpp>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/mesh/proxycfg/snapshot.h"

namespace konsul::envoy {

// The name of the filter of a Required Lua extension, which counts as an access rule.
inline constexpr char kRequiredLua[] = "envoy.filters.http.lua.required";
inline constexpr char kOptionalLua[] = "envoy.filters.http.lua";

// By resource name. The objects have no "@type" of their own. The parts that users wrote (escape
// hatches) may use lowerCamelCase names and any message type.
using Resources = std::map<std::string, boost::json::object>;

// All resources but the endpoints.
struct Config {
  Resources secrets;                  // envoy.extensions.transport_sockets.tls.v3.Secret
  Resources clusters;                 // envoy.config.cluster.v3.Cluster
  Resources listeners;                // envoy.config.listener.v3.Listener
  Resources routes;                   // envoy.config.route.v3.RouteConfiguration
  std::set<std::string> authorizers;  // the clusters that external authorization asks
  std::vector<std::string> problems;
};

// A service without a Kind is a proxyless gRPC client: it gets an API listener for each upstream,
// named by Upstream::id. `pause` may suspend; it is called about once a millisecond.
Config Generate(const proxycfg::Snapshot& snapshot, std::function<void()> pause = [] {});

// True if Generate is certain to return the same for both. It compares pointers, so it is cheap,
// and it is true if only the instances behind EDS clusters differ.
bool SameConfig(const proxycfg::Snapshot& a, const proxycfg::Snapshot& b);

// The complete input of one ClusterLoadAssignment. Equal assignments give equal resources, also for
// different proxies. Equality compares `instances` by pointer.
struct Assignment {
  std::string cluster;            // the resource name
  proxycfg::Instances instances;  // never null
  bool wan = false;               // use the WAN addresses
  bool unhealthy = false;         // these are gateways, and no instance behind them is healthy
  bool failover = false;          // keep all traffic while any instance is healthy
  bool grpc = false;              // for a proxyless client
  friend bool operator==(const Assignment&, const Assignment&) = default;
};

// One for each cluster of Generate whose instances are known, by name. It builds no JSON.
std::vector<Assignment> Assignments(const proxycfg::Snapshot& snapshot);

// envoy.config.endpoint.v3.ClusterLoadAssignment
boost::json::object LoadAssignment(const Assignment& assignment);

}  // namespace konsul::envoy

#endif  // KONSUL_CORE_MESH_ENVOY_RESOURCES_H_
