// /v1/agent: docs/reference/api/agent.md, docs/reference/metrics.md.
#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "core/agent/agent.h"
#include "core/api/endpoint.h"
#include "core/api/federation.h"
#include "core/api/filtering.h"
#include "core/api/flag.h"
#include "core/api/long_reads.h"
#include "core/api/mesh.h"
#include "core/api/reply.h"
#include "core/api/segments.h"
#include "core/base/status.h"
#include "core/catalog/alive.h"
#include "core/catalog/kept.h"
#include "core/catalog/reader.h"
#include "core/cluster/agent.h"
#include "core/cluster/consul_metrics.h"
#include "core/cluster/host_json.h"
#include "core/cluster/membership.h"
#include "core/cluster/metrics.h"
#include "core/cluster/metrics_text.h"
#include "core/cluster/stats_json.h"
#include "core/env/network.h"
#include "core/fiber/continuation.h"
#include "core/gossip/pool.h"
#include "core/record/json.h"
#include "core/record/json_reader.h"
#include "core/record/text.h"

namespace konsul::cluster {
namespace {

using api::Answer;
using api::Call;
using http::Response;
using record::JsonWriter;

// The version of Consul whose API this is. Schedulers such as Nomad start nothing that has services
// where the agent is too old for them.
constexpr absl::string_view kApiVersion = "1.16.1";

void Text(absl::string_view key, absl::string_view text, JsonWriter& json) { json.Add(key, text); }

void WriteTexts(const record::Texts& texts, JsonWriter& json) {
  json.BeginObject();
  for (const auto& [key, value] : texts) Text(key, value, json);
  json.EndObject();
}

void WriteStats(const api::Node& node, const server::ServerStats& stats,
                const server::Membership& servers, JsonWriter& json) {
  const server::Peer* leader = FindLeader(servers);
  const bool leads = stats.role == raft::Role::kLeader;
  const auto others = std::count_if(
      servers.peers.begin(), servers.peers.end(),
      [&](const server::Peer& peer) { return peer.voter && peer.member.id != stats.id; });
  json.BeginObject();
  if (node.agent != nullptr) {
    const auto& checks = node.agent->state().checks();
    const auto count = [&](agent::CheckKind kind) {
      return absl::StrCat(absl::c_count_if(
          checks, [&](const auto& each) { return each.second.definition.Kind() == kind; }));
    };
    json.Key("agent");
    WriteTexts({{"check_monitors", count(agent::CheckKind::kScript)},
                {"check_ttls", count(agent::CheckKind::kTtl)},
                {"checks", absl::StrCat(checks.size())},
                {"services", absl::StrCat(node.agent->state().services().size())}},
               json);
  }
  if (node.pool != nullptr) {
    const gossip::Gossip& gossip = node.pool->gossip();
    const std::vector<std::string>& keys = node.pool->own_keys();
    const bool encrypted = !keys.empty() && !absl::c_linear_search(keys, gossip::PlaintextKey());
    json.Key("serf_lan");
    WriteTexts({{"members", absl::StrCat(gossip.members_known())},
                {"failed", absl::StrCat(gossip.members_failed())},
                {"left", absl::StrCat(gossip.members_left())},
                {"health_score", absl::StrCat(gossip.health())},
                {"encrypted", encrypted ? "true" : "false"}},
               json);
  }
  json.Key("runtime");
  WriteTexts(node.options.runtime, json);
  json.Key("build");
  json.BeginObject();
  Text("prerelease", "", json);
  Text("revision", "", json);
  Text("version", node.options.version, json);
  Text("version_metadata", "", json);
  json.EndObject();
  json.Key("consul");
  json.BeginObject();
  Text("acl", node.access == nullptr ? "disabled" : "enabled", json);
  if (!node.options.server) Text("asks", node.asks(), json);
  Text("bootstrap", "false", json);
  Text("known_datacenters",
       absl::StrCat(1 + (node.datacenters == nullptr ? 0 : node.datacenters->Others().size())),
       json);
  Text("leader", leads ? "true" : "false", json);
  Text("leader_addr", leader == nullptr ? "" : leader->member.address, json);
  Text("server", node.options.server ? "true" : "false", json);
  json.EndObject();
  if (!node.options.server) return json.EndObject();
  json.Key("raft");
  json.BeginObject();
  Text("applied_index", absl::StrCat(stats.applied.value), json);
  Text("commit_index", absl::StrCat(stats.commit.value), json);
  Text("feature_level", absl::StrCat(stats.level), json);
  Text("last_contact", leads ? "0" : ContactText(stats.last_contact), json);
  Text("last_log_index", absl::StrCat(stats.last_index.value), json);
  Text("last_snapshot_index", absl::StrCat(stats.snapshot_index.value), json);
  Text("num_peers", absl::StrCat(others), json);
  Text("protocol_version", "3", json);
  Text("state",
       leads                                  ? "Leader"
       : stats.role == raft::Role::kCandidate ? "Candidate"
                                              : "Follower",
       json);
  Text("term", absl::StrCat(stats.term.value), json);
  json.EndObject();
  json.EndObject();
}

// By this, collectors know whether and how to ask for Consul's metrics.
void WriteTelemetry(const api::Options& options, JsonWriter& json) {
  json.Key("Telemetry");
  json.BeginObject();
  Text("MetricsPrefix", "consul", json);
  json.Add("DisableHostname", true);
  json.Key("PrometheusOpts");
  json.BeginObject();
  Text("Expiration", record::FormatDuration(options.prometheus_retention_time), json);
  json.EndObject();
  json.EndObject();
}

// -1: the port is closed. 0: it has only Unix sockets.
int PortOf(const std::vector<env::Endpoint>& addresses) {
  int port = -1;
  for (const env::Endpoint& each : addresses) port = std::max<int>(port, each.port);
  return port;
}

void WriteGrpc(absl::string_view prefix, const std::vector<env::Endpoint>& addresses,
               JsonWriter& json) {
  json.Key(absl::StrCat(prefix, "Port"));
  json.Decimal(PortOf(addresses));
  json.Key(absl::StrCat(prefix, "Addrs"));
  json.BeginArray();
  for (const env::Endpoint& each : addresses) {
    json.String(absl::StrCat(each.host.starts_with('/') ? "" : "tcp://", each.ToString()));
  }
  json.EndArray();
}

// Nomad chooses the image of its sidecars by the first version.
void WriteXds(const api::MeshOptions& mesh, JsonWriter& json) {
  const int plaintext = PortOf(mesh.grpc), tls = PortOf(mesh.grpc_tls);
  if (plaintext < 0 && tls < 0) return;
  json.Key("xDS");
  catalog::CopyJson({{"SupportedProxies", {{"envoy", boost::json::array(1, "1.40.2")}}},
                     {"Port", tls < 0 ? plaintext : tls},
                     {"Ports", {{"Plaintext", plaintext}, {"TLS", tls}}}},
                    json);
}

// Nomad reads the agent's version from this tag too, and requires the form VERSION:REVISION.
AgentMember WithApiVersion(AgentMember member) {
  member.tags["build"] = absl::StrCat(kApiVersion, "+konsul.", member.tags["build"], ":");
  return member;
}

// Some members, including the one that has this node's name.
absl::StatusOr<std::vector<AgentMember>> MembersWithSelf(api::Node& node) {
  if (node.pool == nullptr) return RaftMembers(node);
  const gossip::Gossip& gossip = node.pool->gossip();
  const std::optional<gossip::Member> self = gossip.Find(gossip.self().name);
  return self ? std::vector{ShowMember(gossip, *self)} : std::vector<AgentMember>();
}

Answer Self(Call& call) {
  const api::Options& options = call.node.options;
  KONSUL_ASSIGN_OR_RETURN(const auto members, MembersWithSelf(call.node));
  KONSUL_ASSIGN_OR_RETURN(const server::Membership servers, Members(call.node, true));
  const server::ServerStats stats = call.node.cluster.Stats();
  const auto self = std::find_if(members.begin(), members.end(), [&](const AgentMember& member) {
    return member.name == stats.name;
  });
  const api::MeshOptions none{.enabled = false};
  const auto* shared = call.node.Find<api::Mesh>();
  const api::MeshOptions& mesh = shared == nullptr ? none : shared->options;
  const auto ttl_min = [&](JsonWriter& json) {
    json.Add("SessionTTLMin", static_cast<uint64_t>(options.session_ttl_min.count()));
    json.EndObject();
  };
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginObject();
    json.Key("Config");
    json.BeginObject();
    Text("Datacenter", options.datacenter, json);
    const std::string& primary = options.acl.primary_datacenter;
    Text("PrimaryDatacenter", primary.empty() ? options.datacenter : primary, json);
    Text("NodeName", stats.name, json);
    Text("NodeID", self == members.end() ? "" : self->id, json);
    json.Add("Server", options.server);
    Text("Revision", "", json);
    Text("Version", absl::StrCat(kApiVersion, "+konsul.", options.version), json);
    ttl_min(json);
    json.Key("DebugConfig");
    json.BeginObject();
    json.Add("ConnectEnabled", mesh.enabled);
    WriteGrpc("GRPC", mesh.grpc, json);
    WriteGrpc("GRPCTLS", mesh.grpc_tls, json);
    const boost::json::value settings =
        record::ParseJson(options.debug_config).value_or(boost::json::object());
    for (const auto& [name, value] : settings.as_object()) {
      json.Key({name.data(), name.size()});
      catalog::CopyJson(value, json);
    }
    if (self != members.end()) {
      const env::Endpoint gossip = {self->host, self->port};
      Text("SerfAdvertiseAddrLAN", absl::StrCat("tcp://", gossip.ToString()), json);
      const record::Texts addresses = catalog::AddressesOf(self->host, options.wan_address);
      Text("AdvertiseAddrLAN", addresses.at("lan"), json);
      Text("AdvertiseAddrWAN", addresses.at("wan"), json);
      json.Key("TaggedAddresses");
      WriteTexts(addresses, json);
    }
    WriteTelemetry(options, json);
    ttl_min(json);
    json.Key("Coord");
    json.Null();
    json.Key("Member");
    self == members.end() ? json.Null() : record::WriteJson(WithApiVersion(*self), json);
    json.Key("Stats");
    WriteStats(call.node, stats, servers, json);
    json.Key("Meta");
    options.meta.empty() ? json.Null() : WriteTexts(options.meta, json);
    WriteXds(mesh, json);
    json.EndObject();
  });
}

