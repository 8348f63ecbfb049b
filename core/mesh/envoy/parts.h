// What the generators of core/mesh/envoy share. Internal; as in resources.h, nothing suspends or
// fails.
#ifndef KONSUL_CORE_MESH_ENVOY_PARTS_H_
#define KONSUL_CORE_MESH_ENVOY_PARTS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/mesh/defaults/header_value.h"
#include "core/mesh/defaults/name.h"
#include "core/mesh/envoy/message.h"
#include "core/mesh/envoy/resources.h"
#include "core/mesh/proxycfg/snapshot.h"
#include "core/mesh/proxycfg/trust.h"

namespace konsul::envoy {

// One snapshot, which outlives it, and the resources generated so far.
struct Context {
  enum class Kind {
    kSidecar,
    kMeshGateway,
    kIngressGateway,
    kTerminatingGateway,
    kApiGateway,
    kProxyless
  };

  explicit Context(const proxycfg::Snapshot& snapshot);
  JsonView Entry(absl::string_view entry_kind, absl::string_view name) const;
  // The server name of "SERVICE" or "SUBSET.SERVICE" in this datacenter.
  std::string Sni(absl::string_view service_or_subset) const;
  // Counts work, and may call `pause`. A step is about one comparison of names.
  static constexpr size_t kMessageSteps = 256;
  void Work(size_t steps);
  // Adds a resource by its name. Of two with one name the first stays.
  void Add(Resources& resources, Message resource);
  // The JSON under `key` of a Config map. If it is faulty, a problem is reported.
  std::optional<Message> EscapeHatch(JsonView from, absl::string_view key, absl::string_view owner);

