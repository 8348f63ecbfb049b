// The filters and filter chains that sidecars and gateways share.
#include <boost/json.hpp>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/mesh/envoy/message.h"
#include "core/mesh/envoy/parts.h"
#include "core/mesh/proxycfg/snapshot.h"

namespace konsul::envoy {
namespace {

namespace json = boost::json;

constexpr const char* kManager = "filters.network.http_connection_manager.v3.HttpConnectionManager";

constexpr const char* kRateLimit = "filters.http.local_ratelimit.v3.LocalRateLimit";

void AddAccessLog(const Context& context, Message& to, bool listener = false) {
  const JsonView logs = context.proxy["AccessLogs"];
  if (!logs["Enabled"].Bool() || (listener && logs["DisableListenerLogs"].Bool())) return;
  Message config;
  if (const std::string text = logs["TextFormat"].Text(); !text.empty()) {
    config.Set("log_format.text_format_source.inline_string",
               absl::EndsWith(text, "\n") ? text : text + "\n");
  } else if (std::optional<Message> format = ParseMessage(logs["JSONFormat"].Text())) {
    config.Set("log_format.json_format", *std::move(format));
  }
  const std::string type = logs["Type"].Text("stdout");
  if (type == "file") config.SetText("path", logs["Path"]);
  Message log = Extension("access_loggers." + type,
                          type == "file"     ? "access_loggers.file.v3.FileAccessLog"
                          : type == "stderr" ? "access_loggers.stream.v3.StderrAccessLog"
                                             : "access_loggers.stream.v3.StdoutAccessLog",
                          std::move(config));
  // The listener logs only the connections that no filter chain takes.
  if (listener) log.Add("filter.response_flag_filter.flags", "NR");
  to.Add("access_log", std::move(log));
}

Message NetworkRbac(const Context& context, const std::string& service) {
  return Extension(
      "filters.network.rbac", "filters.network.rbac.v3.RBAC",
      Message("stat_prefix", "connect_authz").Set("rules", Rbac(context, service, false)));
}

// Each route or virtual host that has a limit gets a token bucket of its own.
void SetRateLimit(JsonView limit, Message& to) {
  const JsonView rate = limit["RequestsPerSecond"], burst = limit["RequestsMaxBurst"];
  if (!rate) return;
  Message config("stat_prefix", "local_ratelimit");
  config.SetCount("token_bucket.max_tokens", burst ? burst : rate)
      .SetCount("token_bucket.tokens_per_fill", rate)
      .Set("token_bucket.fill_interval", Duration(1s))
      .Set("filter_enabled.default_value.numerator", 100)
      .Set("filter_enforced.default_value.numerator", 100);
  to.Put("typed_per_filter_config", "envoy.filters.http.local_ratelimit",
         Any(kRateLimit, std::move(config)));
}

// Proto3 JSON has two spellings for each field. Renames the members, but nothing inside them.
json::object Renamed(const json::value* message) {
  json::object renamed;
  for (const auto& [key, value] : JsonView(message).Members())
    renamed[SnakeCase(key)] = value.Value();
  return renamed;
}

void Prepend(Message& to, const char* field, Message first) {
  json::value& list = to.json[field];
  json::array& array = list.is_array() ? list.get_array() : list.emplace_array();
  array.insert(array.begin(), std::move(first.json));
}

Message SecureChain(const Context& context, const std::string& protocol, JsonView from) {
  Message chain(Renamed(&from.Value()));
  json::array* filters = chain.json["filters"].if_array();
  if (IsHttp(protocol) && filters != nullptr && !filters->empty()) {
    Message last(Renamed(&filters->back()));
    Message manager(Renamed(last.json.if_contains("typed_config")));
    if (absl::EndsWith(JsonView(manager.json.if_contains("@type")).Text(), kManager)) {
      Prepend(manager, "http_filters", HttpRbac(Rbac(context, context.identity, true)));
      Normalize(context, manager);
      filters->back() = last.Set("typed_config", std::move(manager)).json;
      return chain.Set("transport_socket", InboundTls(context, context.identity, protocol));
    }
  }
  Prepend(chain, "filters", NetworkRbac(context, context.identity));
  return chain.Set("transport_socket", InboundTls(context, context.identity, "tcp"));
}

}  // namespace

std::string Bindable(const Context& context, const std::string& host) {
  if (!host.empty() && !IsHostName(host)) return host;
  return context.snapshot.ipv6 ? "::" : "0.0.0.0";
}

Message Listener(const Context& context, const std::string& name, Message address, bool inbound) {
  const JsonView socket(address.json.if_contains("socket_address"));
  const std::string where =
      socket ? absl::StrCat(socket["address"].Text(), ":", socket["port_value"].Count())
             : JsonView(address.json.if_contains("pipe"))["path"].Text();
  // The address is part of the name, so that a listener that moves is a new one.
  Message listener("name", absl::StrCat(name, ":", where));
  if (socket["address"].Text() == "::") address.Set("socket_address.ipv4_compat", true);
  listener.Set("address", std::move(address))
      .Set("traffic_direction", inbound ? "INBOUND" : "OUTBOUND");
  AddAccessLog(context, listener, true);
  return listener;
}

Message TcpProxy(const Context& context, const std::string& stats, const std::string& cluster,
                 JsonView load_balancer) {
  Message proxy = Message("stat_prefix", stats).Set("cluster", cluster);
  for (const JsonView policy : load_balancer["HashPolicies"].List()) {
    if (!policy["SourceIP"].Bool()) continue;
    proxy.Add("hash_policy", Message("source_ip", Message()));
    break;
  }
  AddAccessLog(context, proxy);
  return Extension("filters.network.tcp_proxy", "filters.network.tcp_proxy.v3.TcpProxy",
                   std::move(proxy));
}

Message HttpManager(const Context& context, const std::string& stats, const std::string& protocol,
                    const std::string& route, std::vector<Message> first) {
  Message manager("stat_prefix", stats);
  manager.Set("rds.route_config_name", route).Set("rds.config_source", Ads());
  if (context.kind != Context::Kind::kProxyless) {
    for (Message& filter : first) manager.Add("http_filters", std::move(filter));
    if (protocol == "grpc") {
      manager
          .Add("http_filters",
               Extension("filters.http.grpc_stats", "filters.http.grpc_stats.v3.FilterConfig",
                         Message("stats_for_all_methods", true)))
          .Add("http_filters", Extension("filters.http.grpc_http1_bridge",
                                         "filters.http.grpc_http1_bridge.v3.Config"));
    }
    manager.Add("upgrade_configs", Message("upgrade_type", "websocket"));
    if (const int64_t limit = context.config.Option("max_request_headers_kb").Count(); limit > 0) {
      manager.Set("max_request_headers_kb", std::min<int64_t>(limit, 8192));  // Envoy's maximum
    }
    if (IsHttp2(protocol)) manager.Set("http2_protocol_options.allow_connect", true);
    // Applications decide what is traced, unless the user configures sampling.
    Message tracing = ParseMessage(context.config.Option("envoy_listener_tracing_json").Text())
                          .value_or(Message("random_sampling", Message()));
    tracing.json.erase("@type");
    manager.Set("tracing", std::move(tracing));
    AddAccessLog(context, manager);
  }
  manager.Add("http_filters", Extension("filters.http.router", "filters.http.router.v3.Router"));
  return manager;
}

Message HttpFilter(Message manager) {
  return Extension("filters.network.http_connection_manager", kManager, std::move(manager));
}

Message HttpRbac(Message rules) {
  return Extension("filters.http.rbac", "filters.http.rbac.v3.RBAC", {"rules", std::move(rules)});
}

void SetRbac(Message rules, Message& to) {
  to.Put("typed_per_filter_config", "envoy.filters.http.rbac",
         Any("filters.http.rbac.v3.RBACPerRoute", {"rbac.rules", std::move(rules)}));
}

void Normalize(const Context& context, Message& manager) {
  const JsonView from = context.Entry("mesh", "mesh")["HTTP"]["Incoming"]["RequestNormalization"];
  manager.Set("normalize_path", !from["InsecureDisablePathNormalization"].Bool())
      .SetText("path_with_escaped_slashes_action", from["PathWithEscapedSlashesAction"])
      .SetText("common_http_protocol_options.headers_with_underscores_action",
               from["HeadersWithUnderscoresAction"]);
  if (from["MergeSlashes"].Bool()) manager.Set("merge_slashes", true);
}

void TrustProxies(JsonView hops, Message& manager) {
  // With more trusted hops than any request names, Envoy keeps X-Forwarded-Proto, as Consul's
  // gateways do, but believes no address in X-Forwarded-For.
  constexpr int64_t kProtocolOnly = UINT32_MAX;
  manager.Set("use_remote_address", true)
      .Set("xff_num_trusted_hops", hops ? hops.Count() : kProtocolOnly);
}

Message TlsInspector() {
  return Extension("filters.listener.tls_inspector",
                   "filters.listener.tls_inspector.v3.TlsInspector");
}

void AddRoute(Context& context, const std::string& name, Message host) {
  host.Set("name", name).Add("domains", "*");
  context.Add(context.out.routes, Message("name", name).Add("virtual_hosts", std::move(host)));
}

std::string StatsPrefix(const Context& context, const proxycfg::Upstream& upstream) {
  const JsonView definition(upstream.definition.get());
  return absl::StrCat("upstream.", definition["DestinationName"].Text(), ".",
                      definition["DestinationNamespace"].Text("default"), ".default.",
                      definition["DestinationPeer"].Text(
                          definition["Datacenter"].Text(context.snapshot.datacenter)));
}

Message UpstreamTcpProxy(const Context& context, const proxycfg::Upstream& upstream) {
  const JsonView chain(upstream.chain.get());
  const std::string start = chain["StartNode"].Text();
  return TcpProxy(context, StatsPrefix(context, upstream), ClusterName(context, upstream, start),
                  chain["Nodes"][start]["LoadBalancer"]);
}

Message UpstreamFilter(Context& context, const proxycfg::Upstream& upstream) {
  const std::string protocol = ProtocolOf(upstream);
  if (!IsHttp(protocol)) return UpstreamTcpProxy(context, upstream);
  if (!context.out.routes.contains(upstream.id))
    AddRoute(context, upstream.id, VirtualHost(context, upstream));
  return HttpFilter(HttpManager(context, StatsPrefix(context, upstream), protocol, upstream.id));
}

Message InboundChain(Context& context, const std::string& service, const std::string& protocol,
                     const std::string& stats, const std::string& route, Message action) {
  Message chain("transport_socket", InboundTls(context, service, protocol));
  if (const JsonView limit = context.config.Option("max_inbound_connections"); limit.Count() > 0) {
    chain.Add(
        "filters",
        Extension(
            "filters.network.connection_limit",
            "filters.network.connection_limit.v3.ConnectionLimit",
            Message("stat_prefix", "inbound_connection_limit").SetCount("max_connections", limit)));
  }
  const JsonView central = context.Entry("service-config", service),
                 limits = central["RateLimits"]["InstanceLevel"];
  if (!IsHttp(protocol)) {
    if (limits) context.out.problems.emplace_back("RateLimits need an HTTP protocol");
    Message proxy = TcpProxy(context, stats, JsonView(action.json.if_contains("cluster")).Text());
    if (const JsonView idle{action.json.if_contains("idle_timeout")}) {
      proxy.SetText("typed_config.idle_timeout", idle);
    }
    // A former peer must not keep using its connections for the drain time.
    if (!proxycfg::CallingPeers(context.snapshot, service).empty())
      proxy.Set("typed_config.check_drain_close", true);
    return chain.Add("filters", NetworkRbac(context, service)).Add("filters", std::move(proxy));
  }
  // The filter denies everything, and the route overrides it. Unlike a listener, a route changes
  // without draining, and applies to the next request on every open connection.
  Message host;
  for (const JsonView each : limits["Routes"].List()) {
    Message limited = Message("match", RouteMatch(each)).Set("route", action);
    SetRateLimit(each, limited);
    host.Add("routes", std::move(limited));
  }
  host.Add("routes", Message("match.prefix", "/").Set("route", std::move(action)));
  SetRbac(Rbac(context, service, true), host);
  SetRateLimit(limits, host);
  AddRoute(context, route, std::move(host));
  std::vector<Message> filters;
  if (central["JWTProviders"]) filters.push_back(JwtFilter(context, central["JWTProviders"]));
  filters.push_back(HttpRbac({"action", "ALLOW"}));
  if (limits) {  // last, so that denied callers use up no tokens
    filters.push_back(
        Extension("filters.http.local_ratelimit", kRateLimit, {"stat_prefix", "local_ratelimit"}));
  }
  Message manager = HttpManager(context, stats, protocol, route, std::move(filters));
  Normalize(context, manager);
  if (!context.Entry("mesh", "mesh")["HTTP"]["SanitizeXForwardedClientCert"].Bool()) {
    manager.Set("forward_client_cert_details", "APPEND_FORWARD");
    for (const char* detail : {"subject", "cert", "chain", "dns", "uri"}) {
      manager.Put("set_current_client_cert_details", detail, true);
    }
  }
  return chain.Add("filters", HttpFilter(std::move(manager)));
}

void Secure(const Context& context, const std::string& protocol, Message& listener) {
  const json::value original = std::move(listener.json);
  listener.json = Renamed(&original);
  const json::value chains = listener.json["filter_chains"];
  listener.json.erase("filter_chains");
  for (const JsonView chain : JsonView(&chains).List()) {
    listener.Add("filter_chains", SecureChain(context, protocol, chain));
  }
  if (const JsonView chain{listener.json.if_contains("default_filter_chain")}) {
    listener.Set("default_filter_chain", SecureChain(context, protocol, chain));
  }
}

}  // namespace konsul::envoy
