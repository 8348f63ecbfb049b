// The listener to which a transparent proxy's outbound connections are redirected. It chooses a
// filter chain by the address that the application dialed.
#include "core/mesh/proxycfg/transparent.h"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/env/cidr.h"
#include "core/mesh/defaults/name.h"
#include "core/mesh/envoy/parts.h"

namespace konsul::envoy {
namespace {

using proxycfg::IsVirtual;

constexpr const char* kPassthrough = "original-destination";

Message OriginalDestination() {
  return Extension("filters.listener.original_dst", "filters.listener.original_dst.v3.OriginalDst");
}

Message ChainOf(Message filter) { return Message().Add("filters", std::move(filter)); }

class Outbound {
 public:
  explicit Outbound(Context& context)
      : context_(context),
        passes_(!context.Entry("mesh", "mesh")["TransparentProxy"]["MeshDestinationsOnly"].Bool()) {
    // A chain without filters closes the connection. Passing these on would make a loop.
    Take({"127.0.0.1", "::1"}, 0, Message());
    // Assigned addresses first, so that no registration can take one over.
    for (const proxycfg::Upstream& each : context.snapshot.upstreams) {
      const JsonView addresses = JsonView(*each.definition)["VirtualIPs"];
      if (addresses) Take(addresses.Texts(), 0, ChainOf(UpstreamFilter(context, each)));
    }
    std::map<const proxycfg::Upstream*, size_t> positions;
    for (const Backend& backend : Backends(context)) {
      const JsonView definition(*backend.upstream->definition);
      if (const JsonView destination = definition["Destination"]) {
        const JsonView host(destination["Addresses"].Array().at(positions[backend.upstream]++));
        AddDestination(backend, absl::AsciiStrToLower(host.Text()), destination["Port"].Count());
      } else if (definition["VirtualIPs"] && !backend.peer &&
                 backend.datacenter == context.snapshot.datacenter) {
        AddClaims(backend, absl::EqualsIgnoreCase(mesh::Name::OfUpstream(definition).Key(),
                                                  backend.service));
      }
    }
    for (auto& [port, table] : hosts_) AddHosts(port, std::move(table));
    // Envoy matches the port first and never backtracks, so each named port needs all other chains.
    for (const auto& [port, unused] : chains_) {
      if (port == 0) continue;
      for (const auto& [addresses, chain] : any_port_) Take(addresses, port, chain);
    }
    if (passes_) context.Add(context.out.clusters, OriginalCluster(kPassthrough));
  }

  void Listen(const std::string& host) {
    const int64_t own = context_.proxy["TransparentProxy"]["OutboundListenerPort"].Count();
    Message listener =
        Listener(context_, "outbound_listener", SocketAddress(host, own > 0 ? own : 15001), false);
    listener.Add("listener_filters", OriginalDestination());
    for (const auto& [port, chains] : chains_) {
      for (Message chain : chains)
        listener.Add("filter_chains",
                     port == 0 ? chain : chain.Set("filter_chain_match.destination_port", port));
    }
    // Inspection delays protocols in which the server speaks first, so it is limited to these
    // ports.
    for (const int64_t port : inspected_) {
      listener
          .Add("listener_filters",
               TlsInspector().Set("filter_disabled.not_match.destination_port_range",
                                  Message("start", port).Set("end", port + 1)))
          .Set("listener_filters_timeout", Duration(1s))
          .Set("continue_on_listener_filters_timeout", true);
    }
    if (passes_)
      listener.Set("default_filter_chain",
                   ChainOf(TcpProxy(context_, "upstream.original-destination", kPassthrough)));
    context_.Add(context_.out.listeners, std::move(listener));
  }

 private:
  // Adds the chain for the addresses that none has yet: Envoy rejects a listener with duplicates.
  void Take(const std::vector<std::string>& addresses, int64_t port, Message chain) {
    if (port == 0) any_port_.emplace_back(addresses, chain);
    for (const std::string& address : addresses) {
      const std::optional<std::string> bytes = env::AddressBytes(address);
      if (!bytes || !taken_.emplace(port, *bytes).second) continue;
      chain.Add("filter_chain_match.prefix_ranges",
                Message("address_prefix", address)
                    .Set("prefix_len", static_cast<int>(bytes->size()) * 8));
    }
    if (chain.json.contains("filter_chain_match")) chains_[port].push_back(std::move(chain));
  }

