// Clusters: discovery, load balancing, limits and failover.
#include <algorithm>
#include <boost/json/value.hpp>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "core/mesh/envoy/message.h"
#include "core/mesh/envoy/parts.h"
#include "core/mesh/proxycfg/snapshot.h"

namespace konsul::envoy {
namespace {

using Kind = Context::Kind;

Message Cluster(const std::string& name, Duration connect_timeout) {
  return Message("name", name).Set("connect_timeout", connect_timeout > 0s ? connect_timeout : 5s);
}

void UseHttp2(Message& cluster) {
  cluster.Put("typed_extension_protocol_options",
              "envoy.extensions.upstreams.http.v3.HttpProtocolOptions",
              Any("upstreams.http.v3.HttpProtocolOptions",
                  Message("explicit_http_config.http2_protocol_options", Message())));
}

// By default Envoy sends traffic to unhealthy instances once they are the majority.
void DisablePanicMode(Message& cluster) {
  cluster.Set("common_lb_config.healthy_panic_threshold", Message());
}

void SetDiscovery(const Context& context, const Assignment& source, Message& cluster) {
  // EDS carries only IP addresses.
  if (source.grpc || !HasHostNames(source.instances)) {
    cluster.Set("type", "EDS").Set("eds_cluster_config.eds_config", Ads());
    return;
  }
  Message assignment = LoadAssignment(source, true);
  const boost::json::value* groups = assignment.json.if_contains("endpoints");
  const bool logical = JsonView(groups).List()[0]["lb_endpoints"].List().size() == 1 &&
                       !absl::EqualsIgnoreCase(
                           context.config.Option("envoy_dns_discovery_type").Text(), "strict_dns");
  cluster.Set("type", logical ? "LOGICAL_DNS" : "STRICT_DNS")
      .Set("dns_lookup_family", "V4_PREFERRED")
      .Set("load_assignment", std::move(assignment));
}

void SetLoadBalancer(const Context& context, JsonView balancer, Message& cluster) {
  std::string policy = absl::AsciiStrToUpper(balancer["Policy"].Text());
  if (context.kind == Kind::kProxyless) {  // which has only round robin and ring hash
    if (policy != "RING_HASH" && policy != "MAGLEV") return;
    policy = "RING_HASH";
  }
  if (policy.empty()) return;
  cluster.Set("lb_policy", policy);
  if (policy == "RING_HASH") {
    const JsonView ring = balancer["RingHashConfig"];
    cluster.SetCount("ring_hash_lb_config.minimum_ring_size", ring["MinimumRingSize"])
        .SetCount("ring_hash_lb_config.maximum_ring_size", ring["MaximumRingSize"]);
  }
  const JsonView choices = balancer["LeastRequestConfig"]["ChoiceCount"];
  if (policy == "LEAST_REQUEST" && choices.Count() >= 2) {
    cluster.SetCount("least_request_lb_config.choice_count", choices);
  }
}

void AddLimits(JsonView from, Message& thresholds) {
  thresholds.SetCount("max_connections", from.Option("max_connections"))
      .SetCount("max_pending_requests", from.Option("max_pending_requests"))
      .SetCount("max_requests", from.Option("max_concurrent_requests"));
}

void AddPassiveCheck(JsonView from, Message& detection) {
  detection.SetCount("consecutive_5xx", from.Option("max_failures"));
  for (const char* key : {"consecutive_5xx", "consecutive_gateway_failure"}) {
    detection.SetCount(key, from.Option(key));
  }
  for (const char* key : {"interval", "base_ejection_time"}) {
    if (from.Option(key).Time() >= 1ms) detection.SetTime(key, from.Option(key));
  }
  for (const char* key : {"enforcing_consecutive_5xx", "enforcing_consecutive_gateway_failure",
                          "max_ejection_percent"}) {
    if (from.Option(key)) detection.Set(key, std::min<int64_t>(from.Option(key).Count(), 100));
  }
}

void SetLimits(const Context& context, const Backend& backend, Message& cluster) {
  const JsonView definition(backend.upstream->definition.get());
  Message thresholds, detection;
  AddLimits(definition["Config"].Option("limits"), thresholds);
  AddPassiveCheck(definition["Config"].Option("passive_health_check"), detection);
  if (context.kind == Kind::kIngressGateway) {
    const JsonView entry = context.Entry("ingress-gateway", context.identity);
    for (const JsonView from : {entry["Defaults"], IngressService(context, *backend.upstream)}) {
      AddLimits(from, thresholds);
      AddPassiveCheck(from["PassiveHealthCheck"], detection);
    }
  }
  // The health of remote instances stays as it was when their datacenter or peer is lost, and by
  // default Envoy ejects only a tenth. An application's errors are no reason to leave it.
  if (backend.is_remote && !backend.aggregate.empty() && detection.json.empty()) {
    detection.Set("max_ejection_percent", 100)
        .Set("split_external_local_origin_errors", true)
        .Set("enforcing_consecutive_5xx", 0)
        .Set("enforcing_success_rate", 0);
  }
  if (!thresholds.json.empty()) cluster.Add("circuit_breakers.thresholds", std::move(thresholds));
  if (context.kind != Kind::kProxyless) cluster.Set("outlier_detection", std::move(detection));
}

// While a peer is disconnected, its health is unknown. Handshakes then decide instead of calls.
void ProbeInstances(Message& cluster) {
  constexpr Duration kInterval = 2s, kTimeout = 3s;
  Message check("tcp_health_check", Message());
  check.Set("interval", kInterval)
      .Set("no_traffic_interval", kInterval)
      .Set("timeout", kTimeout)
      .Set("unhealthy_threshold", 2)
      .Set("healthy_threshold", 2);
  cluster.Add("health_checks", std::move(check)).Set("ignore_health_on_host_removal", true);
}

void SetKeepalive(JsonView config, Message& cluster) {
  const std::string key = "envoy_gateway_remote_tcp_";
  if (!config.Option(key + "enable_keepalive").Bool()) return;
  Message keepalive;
  for (const char* name : {"keepalive_time", "keepalive_interval", "keepalive_probes"}) {
    keepalive.SetCount(name, config.Option(key + name));
  }
  cluster.Set("upstream_connection_options.tcp_keepalive", std::move(keepalive));
}

Message BackendCluster(const Context& context, const Backend& backend) {
  Duration timeout = backend.connect_timeout;
  if (timeout <= 0s && backend.upstream == nullptr) {
    timeout = context.config.Option("connect_timeout_ms").Count() * 1ms;
  }
  Message cluster = Cluster(backend.source.cluster, timeout);
  SetDiscovery(context, backend.source, cluster);
  SetLoadBalancer(context, backend.resolver["LoadBalancer"], cluster);
  DisablePanicMode(cluster);
  if (backend.upstream != nullptr) {
    SetLimits(context, backend, cluster);
    if (backend.peer["Disconnected"] && !backend.aggregate.empty()) ProbeInstances(cluster);
    if (IsHttp2(ProtocolOf(*backend.upstream))) UseHttp2(cluster);
    if (context.kind != Kind::kProxyless || context.service["Connect"]["Native"].Bool()) {
      cluster.Set("transport_socket", OutboundTls(context, backend));
    }
    return cluster;
  }
  cluster.Set("outlier_detection", Message());
  if (context.kind == Kind::kTerminatingGateway) {
    // From the list that links the service. The config entry may be older or newer than that.
    for (const JsonView row : context.Entry("gateway-services", context.identity).List()) {
      if (mesh::Name::Of(row["Service"]).Key() == backend.service &&
          !row["CAFile"].Text().empty()) {
        cluster.Set("transport_socket", OriginatedTls(row));
      }
    }
    if (IsHttp2(ProtocolOf(context, backend.service))) UseHttp2(cluster);
  }
  if (context.kind == Kind::kTerminatingGateway || backend.source.wan) {
    SetKeepalive(context.config, cluster);
  }
  return cluster;
}

// Replaces the cluster of an upstream without config entries by its envoy_cluster_json, if any.
bool AddOverride(Context& context, const Backend& backend) {
  if (backend.upstream == nullptr || context.kind != Kind::kSidecar) return false;
  const JsonView config = JsonView(backend.upstream->definition.get())["Config"];
  const JsonView chain(backend.upstream->chain.get());
  if (config.Option("envoy_cluster_json").Text().empty()) return false;
  if (chain && !chain["Default"].Bool()) {
    context.out.problems.push_back("envoy_cluster_json of " + backend.upstream->id +
                                   " is ignored, because config entries define its routing");
    return false;
  }
  if (auto cluster = context.EscapeHatch(config, "envoy_cluster_json", backend.upstream->id)) {
    for (const char* key :
         {"transportSocket", "transportSocketMatches", "transport_socket_matches"}) {
      cluster->json.erase(key);
    }
    cluster->Set("transport_socket", OutboundTls(context, backend));
    AddCustomCluster(context, backend.source.cluster, *std::move(cluster));
  }
  return true;
}

}  // namespace

bool IsHttp2(const std::string& protocol) { return protocol == "http2" || protocol == "grpc"; }
bool IsHttp(const std::string& protocol) { return protocol == "http" || IsHttp2(protocol); }

std::string ProtocolOf(const proxycfg::Upstream& upstream) {
  const JsonView configured = JsonView(upstream.definition.get())["Config"].Option("protocol");
  return absl::AsciiStrToLower(
      JsonView(upstream.chain.get())["Protocol"].Text(configured.Text("tcp")));
}

std::string ProtocolOf(const Context& context, const std::string& service) {
  const JsonView global = context.Entry("proxy-defaults", "global")["Config"].Option("protocol");
  return absl::AsciiStrToLower(
      context.Entry("service-defaults", service)["Protocol"].Text(global.Text("tcp")));
}

void AddBackendClusters(Context& context) {
  std::set<std::string> seen;
  std::map<std::string, Message> aggregates;
  for (const Backend& backend : Backends(context)) {
    if (!seen.insert(backend.source.cluster).second || AddOverride(context, backend)) continue;
    context.Add(context.out.clusters, BackendCluster(context, backend));
    if (backend.aggregate.empty()) continue;
    aggregates[backend.aggregate].Add("clusters", backend.source.cluster);
  }
  for (auto& [name, members] : aggregates) {
    Message cluster = Cluster(name, 0s);
    DisablePanicMode(cluster);
    cluster.Set("lb_policy", context.kind == Kind::kProxyless ? "ROUND_ROBIN" : "CLUSTER_PROVIDED")
        .Set("cluster_type", Extension("clusters.aggregate", "clusters.aggregate.v3.ClusterConfig",
                                       std::move(members)));
    context.Add(context.out.clusters, std::move(cluster));
  }
}

Message OriginalCluster(const std::string& name) {
  return Cluster(name, 0s).Set("type", "ORIGINAL_DST").Set("lb_policy", "CLUSTER_PROVIDED");
}

void AddLocalCluster(Context& context, const std::string& name, Message address,
                     const std::string& protocol) {
  Message cluster = Cluster(name, context.config.Option("local_connect_timeout_ms").Count() * 1ms);
  const std::string host = JsonView(address.json.if_contains("socket_address"))["address"].Text();
  cluster.Set("type", IsHostName(host) ? "STRICT_DNS" : "STATIC");
  if (IsHostName(host)) cluster.Set("dns_lookup_family", "V4_PREFERRED");
  cluster.Set("load_assignment.cluster_name", name)
      .Add("load_assignment.endpoints",
           Message().Add("lb_endpoints", Endpoint(std::move(address))));
  if (IsHttp2(protocol)) UseHttp2(cluster);
  context.Add(context.out.clusters, std::move(cluster));
}

void AddCustomCluster(Context& context, const std::string& name, Message cluster) {
  // The user's listeners may refer to the user's name. Endpoints exist only under ours.
  const std::string own = JsonView(cluster.json.if_contains("name")).Text(name);
  const bool eds =
      cluster.json.contains("eds_cluster_config") || cluster.json.contains("edsClusterConfig");
  if (own != name && !eds) context.Add(context.out.clusters, cluster);
  context.Add(context.out.clusters, cluster.Set("name", name));
}

}  // namespace konsul::envoy