  const proxycfg::Snapshot& snapshot;
  JsonView service, proxy, config;  // the registration, its Proxy, and its Proxy.Config
  Kind kind = Kind::kProxyless;
  std::string identity;  // the key of the service whose certificate the proxy presents
  std::string trust_domain;
  std::string public_listener;  // the name of a sidecar's, once it is generated
  Config out;
  std::function<void()> pause;
  size_t work = 0;  // since the last pause
};

// backends.cc

// A cluster whose endpoints are instances from the catalog.
struct Backend {
  Assignment source;  // without instances while they are not known
  // For an upstream: the peer's server name and identity.
  std::string sni, service, datacenter;
  const proxycfg::Upstream* upstream = nullptr;  // null behind a mesh or terminating gateway
  JsonView resolver;                             // a chain's node, or the service-resolver entry
  Duration connect_timeout = 0s;
  std::string aggregate;     // the failover cluster that it belongs to, if any
  JsonView peer;             // the element of /v1/mesh/peers that it belongs to, if any
  std::string trust_domain;  // empty: the local one
  bool is_remote = false;    // in another datacenter or a peer
};
// In the order of failover. A name may occur twice; the first counts.
std::vector<Backend> Backends(const Context& context);
// The cluster for the resolver node with this key, or for a prepared query.
std::string ClusterName(const Context& context, const proxycfg::Upstream& upstream,
                        absl::string_view node);
// The cluster of the upstream's default route; of a split, that of its largest part.
std::string DefaultCluster(const Context& context, const proxycfg::Upstream& upstream);
// Starts the server name and the cluster for the address at `index` of a Destination.
std::string DestinationPrefix(size_t index);
// The cluster of a mesh gateway for a key of Snapshot::gateways; also the suffix of server names.
std::string GatewayCluster(const Context& context, const std::string& key);
// The addresses that instances ask transparent proxies to take: with the port of the sidecar if
// they are dialed directly.
std::map<std::string, uint16_t> ClaimsOf(const proxycfg::Instances& instances);
bool IsHostName(const std::string& host);
bool HasHostNames(const proxycfg::Instances& instances);
Message Endpoint(Message address);
// With `host_names` it is for a DNS cluster, and lists only the healthy instances.
Message LoadAssignment(const Assignment& assignment, bool host_names);

// clusters.cc

void AddBackendClusters(Context& context);
// A cluster that connects to the address that the application dialed.
Message OriginalCluster(const std::string& name);
// A plaintext cluster with one address.
void AddLocalCluster(Context& context, const std::string& name, Message address,
                     const std::string& protocol);
// Adds the cluster under `name`, and also under its own name if it has another.
void AddCustomCluster(Context& context, const std::string& name, Message cluster);
std::string ProtocolOf(const proxycfg::Upstream& upstream);
// The protocol of a service behind a terminating gateway.
std::string ProtocolOf(const Context& context, const std::string& service);
bool IsHttp(const std::string& protocol);
bool IsHttp2(const std::string& protocol);

// tls.cc

void AddSecrets(Context& context);
// Transport sockets for mutual TLS within the mesh.
Message InboundTls(const Context& context, const std::string& service, const std::string& protocol);
Message OutboundTls(const Context& context, const Backend& backend);
// For an element of a terminating gateway's Services.
Message OriginatedTls(JsonView linked);
// For the TLS blocks of an ingress gateway, the most specific first. Nothing if none enables TLS.
std::optional<Message> IngressTls(const Context& context, const std::vector<JsonView>& blocks,
                                  const std::string& protocol);

// For the TLS blocks of an API gateway's listeners on one port. Adds their secrets.
Message InlineTls(Context& context, const std::vector<JsonView>& blocks,
                  const std::string& protocol);

// jwt.cc
// The HTTP filter that verifies the tokens of these jwt-provider entries, and rejects no request.
Message JwtFilter(Context& context, JsonView providers);
// The RBAC permission for a verified token of any of these elements of JWT.Providers; at least one.
Message JwtPermission(const std::vector<JsonView>& providers);

// extensions.cc
// Adds the filters of the proxy's EnvoyExtensions to the listeners that are generated.
void AddExtensions(Context& context);
// Adds the access rules among a service's extensions to its filter chain in a terminating gateway.
Message WithExtensionsOf(Context& context, const std::string& service, Message chain);

// transparent.cc
void AddOutboundListener(Context& context);
// In permissive mode, lets plaintext for the service's own port through the public listener.
void AddPermissiveChain(const Context& context, Message& listener);

// api_gateway.cc
void AddApiGateway(Context& context, const std::set<std::string>& hosts);

// rbac.cc

// The envoy.config.rbac.v3.RBAC for connections to `service`, or with `http` for requests.
Message Rbac(const Context& context, const std::string& service, bool http);
// StringMatchers for the SPIFFE IDs that may complete a handshake with a TCP service; none admits
// all. The RBAC filter alone decides only when the client sends data, so a denied client could read
// what a server sends first.
std::vector<Message> AdmittedPeers(const Context& context, const std::string& service);

// routes.cc

// For the members `prefix` + Exact, Prefix, Suffix, Contains and Regex.
std::optional<Message> StringMatcher(JsonView from, const std::string& prefix);
// The matchers for the Path*, Header and Methods of a route or a permission.
std::optional<Message> PathMatcher(JsonView http);  // StringMatcher
Message HeaderMatcher(JsonView header);
Message MethodMatcher(JsonView methods);
// A virtual host with the routes of the upstream's chain, without name and domains.
Message VirtualHost(Context& context, const proxycfg::Upstream& upstream);
// The route for an element of a router's Routes that leads to the chain's node `next`.
Message Route(Context& context, const proxycfg::Upstream& upstream, JsonView definition,
              const std::string& next);
Message RouteMatch(JsonView http);
// Applies RequestHeaders and ResponseHeaders of `from` to a route, split or virtual host.
void ChangeHeaders(Context& context, JsonView from, central::Author author, Message& to);
void SetHashPolicies(JsonView load_balancer, Message& action);

// listeners.cc

// `host`, or all addresses in place of none or of a host name, such as that of a load balancer.
std::string Bindable(const Context& context, const std::string& host);
Message Listener(const Context& context, const std::string& name, Message address, bool inbound);
Message TcpProxy(const Context& context, const std::string& stats, const std::string& cluster,
                 JsonView load_balancer = {});
// An HttpConnectionManager that gets `route` by RDS, with `first` before its other HTTP filters.
Message HttpManager(const Context& context, const std::string& stats, const std::string& protocol,
                    const std::string& route, std::vector<Message> first = {});
Message HttpFilter(Message manager);
Message HttpRbac(Message rules);
// Replaces the rules of HttpRbac for a route or virtual host.
void SetRbac(Message rules, Message& to);
// Without this, "/x/../admin" would pass a rule that denies "/admin".
void Normalize(const Context& context, Message& manager);
// For a gateway's listener with this TrustedProxyHops, which may be missing.
void TrustProxies(JsonView hops, Message& manager);
Message TlsInspector();
// Adds a route configuration with one virtual host for all domains.
void AddRoute(Context& context, const std::string& name, Message host);
std::string StatsPrefix(const Context& context, const proxycfg::Upstream& upstream);
// The filter that sends connections to an upstream over TCP.
Message UpstreamTcpProxy(const Context& context, const proxycfg::Upstream& upstream);
// The same for any protocol. Adds the route.
Message UpstreamFilter(Context& context, const proxycfg::Upstream& upstream);
// A filter chain that terminates mutual TLS as `service`, enforces its intentions, and forwards to
// the cluster of `action`, a RouteAction.
Message InboundChain(Context& context, const std::string& service, const std::string& protocol,
                     const std::string& stats, const std::string& route, Message action);
// Adds mutual TLS and the intentions to every filter chain of a user's listener.
void Secure(const Context& context, const std::string& protocol, Message& listener);

// gateways.cc

void AddGatewayListeners(Context& context);
// The element of a terminating gateway's Services that applies to the service.
JsonView LinkedService(const Context& context, const std::string& service);
// The element of an ingress listener's Services that the upstream comes from.
JsonView IngressService(const Context& context, const proxycfg::Upstream& upstream);

}  // namespace konsul::envoy

#endif  // KONSUL_CORE_MESH_ENVOY_PARTS_H_