  void AddClaims(const Backend& backend, bool own) {
    if (backend.source.instances == nullptr) return;
    std::set<std::string> seen = {""};
    for (const proxycfg::Instance& each : *backend.source.instances) {
      if (own && seen.insert(each.virtual_host).second && !IsVirtual(each.virtual_host)) {
        Take({each.virtual_host}, 0, ChainOf(UpstreamFilter(context_, *backend.upstream)));
      }
      if (!each.dialed_directly || IsVirtual(each.lan.host)) continue;
      // On the service's own port, a permissive sidecar would take TLS for plaintext.
      const std::string name = absl::StrCat("passthrough-", each.lan.port, "~", backend.sni);
      if (!context_.out.clusters.contains(name)) {
        context_.Add(context_.out.clusters,
                     OriginalCluster(name)
                         .Set("original_dst_lb_config.upstream_port_override", each.lan.port)
                         .Set("transport_socket", OutboundTls(context_, backend)));
      }
      Take({each.lan.host}, 0,
           ChainOf(TcpProxy(context_, StatsPrefix(context_, *backend.upstream), name)));
    }
  }

  void AddDestination(const Backend& backend, const std::string& host, int64_t port) {
    const std::string& cluster = backend.source.cluster;
    Message chain = ChainOf(TcpProxy(context_, StatsPrefix(context_, *backend.upstream), cluster));
    if (!IsHostName(host)) {
      if (!IsVirtual(host) && !taken_.contains({0, env::AddressBytes(host).value_or("")}))
        Take({host}, port, std::move(chain));
    } else if (!taken_.emplace(port, "name " + host).second) {
      context_.out.problems.push_back(absl::StrCat("two Destinations have ", host, ":", port));
    } else if (IsHttp(ProtocolOf(*backend.upstream))) {
      hosts_[port].Add("virtual_hosts", Forward(host, cluster));
    } else {
      inspected_.insert(port);
      chains_[port].push_back(chain.Add("filter_chain_match.server_names", host));
    }
  }

  static Message Forward(const std::string& domain, const std::string& cluster) {
    return Message("name", domain)
        .Add("domains", domain)
        .Add("routes", Message("match.prefix", "/")
                           .Set("route.cluster", cluster)
                           .Set("route.timeout", Duration()));
  }

  // HTTP Destinations are told apart by the Host header.
  void AddHosts(int64_t port, Message table) {
    const std::string name = absl::StrCat("destinations:", port);
    if (passes_) table.Add("virtual_hosts", Forward("*", kPassthrough));
    context_.Add(context_.out.routes,
                 table.Set("name", name).Set("ignore_port_in_host_matching", true));
    inspected_.insert(port);
    chains_[port].push_back(ChainOf(HttpFilter(HttpManager(context_, "destinations", "http", name)))
                                .Set("filter_chain_match.transport_protocol", "raw_buffer"));
  }

  Context& context_;
  const bool passes_;                               // other destinations are reached directly
  std::map<int64_t, std::vector<Message>> chains_;  // by port; 0: any other
  std::vector<std::pair<std::vector<std::string>, Message>> any_port_;
  std::set<std::pair<int64_t, std::string>> taken_;
  std::map<int64_t, Message> hosts_;  // route configurations by port
  std::set<int64_t> inspected_;
};

}  // namespace

void AddOutboundListener(Context& context) {
  Outbound outbound(context);
  outbound.Listen("127.0.0.1");
  if (context.snapshot.ipv6 || absl::StrContains(context.service["Address"].Text(), ':') ||
      context.service["TaggedAddresses"]["lan_ipv6"]) {
    outbound.Listen("::1");
  }
}

void AddPermissiveChain(const Context& context, Message& listener) {
  const int64_t port = context.proxy["LocalServicePort"].Count();
  if (context.proxy["MutualTLSMode"].Text() != "permissive" ||
      context.proxy["Mode"].Text() != "transparent" || port == 0 ||
      port == JsonView(listener.json, "address")["socket_address"]["port_value"].Count())
    return;
  listener.Add("listener_filters", OriginalDestination())
      .Add("filter_chains", ChainOf(TcpProxy(context, "permissive_public_listener", "local_app"))
                                .Set("filter_chain_match.destination_port", port));
}

}  // namespace konsul::envoy
