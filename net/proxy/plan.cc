#include "net/proxy/plan.h"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/string_view.h"
#include "core/base/status.h"
#include "core/base/time.h"
#include "core/env/cidr.h"
#include "core/env/network.h"
#include "core/env/random.h"
#include "core/mesh/ca/spiffe.h"
#include "core/mesh/proxycfg/snapshot.h"
#include "core/mesh/proxycfg/transparent.h"
#include "core/mesh/proxycfg/trust.h"
#include "core/record/json_view.h"
#include "core/record/text.h"

namespace konsul::proxy {
namespace {

namespace json = boost::json;
using proxycfg::Instance;
using proxycfg::IsVirtual;
using record::JsonView;

constexpr Duration kConnectTimeout = 5s;
constexpr Duration kApplicationTimeout = 5s;
constexpr Duration kHandshakeTimeout = 10s;
constexpr uint64_t kTimeoutMsMax = 3'600'000;
constexpr uint64_t kPortMax = 65535;
constexpr uint16_t kOutboundPort = 15001;

// Config is opaque, so a number may have been written as a string. 0 if it is neither.
uint64_t NumberOf(const json::object& object, absl::string_view name, uint64_t most) {
  const json::value& value = JsonView(object, name).Value();
  double number = 0;
  if (value.is_number()) {
    number = value.to_number<double>();
  } else if (!absl::SimpleAtod(JsonView(value).Text(), &number)) {
    return 0;
  }
  return number >= 1 ? static_cast<uint64_t>(std::min(number, static_cast<double>(most))) : 0;
}

Duration TimeoutOf(const json::object& config, absl::string_view name, Duration fallback) {
  const uint64_t millis = NumberOf(config, name, kTimeoutMsMax);
  return millis == 0 ? fallback : std::chrono::milliseconds(millis);
}

size_t LimitOf(const json::object& config, absl::string_view name) {
  const uint64_t limit = NumberOf(config, name, kConnectionsMax);
  return limit == 0 ? kConnectionsMax : limit;
}

// From the members PREFIXSocketPath, or PREFIXAddress and PREFIXPort. Empty without either.
env::Endpoint AddressOf(const json::object& object, const std::string& prefix) {
  std::string path = JsonView(object, prefix + "SocketPath").Text();
  if (path.starts_with('/')) return {std::move(path), 0};
  const auto port = static_cast<uint16_t>(NumberOf(object, prefix + "Port", kPortMax));
  if (port == 0) return {};
  return {JsonView(object, prefix + "Address").Text("127.0.0.1"), port};
}

proxycfg::Instances Find(const std::map<std::string, proxycfg::Instances>& map,
                         const std::string& key) {
  const auto found = map.find(key);
  return found == map.end() ? nullptr : found->second;
}

bool IsHealthy(const Instance& instance) { return instance.health != Instance::Health::kCritical; }

Target TargetOf(const proxycfg::Snapshot& snapshot, const json::object& chain,
                const std::string& id, Duration timeout) {
  const JsonView from = JsonView(chain, "Targets")[id];
  const proxycfg::Path path = proxycfg::PathTo(snapshot, from);
  Target target{mesh::Name::Of(from, "Service").Key(), path.datacenter, path.sni, timeout,
                Find(snapshot.instances, id),          path.wan};
  // A gateway is of no use if nothing behind it is healthy.
  if (!path.gateways.empty() &&
      (target.instances == nullptr || std::ranges::any_of(*target.instances, IsHealthy))) {
    target.instances = Find(snapshot.gateways, path.gateways);
  }
  return target;
}

Split SplitOf(const proxycfg::Snapshot& snapshot, const json::object& chain,
              const json::object& node, double weight) {
  const JsonView resolver(node, "Resolver");
  Duration timeout = record::ParseDuration(resolver["ConnectTimeout"].Text()).value_or(Duration());
  if (timeout <= Duration()) timeout = kConnectTimeout;
  Split split{weight, {TargetOf(snapshot, chain, resolver["Target"].Text(), timeout)}};
  for (const JsonView id : resolver["Failover"]["Targets"].List()) {
    split.targets.push_back(TargetOf(snapshot, chain, id.Text(), timeout));
  }
  return split;
}

std::vector<Split> SplitsOf(const proxycfg::Snapshot& snapshot, const proxycfg::Upstream& upstream,
                            Plan& plan) {
  const JsonView definition(*upstream.definition);
  if (upstream.chain == nullptr) {
    const std::string datacenter = definition["ResolvedDatacenter"].Text();
    const mesh::Name service(definition["ResolvedService"].Text(),
                             definition["DestinationNamespace"].Text());
    return {{1,
             {{service.Key(), datacenter,
               absl::StrCat(service.name, ".", service.space, ".", datacenter, ".internal.",
                            plan.trust.domain),
               TimeoutOf(definition["Config"].Object(), "connect_timeout_ms", kConnectTimeout),
               Find(snapshot.instances, upstream.id), datacenter != snapshot.datacenter}}}};
  }
  const json::object& chain = JsonView(*upstream.chain).Object();
  const JsonView nodes(chain, "Nodes");
  const json::object* node = &nodes[JsonView(chain, "StartNode").Text()].Object();
  if (const json::array& routes = JsonView(*node, "Routes").Array(); !routes.empty()) {
    if (routes.size() > 1) {
      plan.warnings.push_back(absl::StrCat("upstream \"", upstream.id,
                                           "\" has HTTP routes, which need Envoy; all its "
                                           "connections take the default route"));
    }
    node = &nodes[JsonView(routes.back())["NextNode"].Text()].Object();
  }
  std::vector<Split> splits;
  for (const JsonView each : JsonView(*node, "Splits").List()) {
    const json::value& weight = each["Weight"].Value();
    splits.push_back(SplitOf(snapshot, chain, nodes[each["NextNode"].Text()].Object(),
                             weight.is_number() ? weight.to_number<double>() : 0));
  }
  if (splits.empty()) splits.push_back(SplitOf(snapshot, chain, *node, 1));
  return splits;
}

// The first route to an address stays. False if `host` is not numeric.
bool AddRoute(const std::string& host, uint16_t port, Listener route, Plan& plan) {
  const std::optional<std::string> bytes = env::AddressBytes(host);
  if (bytes) plan.routes.try_emplace({*bytes, port}, std::move(route));
  return bytes.has_value();
}

void AddRoutes(const proxycfg::Snapshot& snapshot, JsonView definition, const Listener& upstream,
               Plan& plan) {
  for (const std::string& host : definition["VirtualIPs"].Texts())
    AddRoute(host, 0, upstream, plan);
  const JsonView destination = definition["Destination"];
  for (size_t index = 0; const std::string& host : destination["Addresses"].Texts()) {
    Listener route = upstream;
    for (Split& split : route.splits) {
      for (Target& each : split.targets)
        each.sni = absl::StrCat("destination.", index, ".", each.sni);
    }
    ++index;
    if (IsVirtual(host) ||
        AddRoute(host, static_cast<uint16_t>(destination["Port"].Count()), std::move(route), plan))
      continue;
    plan.warnings.push_back(
        absl::StrCat("the destination ", host,
                     " is a host name, which needs Envoy; it is treated as outside the mesh"));
  }
  const mesh::Name name = mesh::Name::OfUpstream(definition);
  if (destination || !name.peer.empty()) return;
  for (const Split& split : upstream.splits) {
    // The addresses of another service or network do not stand for this upstream.
    const Target& target = split.targets.front();
    if (target.instances == nullptr || target.datacenter != snapshot.datacenter ||
        !name.Covers(mesh::Name::FromKey(target.service)))
      continue;
    for (const Instance& instance : *target.instances) {
      // A registration cannot claim the virtual address of another service.
      if (!IsVirtual(instance.virtual_host)) AddRoute(instance.virtual_host, 0, upstream, plan);
      if (!instance.dialed_directly || IsVirtual(instance.lan.host)) continue;
      Target only = target;  // whatever its health: the caller has chosen it
      only.instances =
          std::make_shared<const std::vector<Instance>>(1, Instance{instance.lan, instance.lan});
      AddRoute(instance.lan.host, 0,
               {{}, upstream.connections_max, upstream.upstream, {{1, {only}}}}, plan);
    }
  }
}

void AddUpstreams(const proxycfg::Snapshot& snapshot, Plan& plan) {
  const JsonView proxy = JsonView(*snapshot.service)["Proxy"];
  const bool transparent = proxy["Mode"].Text() == "transparent";
  if (transparent) {
    const auto port =
        static_cast<uint16_t>(proxy["TransparentProxy"]["OutboundListenerPort"].Count());
    for (const std::string host : {"127.0.0.1", snapshot.ipv6 ? "::1" : "127.0.0.1"}) {
      const env::Endpoint address{host, port == 0 ? kOutboundPort : port};
      plan.listeners[address] = {address, kConnectionsMax, "*", {}, true};
    }
    plan.mesh_only =
        proxycfg::EntryOf(snapshot, "mesh", "mesh")["TransparentProxy"]["MeshDestinationsOnly"]
            .IsTrue();
  }
  for (const proxycfg::Upstream& upstream : snapshot.upstreams) {
    if (upstream.id.starts_with("ext-authz:")) continue;
    const JsonView definition(*upstream.definition);
    const env::Endpoint address = AddressOf(definition.Object(), "LocalBind");
    const json::object& limits = definition["Config"]["limits"].Object();
    Listener listener = {
        address, std::min(LimitOf(limits, "max_connections"), LimitOf(limits, "MaxConnections")),
        upstream.id, SplitsOf(snapshot, upstream, plan)};
    if (transparent && upstream.chain != nullptr) {
      AddRoutes(snapshot, definition, listener, plan);
      if (address.host.empty()) continue;
    }
    const char* const problem =
        address.host.empty()               ? "has no local port or absolute socket path"
        : plan.listeners.contains(address) ? "has the address of another listener"
        : address.port == 0 && !definition["LocalBindSocketMode"].Text().empty()
            ? "has a LocalBindSocketMode, which needs Envoy"
            : nullptr;
    if (problem != nullptr) {
      plan.warnings.push_back(
          absl::StrCat("skipping upstream \"", upstream.id, "\": it ", problem));
      continue;
    }
    plan.listeners[address] = std::move(listener);
  }
}

// The part of an intention that only Envoy can enforce; empty if there is none.
absl::string_view HttpPartOf(JsonView intention) {
  if (!intention["Permissions"].IsEmpty()) return "HTTP permissions";
  return intention["JWT"].IsEmpty() ? "" : "JWT requirements";
}

void AddRules(const proxycfg::Snapshot& snapshot, Plan& plan) {
  plan.trust.domain = JsonView(*snapshot.roots)["TrustDomain"].Text();
  for (const JsonView peer : proxycfg::EntryOf(snapshot, "mesh", "peers").List()) {
    plan.trust.peers.push_back({peer["Name"].Text(), peer["TrustDomain"].Text(),
                                peer["Datacenter"].Text(),
                                absl::StrJoin(peer["RootPEMs"].Texts(), "\n") + "\n"});
  }
  for (const JsonView peer : proxycfg::CallingPeers(snapshot, plan.service)) {
    plan.rules.exported_to.insert(peer["Name"].Text());
  }
  const JsonView config = proxycfg::EntryOf(snapshot, "service-config", plan.service);
  plan.rules.intentions = snapshot.intentions.at(plan.service);
  plan.rules.default_allow =
      snapshot.default_allow && !mesh::DeniesUnmatched(JsonView(*plan.rules.intentions));
  if (config["ExtensionsRestrict"]) plan.rules.needs_envoy = "EnvoyExtensions";
  if (!config["JWT"].IsEmpty()) plan.rules.needs_envoy = "JWT requirements";
  plan.rules.permissive =
      JsonView(*snapshot.service)["Proxy"]["MutualTLSMode"].Text() == "permissive";
  if (!plan.rules.needs_envoy.empty()) {
    plan.warnings.push_back(plan.rules.needs_envoy +
                            " need Envoy; all mesh connections are denied");
  } else if (config["EnvoyExtensions"]) {
    plan.warnings.emplace_back("EnvoyExtensions need Envoy, and do not run");
  }
  if (!config["RateLimits"].IsEmpty())
    plan.warnings.emplace_back("RateLimits need Envoy, and are not enforced");
  for (const JsonView intention : JsonView(*plan.rules.intentions).List()) {
    if (HttpPartOf(intention).empty()) continue;
    plan.warnings.push_back(absl::StrCat(HttpPartOf(intention), " need Envoy; connections from ",
                                         mesh::Name::OfSource(intention).Text(), " are denied"));
  }
}

}  // namespace

const Trust::Peer* Trust::PeerOf(absl::string_view uri) const {
  const std::optional<ca::ServiceId> id = ca::ParseServiceUri(uri);
  if (!id || absl::EqualsIgnoreCase(id->trust_domain, domain)) return nullptr;
  // Federated datacenters share a trust domain, but each is a peer of its own.
  const auto found = std::ranges::find_if(peers, [&](const Peer& peer) {
    return absl::EqualsIgnoreCase(id->trust_domain, peer.domain) &&
           absl::EqualsIgnoreCase(id->datacenter, peer.datacenter);
  });
  return found == peers.end() ? nullptr : &*found;
}

absl::StatusOr<mesh::Name> Trust::NameOf(absl::string_view uri) const {
  const std::optional<ca::ServiceId> id = ca::ParseServiceUri(uri);
  if (!id || id->partition != "default") {
    return absl::PermissionDeniedError(absl::StrCat(uri, " is not a service of this mesh"));
  }
  if (const Peer* peer = PeerOf(uri)) return mesh::Name(id->service, id->name_space, peer->name);
  if (absl::EqualsIgnoreCase(id->trust_domain, domain))
    return mesh::Name(id->service, id->name_space);
  return absl::PermissionDeniedError(absl::StrCat(uri, " is not in the trust domain ", domain));
}

absl::StatusOr<std::string> Plan::Authorize(absl::string_view client) const {
  if (client.empty()) {
    if (rules.permissive) return "a plaintext client";
    return absl::PermissionDeniedError("MutualTLSMode is not permissive");
  }
  KONSUL_ASSIGN_OR_RETURN(const mesh::Name name, trust.NameOf(client));
  const auto denied = [&](const auto&... why) {
    return absl::PermissionDeniedError(absl::StrCat(
        name.Text(), " => ", mesh::Name::FromKey(service).Text(), " is denied", why...));
  };
  if (!name.peer.empty() && !rules.exported_to.contains(name.peer))
    return denied(": the service is not exported to this peer");
  if (!rules.needs_envoy.empty()) return denied(": ", rules.needs_envoy, " need Envoy");
  for (const json::value& each : rules.intentions->get_array()) {
    const JsonView intention(each);
    const mesh::Name source = mesh::Name::OfSource(intention);
    if (!source.Covers(name)) continue;
    const absl::string_view http = HttpPartOf(intention);
    if (http.empty() && intention["Action"].Text() == "allow") return name.Text();
    return denied(" by the intention ", source.Text(), " => ", intention["DestinationName"].Text(),
                  http.empty() ? "" : absl::StrCat(", whose ", http, " need Envoy"));
  }
  if (rules.default_allow) return name.Text();
  return denied(" by default: no intention allows it");
}

absl::Status Plan::Verify(absl::string_view server, const Target& target) const {
  KONSUL_ASSIGN_OR_RETURN(const mesh::Name name, trust.NameOf(server));
  const std::string datacenter = ca::ParseServiceUri(server)->datacenter;
  if (absl::EqualsIgnoreCase(name.Key(), target.service) &&
      (target.datacenter.empty() || absl::EqualsIgnoreCase(datacenter, target.datacenter))) {
    return absl::OkStatus();
  }
  return absl::PermissionDeniedError(
      absl::StrCat("the peer is ", name.Text(), " in ", datacenter, ", not ",
                   mesh::Name::FromKey(target.service).Text(), " in ", target.datacenter));
}

absl::StatusOr<const Listener*> Plan::Route(const env::Endpoint& original) const {
  const std::string bytes = env::AddressBytes(original.host).value_or("");
  for (const uint16_t port : {original.port, uint16_t{0}}) {
    if (const auto found = routes.find({bytes, port}); found != routes.end()) return &found->second;
  }
  if (IsVirtual(original.host)) {
    return absl::PermissionDeniedError(absl::StrCat(
        original.host,
        " is not the virtual address of a service that intentions allow this one to call"));
  }
  if (!mesh_only) return nullptr;
  return absl::PermissionDeniedError(
      absl::StrCat(original.ToString(), " is not an upstream, and MeshDestinationsOnly is set"));
}

absl::StatusOr<Plan> MakePlan(const proxycfg::Snapshot& snapshot) {
  const json::object& service = JsonView(*snapshot.service).Object();
  if (JsonView(service, "Kind").Text() != "connect-proxy") {
    return absl::FailedPreconditionError(absl::StrCat(
        "\"", JsonView(service, "ID").Text(), "\" is a ", JsonView(service, "Kind").Text(),
        "; run gateways with `konsulctl connect envoy`"));
  }
  const json::object& proxy = JsonView(service, "Proxy").Object();
  const json::object& config = JsonView(proxy, "Config").Object();
  Plan plan;
  plan.service = mesh::Name::OfService(JsonView(*snapshot.service)).Key();
  AddRules(snapshot, plan);
  plan.application = AddressOf(proxy, "LocalService");
  if (const auto address = env::Endpoint::Parse(JsonView(config, "local_service_address").Text());
      address.ok()) {
    plan.application = *address;
  }
  plan.application_timeout = TimeoutOf(config, "local_connect_timeout_ms", kApplicationTimeout);
  plan.handshake_timeout = TimeoutOf(config, "handshake_timeout_ms", kHandshakeTimeout);

  uint64_t port = NumberOf(config, "bind_port", kPortMax);
  if (port == 0) port = NumberOf(service, "Port", kPortMax);
  if (port != 0) {
    const env::Endpoint address{
        JsonView(config, "bind_address").Text(JsonView(service, "Address").Text("0.0.0.0")),
        static_cast<uint16_t>(port)};
    plan.listeners[address] = {address, LimitOf(config, "max_inbound_connections"), "", {}};
  }
  AddUpstreams(snapshot, plan);
  if (!JsonView(proxy, "Expose")["Paths"].Array().empty()) {
    plan.warnings.emplace_back("exposed paths and checks need Envoy, and are not served");
  }
  return plan;
}

const Split* ChooseSplit(const std::vector<Split>& splits, env::Random& random) {
  constexpr double kScale = 1e6;
  const Split* chosen = nullptr;
  uint64_t total = 0;
  for (const Split& split : splits) {
    const auto weight = static_cast<uint64_t>(std::clamp(split.weight, 0.0, kScale) * kScale);
    total += weight;
    if (weight > 0 && random.Chance(weight, total)) chosen = &split;
  }
  return chosen;
}

std::vector<env::Endpoint> ChooseInstances(const Target& target, size_t count,
                                           const std::map<env::Endpoint, Instant>& avoid,
                                           env::Random& random) {
  std::vector<env::Endpoint> chosen;
  if (target.instances == nullptr) return chosen;
  for (const bool avoided : {false, true}) {
    while (chosen.size() < count) {
      env::Endpoint best, address;
      uint64_t total = 0;
      for (const Instance& instance : *target.instances) {
        if (!IsHealthy(instance)) continue;
        const Instance::Address& each = target.wan ? instance.wan : instance.lan;
        address.host = each.host;
        address.port = each.port;
        // The catalog must not make this proxy connect to a local socket file.
        if (address.host.starts_with('/') || avoid.contains(address) != avoided ||
            std::find(chosen.begin(), chosen.end(), address) != chosen.end()) {
          continue;
        }
        total += instance.weight;
        if (random.Chance(instance.weight, total)) best = address;
      }
      if (total == 0) break;
      chosen.push_back(std::move(best));
    }
  }
  return chosen;
}

}  // namespace konsul::proxy
