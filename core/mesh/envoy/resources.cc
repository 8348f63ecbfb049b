// The entry point, and the listeners of sidecars and proxyless clients.
#include "core/mesh/envoy/resources.h"

#include <cstdint>
#include <cstdlib>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/mesh/envoy/message.h"
#include "core/mesh/envoy/parts.h"

namespace konsul::envoy {
namespace {

using Kind = Context::Kind;

constexpr const char* kLocalApp = "local_app";
constexpr const char* kLoopback = "127.0.0.1";

void SetBalance(JsonView option, Message& listener) {
  if (option.Text() != "exact_balance") return;
  listener.Set("connection_balance_config.exact_balance", Message());
}

std::string BindAddress(const Context& context) {
  return Bindable(context,
                  context.config.Option("bind_address").Text(context.service["Address"].Text()));
}

bool Has(JsonView config, const char* key) { return !config.Option(key).Text().empty(); }

void AddLocalApp(Context& context, const std::string& protocol) {
  const JsonView proxy = context.proxy;
  if (Has(context.config, "envoy_local_cluster_json")) {
    auto cluster = context.EscapeHatch(context.config, "envoy_local_cluster_json", "the proxy");
    if (cluster) AddCustomCluster(context, kLocalApp, *std::move(cluster));
    return;
  }
  const std::string path = proxy["LocalServiceSocketPath"].Text();
  AddLocalCluster(context, kLocalApp,
                  path.empty() ? SocketAddress(proxy["LocalServiceAddress"].Text(kLoopback),
                                               proxy["LocalServicePort"].Count())
                               : Message("pipe.path", path),
                  protocol);
}

void AddPublicListener(Context& context, const std::string& protocol) {
  const JsonView config = context.config;
  // A faulty escape hatch leaves no listener: ours would lack the user's restrictions.
  if (Has(config, "envoy_public_listener_json")) {
    if (auto listener = context.EscapeHatch(config, "envoy_public_listener_json", "the proxy")) {
      Secure(context, protocol, *listener);
      if (const JsonView central = context.Entry("service-config", context.identity);
          central["RateLimits"] || central["JWTProviders"]) {
        context.out.problems.emplace_back(
            "envoy_public_listener_json applies no RateLimits, and denies requests that need a "
            "JWT");
      }
      listener->json.emplace("name", "public_listener");
      context.public_listener = JsonView(listener->json, "name").Text();
      context.Add(context.out.listeners, *std::move(listener));
    }
    return;
  }
  const int64_t bind_port = config.Option("bind_port").Count();
  const int64_t port = bind_port > 0 ? bind_port : context.service["Port"].Count();
  Message action("cluster", kLocalApp);
  // For these two, zero disables the timeout.
  if (const JsonView timeout = config.Option("local_request_timeout_ms")) {
    action.Set("timeout", Duration(timeout.Count() * 1ms));
  }
  if (const JsonView timeout = config.Option("local_idle_timeout_ms")) {
    action.Set("idle_timeout", Duration(timeout.Count() * 1ms));
  }
  Message listener =
      Listener(context, "public_listener", SocketAddress(BindAddress(context), port), true);
  listener.Add(
      "filter_chains",
      InboundChain(context, context.identity, protocol, "public_listener",
                   "inbound/" + mesh::Name::FromKey(context.identity).Text(), std::move(action)));
  AddPermissiveChain(context, listener);
  context.public_listener = JsonView(listener.json, "name").Text();
  SetBalance(config.Option("balance_inbound_connections"), listener);
  context.Add(context.out.listeners, std::move(listener));
}

void AddUpstreamListener(Context& context, const proxycfg::Upstream& upstream) {
  const JsonView definition(upstream.definition.get()), config = definition["Config"];
  const std::string protocol = ProtocolOf(upstream);
  if (Has(config, "envoy_listener_json")) {
    if (auto listener = context.EscapeHatch(config, "envoy_listener_json", upstream.id)) {
      listener->json.emplace("name", upstream.id);
      context.Add(context.out.listeners, *std::move(listener));
      if (IsHttp(protocol)) AddRoute(context, upstream.id, VirtualHost(context, upstream));
    }
    return;
  }
  Message address;
  if (const int64_t port = definition["LocalBindPort"].Count(); port > 0) {
    address = SocketAddress(definition["LocalBindAddress"].Text(kLoopback), port);
  } else {
    const std::string path = definition["LocalBindSocketPath"].Text();
    if (path.empty()) return;  // it only configures an upstream of a transparent proxy
    const int64_t mode = std::strtol(definition["LocalBindSocketMode"].Text().c_str(), nullptr, 8);
    address.Set("pipe.path", path).Set("pipe.mode", mode & 0777);
  }
  Message chain;
  chain.Add("filters", UpstreamFilter(context, upstream));
  Message listener = Listener(context, upstream.id, std::move(address), false);
  SetBalance(config.Option("balance_outbound_connections"), listener);
  context.Add(context.out.listeners, listener.Add("filter_chains", std::move(chain)));
}

// Plaintext listeners that forward single paths, for health checks and metrics.
void AddExposedPaths(Context& context) {
  struct Port {
    Message host;
    bool checks_only = true;
  };
  std::map<int64_t, Port> ports;
  for (const JsonView path : context.proxy["Expose"]["Paths"].List()) {
    if (path["ListenerPort"].Count() == 0) {  // Envoy would listen on a random port
      context.out.problems.push_back(
          absl::StrCat("the exposed path \"", path["Path"].Text("/"), "\" has no ListenerPort"));
      continue;
    }
    const int64_t local = path["LocalPathPort"].Count();
    const std::string protocol = absl::AsciiStrToLower(path["Protocol"].Text("http"));
    const std::string cluster =
        absl::StrCat("exposed_cluster_", local, IsHttp2(protocol) ? "_h2" : "");
    if (!context.out.clusters.contains(cluster)) {
      AddLocalCluster(context, cluster,
                      SocketAddress(context.proxy["LocalServiceAddress"].Text(kLoopback), local),
                      protocol);
    }
    Port& port = ports[path["ListenerPort"].Count()];
    port.checks_only &= path["ParsedFromCheck"].Bool();
    port.host.Add("routes",
                  Message("match.path", path["Path"].Text("/")).Set("route.cluster", cluster));
  }
  for (auto& [number, port] : ports) {
    const std::string name = absl::StrCat("exposed_path_", number);
    AddRoute(context, "inbound/" + name, std::move(port.host));
    Message chain;
    chain.Add("filters", HttpFilter(HttpManager(context, name, "http", "inbound/" + name)));
    if (port.checks_only) chain.Set("filter_chain_match.source_type", "SAME_IP_OR_LOOPBACK");
    context.Add(context.out.listeners,
                Listener(context, "exposed_path", SocketAddress(BindAddress(context), number), true)
                    .Add("filter_chains", std::move(chain)));
  }
}

void AddApiListener(Context& context, const proxycfg::Upstream& upstream) {
  AddRoute(context, upstream.id, VirtualHost(context, upstream));
  Message filter = HttpFilter(HttpManager(context, upstream.id, "grpc", upstream.id));
  context.Add(context.out.listeners, Message("name", upstream.id)
                                         .Set("api_listener.api_listener",
                                              Message(filter.json["typed_config"].get_object())));
}

}  // namespace

Context::Context(const proxycfg::Snapshot& snapshot)
    : snapshot(snapshot),
      service(snapshot.service.get()),
      proxy(service["Proxy"]),
      config(proxy["Config"]),
      identity(mesh::Name::OfService(service).Key()),
      trust_domain(JsonView(snapshot.roots.get())["TrustDomain"].Text()) {
  const std::string name = service["Kind"].Text();
  if (name == "connect-proxy") kind = Kind::kSidecar;
  if (name == "mesh-gateway") kind = Kind::kMeshGateway;
  if (name == "ingress-gateway") kind = Kind::kIngressGateway;
  if (name == "terminating-gateway") kind = Kind::kTerminatingGateway;
  if (name == "api-gateway") kind = Kind::kApiGateway;
}

JsonView Context::Entry(absl::string_view entry_kind, absl::string_view name) const {
  return proxycfg::EntryOf(snapshot, entry_kind, name);
}

std::string Context::Sni(absl::string_view service_or_subset) const {
  const mesh::Name name = mesh::Name::FromKey(service_or_subset);
  // Envoy converts the server name that it receives to lower case.
  return absl::AsciiStrToLower(absl::StrCat(name.name, ".", name.space, ".", snapshot.datacenter,
                                            ".internal.", trust_domain));
}

void Context::Work(size_t steps) {
  constexpr size_t kStepsPerPause = 16 << 10;
  work += steps;
  if (work < kStepsPerPause) return;
  work = 0;
  if (pause != nullptr) pause();
}

void Context::Add(Resources& resources, Message resource) {
  Work(kMessageSteps);
  const std::string name = JsonView(resource.json.if_contains("name")).Text();
  if (name.empty() || !resources.try_emplace(name, std::move(resource.json)).second) {
    out.problems.push_back(absl::StrCat("the resource name \"", name, "\" is empty or used twice"));
  }
}

std::optional<Message> Context::EscapeHatch(JsonView from, absl::string_view key,
                                            absl::string_view owner) {
  std::optional<Message> message = ParseMessage(from.Option(key).Text());
  if (!message) {
    out.problems.push_back(absl::StrCat(key, " of ", owner, " is not a JSON object"));
    return std::nullopt;
  }
  const std::string type = JsonView(message->json.if_contains("@type")).Text();
  const char* expected = absl::StrContains(key, "cluster") ? "envoy.config.cluster.v3.Cluster"
                                                           : "envoy.config.listener.v3.Listener";
  if (!type.empty() && !absl::EndsWith(type, expected)) {
    out.problems.push_back(absl::StrCat(key, " of ", owner, " is a ", type, ", not a ", expected));
    return std::nullopt;
  }
  message->json.erase("@type");
  return message;
}

Config Generate(const proxycfg::Snapshot& snapshot, std::function<void()> pause) {
  Context context(snapshot);
  context.pause = std::move(pause);
  if (context.kind == Kind::kSidecar) {
    const std::string protocol =
        absl::AsciiStrToLower(context.config.Option("protocol").Text("tcp"));
    AddLocalApp(context, protocol);
    AddPublicListener(context, protocol);
    AddExposedPaths(context);
    for (const auto& upstream : snapshot.upstreams) AddUpstreamListener(context, upstream);
    if (context.proxy["Mode"].Text() == "transparent") AddOutboundListener(context);
  } else if (context.kind == Kind::kProxyless) {
    for (const auto& upstream : snapshot.upstreams) AddApiListener(context, upstream);
  } else {
    AddGatewayListeners(context);
  }
  AddExtensions(context);
  AddBackendClusters(context);
  // A mesh gateway does not terminate TLS, and a proxyless client reads files.
  if (context.kind != Kind::kProxyless && context.kind != Kind::kMeshGateway) AddSecrets(context);
  if (const JsonView tracing = context.config.Option("envoy_listener_tracing_json");
      !tracing.Text().empty() && !ParseMessage(tracing.Text())) {
    context.out.problems.emplace_back("envoy_listener_tracing_json is not a JSON object");
  }
  return std::move(context.out);
}

}  // namespace konsul::envoy
