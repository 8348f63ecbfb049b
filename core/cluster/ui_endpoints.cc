// The web UI's settings, metric history and chaos results (docs/reference/api/ui.md).
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/api/optional.h"
#include "core/api/reply.h"
#include "core/cluster/feature.h"
#include "core/cluster/metric_history.h"
#include "core/cluster/metric_sampler.h"
#include "core/cluster/ui_host.h"
#include "core/record/json.h"
#include "core/record/text.h"

namespace konsul::cluster {
namespace {

using record::JsonWriter;

UiHost* HostOf(const api::Call& call) { return dynamic_cast<UiHost*>(&call.node.process); }

api::Answer Settings(api::Call& call) {
  const api::Options& options = call.node.options;
  const std::string& primary = options.acl.primary_datacenter;
  const UiHost* host = HostOf(call);
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginObject();
    json.Add("Node", call.node.cluster.Stats().name);
    json.Add("Datacenter", options.datacenter);
    json.Add("PrimaryDatacenter", primary.empty() ? options.datacenter : primary);
    json.Add("Server", options.server);
    json.Add("Version", options.version);
    json.Add("ACLsEnabled", options.acl.enabled);
    json.Key("DashboardURLTemplates");
    json.BeginObject();
    if (host != nullptr) {
      for (const auto& [name, url] : host->dashboard_url_templates()) json.Add(name, url);
    }
    json.EndObject();
    json.Add("ChaosResults", host != nullptr && host->has_chaos_results());
    json.Key("DisabledFeatures");
    json.BeginArray();
    for (const std::string& feature : api::UnavailableFeatures(call.node)) json.String(feature);
    json.EndArray();
    json.EndObject();
  });
}

void WriteSeries(const MetricHistory::Window& window, bool server, JsonWriter& json) {
  struct Series {
    absl::string_view name;
    double MetricPoint::* value;
    bool servers_only = false;
  };
  constexpr Series kSeries[] = {{"write_latency_p50", &MetricPoint::write_latency_p50},
                                {"write_latency_p99", &MetricPoint::write_latency_p99},
                                {"request_latency_p50", &MetricPoint::request_latency_p50},
                                {"request_latency_p99", &MetricPoint::request_latency_p99},
                                {"requests", &MetricPoint::requests},
                                {"reads", &MetricPoint::reads, true},
                                {"writes", &MetricPoint::writes, true},
                                {"dns_queries", &MetricPoint::dns_queries},
                                {"store_bytes", &MetricPoint::store_bytes, true},
                                {"memory_bytes", &MetricPoint::memory_bytes},
                                {"keys", &MetricPoint::keys, true},
                                {"service_instances", &MetricPoint::service_instances, true},
                                {"replication_lag", &MetricPoint::replication_lag, true}};
  json.BeginObject();
  for (const Series& series : kSeries) {
    if (series.servers_only && !server) continue;
    json.Key(series.name);
    json.BeginArray();
    for (const MetricPoint& point : window.points) {
      std::isnan(point.*series.value) ? json.Null() : json.Decimal(point.*series.value);
    }
    json.EndArray();
  }
  json.EndObject();
}

api::Answer History(api::Call& call) {
  const std::optional<Duration> range =
      record::ParseDuration(call.request.Query("range").value_or("5m"));
  if (!range || *range <= 0s || *range > MetricHistory::kRangeMax) {
    return absl::InvalidArgumentError("range must be a positive duration up to 24h, such as 5m");
  }
  MetricSampler* const sampler = call.node.Find<MetricSampler>();
  if (sampler == nullptr) {
    return absl::NotFoundError("This agent keeps no metric history");
  }
  const MetricHistory::Window window = sampler->history.Last(*range);
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginObject();
    json.Add("Node", call.node.cluster.Stats().name);
    json.Add("Interval", static_cast<uint64_t>(window.interval));
    json.Key("Times");
    json.BeginArray();
    for (int64_t i = 0; i < std::ssize(window.points); ++i) {
      json.Decimal(static_cast<double>(window.first + i * window.interval));
    }
    json.EndArray();
    json.Key("Series");
    WriteSeries(window, call.node.options.server, json);
    json.EndObject();
  });
}

api::Answer ChaosResults(api::Call& call) {
  UiHost* host = HostOf(call);
  if (host != nullptr && host->has_chaos_results()) return host->ChaosResults(call.request);
  return absl::NotFoundError(
      "This agent serves no chaos results: set -chaos-results-dir or chaos_results_dir");
}

}  // namespace

api::Endpoints UiEndpoints() {
  return api::Own({
      {.method = "GET",
       .path = "/v1/agent/ui",
       .name = "agentUi",
       .about = "Read the settings that the web UI needs before login.",
       .needs = api::kAnyone,
       .handler = &Settings},
      {.method = "GET",
       .path = "/v1/agent/metrics/history",
       .name = "agentMetricsHistory",
       .about = "Read the agent's recent latency, throughput and size as time series.",
       .needs = api::kAgentRead,
       .handler = &History,
       .parameters = {"range"}},
      {.method = "GET",
       .path = "/v1/chaos/runs",
       .name = "chaosRunList",
       .about = "List the chaos experiment results in the agent's results directory.",
       .needs = api::kOperatorRead,
       .handler = &ChaosResults,
       .parameters = {"experiment", "world", "verdict", "offset", "limit"}},
      {.method = "GET",
       .path = "/v1/chaos/runs/{id}",
       .name = "chaosRunRead",
       .about = "Read one chaos experiment result.",
       .needs = api::kOperatorRead,
       .handler = &ChaosResults},
  });
}

}  // namespace konsul::cluster
