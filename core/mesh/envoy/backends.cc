// Which clusters a snapshot needs, and their endpoints.
#include <algorithm>
#include <boost/json/object.hpp>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "core/env/cidr.h"
#include "core/env/network.h"
#include "core/mesh/envoy/message.h"
#include "core/mesh/envoy/parts.h"
#include "core/mesh/envoy/resources.h"
#include "core/mesh/proxycfg/snapshot.h"

namespace konsul::envoy {
namespace {

using proxycfg::Instance;
using proxycfg::Instances;
using InstanceMap = std::map<std::string, Instances>;

// Envoy shifts traffic to the next priority once healthy instances times this factor fall below
// 100%. With this one, a single healthy instance in 1,000 keeps all of it.
constexpr int kOverprovisioning = 100'000;
constexpr uint32_t kWeightMax = 65'535;  // the sum must fit in 32 bits

Instances Find(const InstanceMap& map, const std::string& key) {
  const auto found = map.find(key);
  return found == map.end() ? nullptr : found->second;
}

bool IsHealthy(const Instance& instance) {
  return instance.health != Instance::Health::kCritical && instance.weight > 0;
}

std::string TargetCluster(JsonView chain, JsonView target) {
  const std::string hash = chain["CustomizationHash"].Text();
  return absl::StrCat(hash, hash.empty() ? "" : "~", target["Name"].Text());
}

Backend TargetBackend(const Context& context, JsonView chain, const std::string& id,
                      bool failover) {
  const proxycfg::Snapshot& snapshot = context.snapshot;
  const JsonView target = chain["Targets"][id];
  const proxycfg::Path path = proxycfg::PathTo(snapshot, target);
  Backend backend{.source = {.cluster = TargetCluster(chain, target),
                             .instances = Find(snapshot.instances, id),
                             .failover = failover,
                             .grpc = context.kind == Context::Kind::kProxyless},
                  .sni = path.sni,
                  .service = path.service,
                  .datacenter = path.datacenter,
                  .connect_timeout = target["ConnectTimeout"].Time(),
                  .peer = path.peer,
                  .trust_domain = path.trust_domain,
                  .is_remote = path.wan || !path.gateways.empty()};
  Assignment& source = backend.source;
  source.wan = path.wan || !path.gateways.empty();
  // Gateways route by server name, which a proxyless client cannot set.
  if (!path.gateways.empty() && !source.grpc) {
    source.unhealthy =
        source.instances == nullptr
            ? failover
            : std::none_of(source.instances->begin(), source.instances->end(), IsHealthy);
    source.wan = path.wan;
    source.instances = Find(snapshot.gateways, path.gateways);
  }
  // An unreachable datacenter must not keep the other targets warming.
  if (failover && source.instances == nullptr) {
    static const std::vector<Instance> kNone;
    source.instances = Instances(Instances(), &kNone);  // one pointer, so that it compares equal
  }
  return backend;
}

void AddUpstream(const Context& context, const proxycfg::Upstream& upstream,
                 std::vector<Backend>& backends) {
  const JsonView chain(upstream.chain.get());
  if (!chain) {
    const JsonView definition(upstream.definition.get());
    const std::string name = ClusterName(context, upstream, "");
    const std::string& local = context.snapshot.datacenter;
    const std::string datacenter =
        definition["ResolvedDatacenter"].Text(definition["Datacenter"].Text(local));
    backends.push_back(
        {.source = {.cluster = name,
                    .instances = Find(context.snapshot.instances, upstream.id),
                    .wan = datacenter != local,
                    .grpc = context.kind == Context::Kind::kProxyless},
         .sni = name,
         .service =
             mesh::Name(definition["ResolvedService"].Text(definition["DestinationName"].Text()),
                        definition["DestinationNamespace"].Text())
                 .Key(),
         .datacenter = datacenter,
         .upstream = &upstream,
         .connect_timeout = definition["Config"].Option("connect_timeout_ms").Count() * 1ms});
    return;
  }
  if (const JsonView addresses = JsonView(*upstream.definition)["Destination"]["Addresses"]) {
    const std::string target =
        chain["Nodes"][chain["StartNode"].Text()]["Resolver"]["Target"].Text();
    for (size_t i = 0; i < addresses.Array().size() && !target.empty(); ++i) {
      Backend& backend = backends.emplace_back(TargetBackend(context, chain, target, false));
      backend.upstream = &upstream;
      backend.sni.insert(0, DestinationPrefix(i));
      backend.source.cluster.insert(0, DestinationPrefix(i));
    }
    return;
  }
  for (const auto& [key, node] : chain["Nodes"].Members()) {
    const JsonView resolver = node["Resolver"];
    if (!resolver) continue;
    std::vector<JsonView> targets = resolver["Failover"]["Targets"].List();
    const bool failover = !targets.empty();
    targets.insert(targets.begin(), resolver["Target"]);
    const std::string aggregate = failover ? ClusterName(context, upstream, key) : "";
    int position = 0;
    for (const JsonView target : targets) {
      Backend backend = TargetBackend(context, chain, target.Text(), failover);
      backend.upstream = &upstream;
      backend.resolver = node;
      backend.aggregate = aggregate;
      if (backend.connect_timeout <= 0s)
        backend.connect_timeout = resolver["ConnectTimeout"].Time();
      if (failover) {
        backend.source.cluster = absl::StrCat("failover-target~", position++, "~", aggregate);
      }
      backends.push_back(std::move(backend));
    }
  }
}

// `key` is the service's name, or "SUBSET.NAME".
Backend GatewayBackend(const Context& context, const std::string& service, const std::string& key) {
  const JsonView resolver = context.Entry("service-resolver", service);
  return {
      .source = {.cluster = context.Sni(key), .instances = Find(context.snapshot.instances, key)},
      .service = service,
      .resolver = resolver,
      .connect_timeout = resolver["ConnectTimeout"].Time()};
}

void AddLinked(const Context& context, const std::string& service,
               const std::set<std::string>& taken, std::vector<Backend>& backends) {
  const mesh::Name own = mesh::Name::FromKey(service);
  backends.push_back(GatewayBackend(context, service, service));
  const auto add = [&](const std::string& prefix) {
    const std::string key = mesh::Name(prefix + own.name, own.space).Key();
    if (taken.contains(absl::AsciiStrToLower(key))) return false;  // a service has its server name
    backends.push_back(GatewayBackend(context, service, key));
    return true;
  };
  for (const auto& subset : context.Entry("service-resolver", service)["Subsets"].Members())
    add(subset.first + ".");
  const JsonView destination = context.Entry("service-defaults", service)["Destination"];
  size_t index = 0;
  for (const std::string& host : destination["Addresses"].Texts()) {
    if (!add(DestinationPrefix(index++))) continue;
    const Instance::Address address{host, static_cast<uint16_t>(destination["Port"].Count())};
    backends.back().source.instances =
        std::make_shared<std::vector<Instance>>(1, Instance{address, address});
  }
}

// Whether the clusters stay the same: they depend on the keys, and contain the host names.
// Listeners contain the claimed addresses.
bool SameClusters(const InstanceMap& a, const InstanceMap& b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(), [](const auto& x, const auto& y) {
    return x.first == y.first &&
           (x.second == y.second || (!HasHostNames(x.second) && !HasHostNames(y.second) &&
                                     ClaimsOf(x.second) == ClaimsOf(y.second)));
  });
}

}  // namespace