Answer Version(Call& call) {
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginObject();
    Text("SHA", "", json);
    // Builds are the same whenever they are made, and do not say when.
    Text("BuildDate", "1970-01-01T00:00:01Z", json);
    Text("HumanVersion", call.node.options.version, json);
    Text("FIPS", "", json);
    json.EndObject();
  });
}

Answer Host(Call& call) {
  api::HostInfo host = call.node.process.Host();
  host.collected = call.node.env.clock.WallNow();
  return api::JsonReply(call.request, [&](JsonWriter& json) { WriteHost(host, json); });
}

// 200 without a body, as in the reference.
Answer Reload(Call& call) {
  if (const absl::Status status = call.node.reload(); !status.ok()) {
    // Whatever is wrong with the file, it is not the request's fault.
    return Response::Text(500, status.message());
  }
  return Response();
}

class LogStream final : public http::BodyStream {
 public:
  LogStream(fiber::Scheduler& scheduler, std::unique_ptr<api::LogReader> reader)
      : scheduler_(scheduler), reader_(std::move(reader)) {}
  // It waits for the reader.
  ~LogStream() override { wakes.reset(); }

  absl::StatusOr<Step> Next(std::string& out) override {
    if (answer_now) return Step::kEnd;
    if (reader_->Take(out)) return Step::kMore;
    wakes = std::make_unique<fiber::Continuation>(scheduler_);
    wakes->WaitIn(reader_->written());
    return Step::kWaits;
  }

