#include "cmd/konsulctl/connect/envoy_bootstrap.h"

#include <boost/json.hpp>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/pretty_json.h"
#include "core/base/status.h"
#include "core/env/cidr.h"
#include "core/mesh/envoy/message.h"
#include "core/record/json_view.h"
#include "re2/re2.h"

namespace konsul::ctl {
namespace {

using envoy::Message;
using record::JsonView;

absl::Status Faulty(absl::string_view key, absl::string_view why) {
  return absl::FailedPreconditionError(absl::StrCat(key, " in the proxy's Config: ", why));
}

Message Address(const env::Endpoint& endpoint) {
  return envoy::SocketAddress(endpoint.host, endpoint.port);
}

Message StaticCluster(const std::string& name, Message address) {
  Message group;
  group.Add("lb_endpoints", Message("endpoint.address", std::move(address)));
  return Message("name", name)
      .Set("type", "STATIC")
      .Set("connect_timeout", Duration(5s))
      .Set("load_assignment.cluster_name", name)
      .Add("load_assignment.endpoints", std::move(group));
}

Message AgentCluster(const EnvoyBootstrap& from) {
  const XdsServer& server = from.server;
  Message cluster =
      StaticCluster("local_agent", server.socket.empty() ? Address(server.address)
                                                         : Message("pipe.path", server.socket));
  // Pings detect an agent that vanished without closing the connection.
  const Message http2 = Message("connection_keepalive.interval", Duration(30s))
                            .Set("connection_keepalive.timeout", Duration(20s));
  cluster.Put("typed_extension_protocol_options",
              "envoy.extensions.upstreams.http.v3.HttpProtocolOptions",
              envoy::Any("upstreams.http.v3.HttpProtocolOptions",
                         {"explicit_http_config.http2_protocol_options", http2}));
  if (!server.tls) return cluster;
  Message common("validation_context.trusted_ca.inline_string", from.trusted_certificates), tls;
  common.Set("tls_params.tls_maximum_protocol_version", "TLSv1_3").Add("alpn_protocols", "h2");
  if (!server.cert_file.empty()) {
    common.Add("tls_certificates", Message("certificate_chain.filename", server.cert_file)
                                       .Set("private_key.filename", server.key_file));
  }
  const std::string name = server.ExpectedName();
  if (!name.empty()) {
    const bool numeric = env::AddressBytes(name).has_value();
    if (!numeric) tls.Set("sni", name);
    common.Add("validation_context.match_typed_subject_alt_names",
               Message("san_type", numeric ? "IP_ADDRESS" : "DNS").Set("matcher.exact", name));
  }
  return cluster.Set(
      "transport_socket",
      envoy::Extension("transport_sockets.tls", "transport_sockets.tls.v3.UpstreamTlsContext",
                       tls.Set("common_tls_context", std::move(common))));
}

// A listener that forwards what `match` selects to `cluster`, and hides the rest of it.
absl::Status AddAdminListener(const std::string& name, const std::string& address, Message match,
                              const std::string& rewrite, const char* cluster, Message& bootstrap) {
  if (address.empty()) return absl::OkStatus();
  const auto endpoint = env::Endpoint::Parse(address[0] == ':' ? "0.0.0.0" + address : address);
  if (!endpoint.ok() || !env::AddressBytes(endpoint->host)) {
    return Faulty(name + "_bind_addr", absl::StrCat("\"", address, "\" is not IP:PORT"));
  }
  Message host = Message("name", "self_admin").Add("domains", "*");
  host.Add("routes", Message("match", std::move(match))
                         .Set("route.cluster", cluster)
                         .Set("route.prefix_rewrite", rewrite));
  Message manager = Message("stat_prefix", name).Set("normalize_path", true);
  manager.Add("route_config.virtual_hosts", std::move(host))
      .Add("http_filters",
           envoy::Extension("filters.http.router", "filters.http.router.v3.Router"));
  Message chain;
  chain.Add("filters",
            envoy::Extension("filters.network.http_connection_manager",
                             "filters.network.http_connection_manager.v3.HttpConnectionManager",
                             std::move(manager)));
  bootstrap.Add("static_resources.listeners", Message("name", name + "_listener")
                                                  .Set("address", Address(*endpoint))
                                                  .Add("filter_chains", std::move(chain)));
  return absl::OkStatus();
}

absl::Status AddAdminListeners(const EnvoyBootstrap& from, JsonView config, Message& bootstrap) {
  const std::string prometheus = config["envoy_prometheus_bind_addr"].Text();
  const std::string stats = config["envoy_stats_bind_addr"].Text();
  const std::string ready = config["envoy_ready_bind_addr"].Text(from.ready_address);
  if (prometheus.empty() && stats.empty() && ready.empty()) return absl::OkStatus();
  env::Endpoint admin = from.admin;
  if (admin.host == "0.0.0.0" || admin.host == "::")
    admin.host = admin.host == "::" ? "::1" : "127.0.0.1";
  bootstrap.Add("static_resources.clusters", StaticCluster("self_admin", Address(admin)));
  const bool backend = from.prometheus_backend_port != 0;
  if (backend) {
    bootstrap.Add("static_resources.clusters",
                  StaticCluster("prometheus_backend",
                                envoy::SocketAddress("127.0.0.1", from.prometheus_backend_port)));
  }
  KONSUL_RETURN_IF_ERROR(AddAdminListener(
      "envoy_prometheus", prometheus, {"path", from.scrape_path}, "/stats/prometheus",
      backend ? "prometheus_backend" : "self_admin", bootstrap));
  KONSUL_RETURN_IF_ERROR(AddAdminListener("envoy_stats", stats, {"prefix", "/stats"}, "/stats",
                                          "self_admin", bootstrap));
  return AddAdminListener("envoy_ready", ready, {"path", "/ready"}, "/ready", "self_admin",
                          bootstrap);
}

absl::Status AddSink(JsonView config, const char* key, const char* type, const Variables& variables,
                     Message& bootstrap) {
  const std::string given = config[key].Text();
  if (given.empty()) return absl::OkStatus();
  // The whole URL may be "$NAME", and any may contain "${NAME}".
  std::string url, text, name;
  re2::StringPiece rest(given);
  while (RE2::Consume(&rest, R"(([^$]*)\$\{?(\w+)\}?)", &text, &name)) {
    absl::StrAppend(&url, text, variables(name).value_or(""));
  }
  url.append(rest.data(), rest.size());
  absl::string_view where = url;
  Message address;
  if (absl::ConsumePrefix(&where, "unix://")) {
    address.Set("pipe.path", std::string(where));
  } else {
    const bool udp = absl::ConsumePrefix(&where, "udp://");
    const auto endpoint = env::Endpoint::Parse(where);
    if (!udp || !endpoint.ok() || !env::AddressBytes(endpoint->host)) {
      return Faulty(key, absl::StrCat("\"", url, "\" is not udp://IP:PORT or unix://PATH"));
    }
    address = Address(*endpoint).Set("socket_address.protocol", "UDP");
  }
  bootstrap.Add("stats_sinks",
                Message("name", key)
                    .Set("typed_config.@type",
                         absl::StrCat("type.googleapis.com/envoy.config.metrics.v3.", type))
                    .Set("typed_config.address", std::move(address)));
  return absl::OkStatus();
}

Message StatsConfig(const EnvoyBootstrap& from, JsonView config, const std::string& service) {
  Message stats("use_all_default_tags", true);
  std::set<std::string> names;
  const auto add = [&](const std::string& name, const char* how, const std::string& value) {
    if (names.insert(name).second)
      stats.Add("stats_tags", Message("tag_name", name).Set(how, value));
  };
  for (const JsonView tag : config["envoy_stats_tags"].List()) {
    const std::pair<std::string, std::string> parts =
        absl::StrSplit(tag.Text(), absl::MaxSplits('=', 1));
    add(parts.first, "fixed_value", parts.second.empty() ? "1" : parts.second);
  }
  add("local_cluster", "fixed_value", service);
  add("consul.source.service", "fixed_value", service);
  add("consul.source.namespace", "fixed_value",
      JsonView(from.service, "Namespace").Text("default"));
  add("consul.source.partition", "fixed_value", "default");
  add("consul.source.datacenter", "fixed_value", from.datacenter);
  // Envoy removes the first group from the name of the metric; the second is the tag's value.
  const auto destination = [&](const char* name, const char* subset, const char* target,
                               const char* datacenter) {
    add(absl::StrCat("consul.destination.", name), "regex",
        absl::StrCat(R"(^cluster\.((?:[^.]+~)?(?:)", subset, R"(\.)?)", target, R"(\.[^.]+\.)",
                     datacenter, R"(\.(?:internal|query)\.[^.]+\.consul\.))"));
  };
  destination("service_subset", "([^.]+)", "[^.]+", "[^.]+");
  destination("service", "[^.]+", "([^.]+)", "[^.]+");
  destination("datacenter", "[^.]+", "[^.]+", "([^.]+)");
  add("consul.upstream.service", "regex",
      R"(^(?:tcp|http)\.upstream\.(([^.]+)\.[^.]+\.default\.[^.]+\.))");
  return stats;
}

// Keys whose value is JSON: one object, or for a repeated field several, separated by commas.
absl::Status AddEscapeHatches(JsonView config, Message& bootstrap) {
  struct Hatch {
    const char *key, *field;
    bool repeated;
  };
  constexpr Hatch kHatches[] = {
      {"envoy_extra_static_clusters_json", "static_resources.clusters", true},
      {"envoy_extra_static_listeners_json", "static_resources.listeners", true},
      {"envoy_extra_stats_sinks_json", "stats_sinks", true},
      {"envoy_stats_config_json", "stats_config", false},
      {"envoy_tracing_json", "tracing", false}};
  for (const Hatch& hatch : kHatches) {
    const std::string text = config[hatch.key].Text();
    if (text.empty()) continue;
    const auto parsed = envoy::ParseMessage(absl::StrCat("{\"list\":[", text, "]}"));
    if (!parsed) return Faulty(hatch.key, "not valid JSON");
    for (const JsonView each : JsonView(parsed->json.if_contains("list")).List()) {
      if (!each.Value().is_object()) return Faulty(hatch.key, "not a JSON object");
      const Message message(each.Value().get_object());
      hatch.repeated ? bootstrap.Add(hatch.field, message) : bootstrap.Set(hatch.field, message);
    }
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<std::string> RenderBootstrap(const EnvoyBootstrap& from,
                                            const Variables& variables) {
  const boost::json::value registration = from.service;
  const JsonView service(&registration), config = service["Proxy"]["Config"];
  if (!config["envoy_bootstrap_json_tpl"].Text().empty()) {
    return Faulty("envoy_bootstrap_json_tpl",
                  "not supported; remove it, and edit the output of -bootstrap instead");
  }
  const std::string name =
      service["Proxy"]["DestinationServiceName"].Text(service["Service"].Text());
  Message bootstrap("admin.address", Address(from.admin));
  if (!from.admin_log.empty() && from.admin_log != "/dev/null") {
    bootstrap.Add("admin.access_log",
                  envoy::Extension("access_loggers.file", "access_loggers.file.v3.FileAccessLog",
                                   {"path", from.admin_log}));
  }
  bootstrap.Set("node.id", service["ID"].Text())
      .Set("node.cluster", name)
      .Set("node.metadata.namespace", service["Namespace"].Text("default"))
      .Set("node.metadata.partition", "default");
  // The default of 100 is too small for the expression that matches a SPIFFE ID.
  bootstrap.Add(
      "layered_runtime.layers",
      Message("name", "base").Put("static_layer", "re2.max_program_size.error_level", 1 << 20));

  Message grpc("envoy_grpc.cluster_name", "local_agent");
  if (!from.token.empty()) {
    grpc.Add("initial_metadata", Message("key", "x-consul-token").Set("value", from.token));
  }
  bootstrap.Add("static_resources.clusters", AgentCluster(from))
      .Set("dynamic_resources.lds_config", envoy::Ads())
      .Set("dynamic_resources.cds_config", envoy::Ads())
      .Set("dynamic_resources.ads_config.api_type", from.delta ? "DELTA_GRPC" : "GRPC")
      .Set("dynamic_resources.ads_config.transport_api_version", "V3")
      // The node lists all extensions, which would add some 30 KB to each ACK.
      .Set("dynamic_resources.ads_config.set_node_on_first_message_only", true)
      .Add("dynamic_resources.ads_config.grpc_services", std::move(grpc))
      .Set("stats_config", StatsConfig(from, config, name))
      .SetTime("stats_flush_interval", config["envoy_stats_flush_interval"]);
  KONSUL_RETURN_IF_ERROR(AddAdminListeners(from, config, bootstrap));
  KONSUL_RETURN_IF_ERROR(AddSink(config, "envoy_statsd_url", "StatsdSink", variables, bootstrap));
  KONSUL_RETURN_IF_ERROR(
      AddSink(config, "envoy_dogstatsd_url", "DogStatsdSink", variables, bootstrap));
  KONSUL_RETURN_IF_ERROR(AddEscapeHatches(config, bootstrap));
  return PrettyJson(bootstrap.json, 2);
}

}  // namespace konsul::ctl
