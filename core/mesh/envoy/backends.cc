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
  Backend backend{.source = {.cluster = TargetCluster(chain, target),
                             .instances = Find(snapshot.instances, id),
                             .failover = failover,
                             .grpc = context.kind == Context::Kind::kProxyless},
                  .sni = target["SNI"].Text(),
                  .service = target["Service"].Text(),
                  .datacenter = target["Datacenter"].Text(snapshot.datacenter),
                  .connect_timeout = target["ConnectTimeout"].Time()};
  Assignment& source = backend.source;
  source.wan = backend.datacenter != snapshot.datacenter;
  const std::string mode = target["MeshGateway"]["Mode"].Text();
  // Gateways route by server name, which a proxyless client cannot set.
  if (source.wan && !source.grpc && (mode == "local" || mode == "remote")) {
    source.unhealthy =
        source.instances == nullptr
            ? failover
            : std::none_of(source.instances->begin(), source.instances->end(), IsHealthy);
    source.wan = mode == "remote";
    source.instances =
        Find(snapshot.gateways, source.wan ? backend.datacenter : snapshot.datacenter);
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
         .service = definition["ResolvedService"].Text(definition["DestinationName"].Text()),
         .datacenter = datacenter,
         .upstream = &upstream,
         .connect_timeout = definition["Config"].Option("connect_timeout_ms").Count() * 1ms});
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

// Whether the clusters stay the same: they depend on the keys, and contain the host names.
bool SameClusters(const InstanceMap& a, const InstanceMap& b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(), [](const auto& x, const auto& y) {
    return x.first == y.first &&
           (x.second == y.second || (!HasHostNames(x.second) && !HasHostNames(y.second)));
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
  return absl::StrCat(definition["DestinationName"].Text(), ".default.",
                      definition["Datacenter"].Text(context.snapshot.datacenter), ".query.",
                      context.trust_domain);
}

std::vector<Backend> Backends(const Context& context) {
  const proxycfg::Snapshot& snapshot = context.snapshot;
  std::vector<Backend> backends;
  if (context.kind == Context::Kind::kMeshGateway) {
    for (const auto& [key, instances] : snapshot.instances) {
      const std::string parent = key.substr(key.find('.') + 1);
      const JsonView subsets = context.Entry("service-resolver", parent)["Subsets"];
      const bool subset = !context.Entry("service-resolver", key) &&
                          subsets.Object().contains(key.substr(0, key.find('.')));
      backends.push_back(GatewayBackend(context, subset ? parent : key, key));
    }
    for (const auto& [datacenter, gateways] : snapshot.gateways) {
      if (datacenter == snapshot.datacenter) continue;
      const std::string name =
          absl::AsciiStrToLower(absl::StrCat(datacenter, ".internal.", context.trust_domain));
      backends.push_back({.source = {.cluster = name, .instances = gateways, .wan = true}});
    }
  } else if (context.kind == Context::Kind::kTerminatingGateway) {
    std::set<std::string> taken;
    for (const auto& [service, leaf] : snapshot.leaves)
      taken.insert(absl::AsciiStrToLower(service));
    for (const auto& [service, leaf] : snapshot.leaves) {
      backends.push_back(GatewayBackend(context, service, service));
      for (const auto& subset : context.Entry("service-resolver", service)["Subsets"].Members()) {
        const std::string key = subset.first + "." + service;
        if (!taken.contains(absl::AsciiStrToLower(key))) {  // or a service has its server name
          backends.push_back(GatewayBackend(context, service, key));
        }
      }
    }
  } else {
    for (const auto& upstream : snapshot.upstreams) AddUpstream(context, upstream, backends);
  }
  return backends;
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