 private:
  fiber::Scheduler& scheduler_;
  const std::unique_ptr<api::LogReader> reader_;
};

Answer Monitor(Call& call) {
  const absl::string_view name = call.request.Query("loglevel").value_or("");
  const auto level = name.empty() ? LogLevel::kInfo : ParseLogLevel(name);
  if (!level) {
    return absl::InvalidArgumentError(
        absl::StrCat("Unknown log level: ", absl::Utf8SafeCEscape(name)));
  }
  const bool json = api::ParseFlag(call.request, "logjson").value_or(true);
  fiber::Scheduler& scheduler = call.node.env.scheduler;
  KONSUL_ASSIGN_OR_RETURN(auto reader, call.node.process.FollowLog(scheduler, *level, json));
  Response response = Response::Text(200, "");
  response.stream = std::make_shared<LogStream>(scheduler, std::move(reader));
  return response;
}

Answer AgentMetrics(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const std::vector<Metric> metrics, Metrics(call.node));
  const auto pace = [&] { call.node.long_reads.Work(0).IgnoreError(); };
  if (call.request.Query("format") == "prometheus") {
    const bool as_consul = call.node.options.prometheus_retention_time > 0s;
    Response response;
    response.headers.Set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
    response.body = PrometheusText(metrics, pace);
    if (!as_consul) return response;
    std::vector<Metric> translated = ConsulMetrics(metrics, call.node);
    for (Metric& each : translated) std::ranges::replace(each.name, '.', '_');
    response.body += PrometheusText(translated);
    return response;
  }
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    WriteConsulMetrics(metrics, call.node.env.clock.WallNow(), json, pace);
  });
}

}  // namespace

