// The listeners and routes of mesh, ingress and terminating gateways.
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/env/network.h"
#include "core/mesh/envoy/message.h"
#include "core/mesh/envoy/parts.h"
#include "core/mesh/proxycfg/snapshot.h"

namespace konsul::envoy {
namespace {

// Also finds the option under its older name.
JsonView GatewayOption(const Context& context, const std::string& name) {
  const JsonView option = context.config.Option("envoy_gateway_" + name);
  return option ? option : context.config.Option("envoy_mesh_gateway_" + name);
}

// The names of the addresses to listen on.
std::map<env::Endpoint, std::string> BindAddresses(const Context& context) {
  std::map<env::Endpoint, std::string> addresses;
  const auto add = [&](const std::string& name, JsonView from) {
    addresses.try_emplace({Bindable(context, from.Option("Address").Text()),
                           static_cast<uint16_t>(from.Option("Port").Count())},
                          name);
  };
  if (!GatewayOption(context, "no_default_bind").Bool()) add("default", context.service);
  if (GatewayOption(context, "bind_tagged_addresses").Bool()) {
    for (const auto& [name, from] : context.service["TaggedAddresses"].Members()) add(name, from);
  }
  std::vector<JsonView> blocks =
      GatewayOption(context, "bind_addresses").List();  // as HCL has them
  blocks.push_back(GatewayOption(context, "bind_addresses"));
  for (const JsonView block : blocks) {
    for (const auto& [name, from] : block.Members()) add(name, from);
  }
  return addresses;
}

// A listener that chooses among `chains` by server name, and closes other connections.
void AddSniListeners(Context& context, const std::vector<Message>& chains) {
  for (const auto& [address, name] : BindAddresses(context)) {
    Message listener = Listener(context, name, SocketAddress(address.host, address.port), true);
    listener.Add("listener_filters", TlsInspector());
    for (const Message& chain : chains) listener.Add("filter_chains", chain);
    if (chains.empty()) listener.Add("filter_chains", Message());
    context.Add(context.out.listeners, std::move(listener));
  }
}

void AddMeshGateway(Context& context) {
  std::set<std::string> datacenters = {absl::AsciiStrToLower(context.snapshot.datacenter)};
  const std::string local = *datacenters.begin();
  for (const auto& each : context.snapshot.gateways) {
    datacenters.insert(absl::AsciiStrToLower(each.first));
  }
  std::set<std::string> seen;
  std::vector<Message> chains;
  for (const std::string& datacenter : datacenters) {
    const std::string cluster = GatewayCluster(context, datacenter);
    if (!seen.insert(cluster).second) continue;
    Message chain;
    chain.Add("filter_chain_match.server_names", "*." + cluster);
    // The server name selects the cluster. The suffix keeps callers away from the clusters of the
    // bootstrap file, which lead to the agent and to Envoy's admin interface.
    if (datacenter == local) {
      chain.Add("filters", Extension("filters.network.sni_cluster",
                                     "filters.network.sni_cluster.v3.SniCluster"));
    }
    const std::string stats =
        datacenter == local ? "mesh_gateway_local" : "mesh_gateway_remote." + datacenter;
    chains.push_back(chain.Add("filters", TcpProxy(context, stats, cluster)));
  }
  AddSniListeners(context, chains);
}

void AddTerminatingGateway(Context& context) {
  std::vector<Message> chains;
  std::set<std::string> seen;
  for (const Backend& backend : Backends(context)) {
    const std::string& sni = backend.source.cluster;
    const mesh::Name name = mesh::Name::FromKey(backend.service);
    if (absl::StrContains(sni, '*') || !seen.insert(sni).second) {
      context.out.problems.push_back(absl::StrCat(
          "service \"", name.Text(), "\" is left out: its server name ", sni, " is ambiguous"));
      continue;
    }
    Message action("cluster", sni);
    action.SetTime("timeout", backend.resolver["RequestTimeout"]);
    if (!LinkedService(context, backend.service)["DisableAutoHostRewrite"].Bool()) {
      action.Set("auto_host_rewrite", true);
    }
    SetHashPolicies(backend.resolver["LoadBalancer"], action);
    Message chain = InboundChain(context, backend.service, ProtocolOf(context, backend.service),
                                 absl::StrCat("upstream.", name.name, ".", name.space, ".default.",
                                              context.snapshot.datacenter),
                                 "inbound/" + sni, std::move(action));
    chain.Add("filter_chain_match.server_names", sni);
    chains.push_back(WithExtensionsOf(context, backend.service, std::move(chain)));
  }
  AddSniListeners(context, chains);
}

// The element with this name, or else the wildcard.
JsonView Named(JsonView services, const mesh::Name& name) {
  JsonView wildcard;
  for (const JsonView service : services.List()) {
    if (!mesh::Name::Of(service).Covers(name)) continue;
    if (service["Name"].Text() != "*") return service;
    wildcard = service;
  }
  return wildcard;
}

// The hosts of an ingress service that no earlier one has. Envoy rejects duplicates.
std::vector<std::string> Domains(JsonView definition, int64_t port, std::set<std::string>& taken) {
  std::vector<std::string> domains;
  const auto add = [&](const std::string& domain) {
    if (taken.insert(absl::AsciiStrToLower(domain)).second) domains.push_back(domain);
  };
  const std::vector<JsonView> hosts = definition["Hosts"].List();
  const mesh::Name name = mesh::Name::OfUpstream(definition);
  if (hosts.empty())
    add(absl::StrCat(name.name, ".ingress.", name.in_default() ? "" : name.space + ".", "*"));
  for (const JsonView each : hosts) {
    const std::string host = each.Text();
    add(host);
    if (host != "*" && !absl::StrContains(host, ':')) add(absl::StrCat(host, ":", port));
  }
  return domains;
}

// The filter chains of an element of an ingress gateway's Listeners. Adds its route.
std::vector<Message> IngressChains(Context& context, JsonView entry, JsonView listener) {
  const int64_t port = listener["Port"].Count();
  const std::string protocol = listener["Protocol"].Text("tcp"), name = absl::StrCat(port);
  Message manager = HttpManager(context, "ingress_upstream_" + name, protocol, name);
  if (const JsonView hops = listener["TrustedProxyHops"]) TrustProxies(hops, manager);
  const Message http = HttpFilter(std::move(manager));
  std::vector<Message> chains;
  Message chain, route("name", name);
  std::set<std::string> domains_taken;
  for (const proxycfg::Upstream& upstream : context.snapshot.upstreams) {
    const JsonView definition(upstream.definition.get());
    if (definition["LocalBindPort"].Count() != port) continue;
    const JsonView service = IngressService(context, upstream);
    if (!service) continue;  // the upstreams follow the entry with a delay
    if (!IsHttp(protocol)) {
      chain.Add("filters", UpstreamTcpProxy(context, upstream));
      break;
    }
    const std::vector<std::string> domains = Domains(definition, port, domains_taken);
    if (domains.empty()) continue;
    Message host = VirtualHost(context, upstream).Set("name", upstream.id);
    for (const std::string& domain : domains) host.Add("domains", domain);
    ChangeHeaders(context, service, central::Author::kOwnerOfProxy, host);
    route.Add("virtual_hosts", std::move(host));

    if (service["TLS"]["SDS"]["CertResource"].Text().empty()) continue;
    Message own;  // a certificate of its own, chosen by server name
    for (const std::string& domain : domains) {
      if (absl::StrContains(domain, ':') || absl::EndsWith(domain, "*")) continue;
      own.Add("filter_chain_match.server_names", absl::AsciiStrToLower(domain));
    }
    const auto tls = IngressTls(context, {service["TLS"], listener["TLS"], entry["TLS"]}, protocol);
    if (own.json.empty() || !tls) continue;
    chains.push_back(own.Add("filters", http).Set("transport_socket", *tls));
  }
  if (IsHttp(protocol)) {
    chain.Add("filters", http);
    context.Add(context.out.routes, std::move(route));
  }
  const std::optional<Message> tls = IngressTls(context, {listener["TLS"], entry["TLS"]}, protocol);
  // Services with certificates of their own must not also be served in plaintext.
  if (chain.json.empty() || (!tls && !chains.empty())) return chains;
  chains.push_back(tls ? chain.Set("transport_socket", *tls) : chain);
  return chains;
}

void AddIngressGateway(Context& context, const std::set<std::string>& hosts) {
  const JsonView entry = context.Entry("ingress-gateway", context.identity);

  for (const JsonView from : entry["Listeners"].List()) {
    const std::vector<Message> chains = IngressChains(context, entry, from);
    if (chains.empty()) continue;
    for (const std::string& host : hosts) {
      // Named without its protocol and service, so that a change of them keeps the socket.
      Message listener =
          Listener(context, "ingress", SocketAddress(host, from["Port"].Count()), false);
      if (chains[0].json.contains("filter_chain_match")) {
        listener.Add("listener_filters", TlsInspector());
      }
      for (const Message& chain : chains) listener.Add("filter_chains", chain);
      context.Add(context.out.listeners, std::move(listener));
    }
  }
}

}  // namespace

JsonView LinkedService(const Context& context, const std::string& service) {
  return Named(context.Entry("terminating-gateway", context.identity)["Services"],
               mesh::Name::FromKey(service));
}

JsonView IngressService(const Context& context, const proxycfg::Upstream& upstream) {
  const JsonView definition(upstream.definition.get());
  for (const JsonView listener :
       context.Entry("ingress-gateway", context.identity)["Listeners"].List()) {
    if (listener["Port"].Count() != definition["LocalBindPort"].Count()) continue;
    return Named(listener["Services"], mesh::Name::OfUpstream(definition));
  }
  return {};
}

void AddGatewayListeners(Context& context) {
  if (context.kind == Context::Kind::kMeshGateway) AddMeshGateway(context);
  std::set<std::string> hosts;
  for (const auto& each : BindAddresses(context)) hosts.insert(each.first.host);
  if (context.kind == Context::Kind::kIngressGateway) AddIngressGateway(context, hosts);
  if (context.kind == Context::Kind::kApiGateway) AddApiGateway(context, hosts);
  if (context.kind == Context::Kind::kTerminatingGateway) AddTerminatingGateway(context);
}

}  // namespace konsul::envoy