std::string ClusterName(const Context& context, const proxycfg::Upstream& upstream,
                        absl::string_view node) {
  if (const JsonView chain{upstream.chain.get()}) {
    return TargetCluster(chain,
                         chain["Targets"][chain["Nodes"][node]["Resolver"]["Target"].Text()]);
  }
  const JsonView definition(upstream.definition.get());
  return absl::StrCat(definition["DestinationName"].Text(), ".",
                      definition["DestinationNamespace"].Text("default"), ".",
                      definition["Datacenter"].Text(context.snapshot.datacenter), ".query.",
                      context.trust_domain);
}

std::string DefaultCluster(const Context& context, const proxycfg::Upstream& upstream) {
  const JsonView chain(upstream.chain.get()), nodes = chain["Nodes"];
  std::string node = chain["StartNode"].Text();
  if (const std::vector<JsonView> routes = nodes[node]["Routes"].List(); !routes.empty())
    node = routes.back()["NextNode"].Text();
  const std::vector<JsonView> splits = nodes[node]["Splits"].List();
  const auto weight = [](JsonView split) { return split["Weight"].Number(); };
  if (!splits.empty()) node = std::ranges::max(splits, {}, weight)["NextNode"].Text();
  return ClusterName(context, upstream, node);
}

std::vector<Backend> Backends(const Context& context) {
  const proxycfg::Snapshot& snapshot = context.snapshot;
  std::vector<Backend> backends;
  if (context.kind == Context::Kind::kMeshGateway) {
    for (const auto& [key, instances] : snapshot.instances) {
      const mesh::Name own = mesh::Name::FromKey(key);
      const size_t dot = own.name.find('.');
      const std::string parent = mesh::Name(own.name.substr(dot + 1), own.space).Key();
      const JsonView subsets = context.Entry("service-resolver", parent)["Subsets"];
      const bool subset = !context.Entry("service-resolver", key) &&
                          subsets.Object().contains(own.name.substr(0, dot));
      backends.push_back(GatewayBackend(context, subset ? parent : key, key));
    }
    for (const auto& [datacenter, gateways] : snapshot.gateways) {
      if (datacenter == snapshot.datacenter) continue;
      const std::string name = GatewayCluster(context, datacenter);
      backends.push_back({.source = {.cluster = name, .instances = gateways, .wan = true}});
    }
  } else if (context.kind == Context::Kind::kTerminatingGateway) {
    std::set<std::string> taken;
    for (const auto& [service, leaf] : snapshot.leaves)
      taken.insert(absl::AsciiStrToLower(service));
    for (const auto& [service, leaf] : snapshot.leaves)
      AddLinked(context, service, taken, backends);
  } else {
    for (const auto& upstream : snapshot.upstreams) AddUpstream(context, upstream, backends);
  }
  return backends;
}