api::Endpoints AgentEndpoints() {
  return api::Own({
      {.method = "GET",
       .path = "/v1/agent/self",
       .name = "agentSelf",
       .about = "Read the agent's configuration and status.",
       .needs = api::kAgentRead,
       .handler = &Self},
      {.method = "GET",
       .path = "/v1/agent/members",
       .name = "agentMembers",
       .about = "List the gossip members known to the agent.",
       .needs = api::kNodeRead.Rows(),
       .handler = &ListMembers,
       .parameters = {"wan", "segment", "filter"},
       .records = {{"AgentMember", &record::Describe<AgentMember>}}},
      {.method = "GET",
       .path = "/v1/agent/host",
       .name = "agentHost",
       .about = "Read information about the agent's host.",
       .needs = api::kOperatorRead,
       .handler = &Host},
      {.method = "GET",
       .path = "/v1/agent/version",
       .name = "agentVersion",
       .about = "Read the agent's version.",
       .needs = api::kAnyone,
       .handler = &Version},
      {.method = "PUT",
       .path = "/v1/agent/reload",
       .name = "agentReload",
       .about = "Reload the configuration files, as SIGHUP does.",
       .needs = api::kAgentWrite,
       .handler = &Reload},
      {.method = "GET",
       .path = "/v1/agent/monitor",
       .name = "agentMonitor",
       .about = "Stream the agent's log.",
       .needs = api::kAgentRead,
       .handler = &Monitor,
       .parameters = {"loglevel", "logjson"}},
      {.method = "GET",
       .path = "/v1/agent/metrics",
       .name = "agentMetrics",
       .about = "Read the agent's metrics.",
       .needs = api::kAgentRead,
       .handler = &AgentMetrics,
       .parameters = {"format"}},
  });
}

}  // namespace konsul::cluster
