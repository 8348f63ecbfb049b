#include "cmd/edge/local_api.h"

#include <boost/json/serialize.hpp>

#include "absl/strings/match.h"
#include "absl/strings/strip.h"
#include "core/agent/feature.h"
#include "core/api/parameters.h"
#include "core/catalog/feature.h"
#include "core/cluster/metrics_text.h"
#include "core/kv/feature.h"
#include "core/record/text.h"
#include "net/api/browser.h"

namespace konsul::edge {
namespace {

api::Endpoints LocalEndpoints() {
  api::Endpoints all;
  for (const auto make :
       {&kv::MakeEndpoints, &catalog::MakeEndpoints, &catalog::ServiceEndpoints,
        &catalog::HealthEndpoints, &agent::ServiceEndpoints, &agent::CheckEndpoints}) {
    for (api::Endpoint& each : api::With(api::Tenancy::kGlobal, make())) {
      if (each.method == "GET" || each.own || absl::StartsWith(each.path, "/v1/kv/"))
        all.push_back(std::move(each));
    }
  }
  return all;
}

http::Response JsonOf(const boost::json::value& value) {
  return http::Response::Json(200, boost::json::serialize(value) + "\n");
}

}  // namespace

LocalApi::LocalApi(api::Node& node, Parts parts)
    : node_(node), parts_(std::move(parts)), routes_(node, LocalEndpoints()) {}

http::Response LocalApi::Handle(const http::Request& request) const {
  using http::Response;
  if (routes_.router().Find(request) == nullptr) {
    if (const absl::Status status = net_api::CheckBrowser(request, node_.options.hosts);
        !status.ok())
      return Response::Text(403, status.message());
    return HandleOwn(request).value_or(
        Response::Text(404, "An edge node does not serve this request: send it to the cluster"));
  }
  if (const auto name =
          request.Query("ns").value_or(request.headers.Get("X-Consul-Namespace").value_or(""));
      !name.empty() && name != parts_.name_space && name != api::kDefaultNamespace)
    return Response::Text(
        400, absl::StrCat("This edge node stores only the namespace ", parts_.name_space));
  const Replica& replica = parts_.replica;
  if (!replica.synced() && request.path.starts_with("/v1/kv/"))
    return Response::Text(503, "This edge node has not completed its first sync");
  if (request.method == "GET" && !replica.standalone()) {
    if (request.HasQuery("consistent"))
      return Response::Text(
          503, "An edge node has no consistent reads: omit ?consistent, or query the cluster");
    const Duration limit = api::ParseMaxStale(request).value_or(0s);
    // DNS states ten years, which a wrong clock can exceed.
    if (limit > 0s && limit < 8760h && replica.Staleness() > limit)
      return Response::Text(503, absl::StrCat("The edge node's data is ", replica.Staleness() / 1s,
                                              "s old, which exceeds max_stale"));
  }
  return routes_.Handle(request);
}

std::optional<http::Response> LocalApi::HandleOwn(const http::Request& request) const {
  using boost::json::object;
  const api::Options& options = node_.options;
  mqtt::Sessions& sessions = parts_.broker.sessions();
  if (absl::string_view name = request.path;
      request.method == "DELETE" && absl::ConsumePrefix(&name, "/v1/edge/session/")) {
    mqtt::Session* session = sessions.Find(std::string(name));
    if (session == nullptr)
      return http::Response::Text(404, "No session has this ID; /v1/edge/sessions lists them");
    parts_.broker.End(*session, mqtt::kAdministrative);
    if (parts_.journal.Await(parts_.journal.position(), node_.WriteDeadline()).ok())
      return JsonOf(true);
    return http::Response::Text(503, "The session is deleted, but the disk has not confirmed that");
  }
  if (request.method != "GET") return std::nullopt;
  if (request.path == "/v1/agent/metrics") return Metrics();
  if (request.path == "/v1/status/leader") return JsonOf(boost::json::string(options.name + ":0"));
  if (request.path == "/v1/agent/self")
    return JsonOf(
        object{{"Config", object{{"Datacenter", options.datacenter},
                                 {"NodeName", options.name},
                                 {"Server", false},
                                 {"Version", options.version}}},
               {"Member", object{{"Name", options.name}, {"Addr", options.wan_address}}}});
  if (request.path == "/v1/edge/sessions") {
    boost::json::array list;
    for (const auto& [name, each] : sessions.all())
      list.push_back(object{{"ID", name},
                            {"Connected", each.connection != nullptr},
                            {"Subscriptions", each.subscriptions.size()},
                            {"Queued", each.queue.size() + each.in_flight.size()},
                            {"QueuedBytes", each.bytes}});
    return JsonOf(list);
  }
  if (request.path != "/v1/edge/status") return std::nullopt;
  const Replica& replica = parts_.replica;
  const mqtt::Session* bridge = sessions.Find(kBridgeSession);
  return JsonOf(object{{"Node", options.name},
                       {"Online", replica.online},
                       {"Synced", replica.synced()},
                       {"Revoked", parts_.uplink.revoked()},
                       {"StalenessMs", replica.synced() ? ToMillis(replica.Staleness()) : 0},
                       {"PendingWrites", replica.pending_writes()},
                       {"QueuedBytes", sessions.queued_bytes()},
                       {"BridgeConnected", bridge != nullptr && bridge->connection != nullptr},
                       {"Error", parts_.describe().error}});
}

http::Response LocalApi::Metrics() const {
  std::vector<cluster::Metric> metrics;
  const auto add = [&](const std::string& name, const char* help, auto value,
                       const std::string* type = nullptr) {
    if (metrics.empty() || metrics.back().help != help)
      metrics.push_back(
          {"konsul_edge_" + name, help,
           name.ends_with("_total") ? cluster::MetricType::kCounter : cluster::MetricType::kGauge});
    cluster::Sample& sample =
        metrics.back().samples.emplace_back(cluster::Sample{.value = static_cast<double>(value)});
    if (type != nullptr) sample.labels = {{"type", *type}};
  };
  const mqtt::Broker::Stats& stats = parts_.broker.stats();
  add("online", "Whether the node is connected to a server.", parts_.replica.online);
  add("staleness_seconds", "Time since the servers confirmed the data.",
      ToSeconds(parts_.replica.Staleness()));
  add("pending_writes", "KV writes that the servers do not have yet.",
      parts_.replica.pending_writes());
  add("connections", "MQTT connections.", stats.connections);
  add("queued_bytes", "Memory of queued messages.", parts_.broker.sessions().queued_bytes());
  add("retained_bytes", "Memory of retained messages.", parts_.broker.sessions().retained_bytes());
  add("delayed_messages_total", "Messages that had to wait for room.", stats.delayed);
  add("dropped_messages_total",
      "Messages that could not wait, or that exceeded a subscriber's size limit.", stats.dropped);
  add("otlp_dropped_total", "Messages without a number, or that the OTLP receiver rejected.",
      parts_.otlp.dropped);
  std::map<std::string, std::pair<size_t, size_t>> counts;
  for (const auto& [id, entry] : parts_.devices.all()) {
    ++counts[entry.device.type].first;
    counts[entry.device.type].second += entry.connections > 0;
  }
  for (const auto& [type, count] : counts)
    add("devices", "Registered devices.", count.first, &type);
  for (const auto& [type, count] : counts)
    add("devices_connected", "Devices with an MQTT connection.", count.second, &type);
  for (const auto& [type, each] : parts_.devices.traffic())
    add("messages_total", "Messages that devices have published.", each.messages, &type);
  for (const auto& [type, each] : parts_.devices.traffic())
    add("message_bytes_total", "The size of their payloads.", each.bytes, &type);
  return http::Response::Text(200, cluster::PrometheusText(metrics));
}

}  // namespace konsul::edge