std::string DestinationPrefix(size_t index) { return absl::StrCat("destination.", index, "."); }

std::string GatewayCluster(const Context& context, const std::string& key) {
  std::string name = absl::StrCat(key, ".internal.", context.trust_domain);
  for (const JsonView peer : context.Entry("mesh", "peers").List()) {
    if (key != proxycfg::GatewaysKey(peer["Name"].Text())) continue;
    name = absl::StrCat(peer["Datacenter"].Text(), ".internal.", peer["TrustDomain"].Text());
  }
  return absl::AsciiStrToLower(name);
}

std::map<std::string, uint16_t> ClaimsOf(const Instances& instances) {
  std::map<std::string, uint16_t> claims;
  if (instances == nullptr) return claims;
  for (const Instance& each : *instances) {
    if (!each.virtual_host.empty()) claims.emplace(each.virtual_host, 0);
    if (each.dialed_directly) claims.emplace(each.lan.host, each.lan.port);
  }
  return claims;
}

bool IsHostName(const std::string& host) {
  bool name = false;
  for (const char c : host) {
    if (c == ':') return false;
    name |= c != '.' && !absl::ascii_isdigit(static_cast<unsigned char>(c));
  }
  return name;
}

bool HasHostNames(const Instances& instances) {
  return instances != nullptr &&
         std::any_of(instances->begin(), instances->end(), [](const Instance& instance) {
           return IsHostName(instance.lan.host) || IsHostName(instance.wan.host);
         });
}

bool SameConfig(const proxycfg::Snapshot& a, const proxycfg::Snapshot& b) {
  return a.datacenter == b.datacenter && a.service == b.service && a.roots == b.roots &&
         a.default_allow == b.default_allow && a.leaves == b.leaves &&
         a.intentions == b.intentions && a.entries == b.entries &&
         std::equal(a.upstreams.begin(), a.upstreams.end(), b.upstreams.begin(), b.upstreams.end(),
                    [](const proxycfg::Upstream& x, const proxycfg::Upstream& y) {
                      return x.id == y.id && x.definition == y.definition && x.chain == y.chain;
                    }) &&
         SameClusters(a.instances, b.instances) && SameClusters(a.gateways, b.gateways);
}

std::vector<Assignment> Assignments(const proxycfg::Snapshot& snapshot) {
  std::map<std::string, Assignment> by_name;
  for (const Backend& backend : Backends(Context(snapshot))) {
    by_name.try_emplace(backend.source.cluster, backend.source);
  }
  std::vector<Assignment> assignments;
  for (auto& [name, assignment] : by_name) {
    if (assignment.instances != nullptr) assignments.push_back(std::move(assignment));
  }
  return assignments;
}

Message Endpoint(Message address) { return {"endpoint.address", std::move(address)}; }

Message LoadAssignment(const Assignment& assignment, bool host_names) {
  // One duplicate or malformed address would make a client reject all of them.
  std::map<env::Endpoint, uint32_t> weights;  // 0: unhealthy
  for (const Instance& instance : *assignment.instances) {
    const Instance::Address& address = assignment.wan ? instance.wan : instance.lan;
    const env::Endpoint endpoint{address.host, address.port};
    const bool healthy = IsHealthy(instance) && !assignment.unhealthy;
    if (address.port == 0 || (host_names && !healthy) ||
        !(IsHostName(address.host) ? host_names : env::AddressBytes(address.host).has_value())) {
      continue;
    }
    uint32_t& weight = weights[endpoint];
    if (healthy) weight = std::max(weight, std::min(instance.weight, kWeightMax));
  }
  Message group;
  for (const auto& [address, weight] : weights) {
    Message endpoint = Endpoint(SocketAddress(address.host, address.port));
    endpoint.Set("health_status", weight > 0 ? "HEALTHY" : "UNHEALTHY");
    endpoint.Set("load_balancing_weight", std::max<int64_t>(weight, 1));
    group.Add("lb_endpoints", std::move(endpoint));
  }
  // gRPC ignores a locality that has no name or no weight.
  if (assignment.grpc) group.Set("locality.region", "default").Set("load_balancing_weight", 1);
  Message resource("cluster_name", assignment.cluster);
  resource.Add("endpoints", std::move(group));
  if (assignment.failover) resource.Set("policy.overprovisioning_factor", kOverprovisioning);
  return resource;
}

boost::json::object LoadAssignment(const Assignment& assignment) {
  return LoadAssignment(assignment, false).json;
}

}  // namespace konsul::envoy
