// The end of a run: what servers need that have nothing to do (sim/checkers/resources.h), and what
// their disks make of empty tables (sim/checkers/state_digest.h).
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "sim/checkers/resources.h"
#include "sim/cluster/run.h"
#include "sim/workloads/federation_client.h"

namespace konsul::cluster {
namespace {

// Connections that nobody uses end in it, and snapshots that are due are written.
constexpr Duration kIdleLimit = 180s;
constexpr Duration kPollInterval = 1s;
constexpr uint64_t kResourceCheckOneIn = 8;  // runs
constexpr Duration kRebuildLimit = 60s;
// While a snapshot is written, the log goes on.
constexpr uint64_t kEntriesMeanwhile = 4096;
// Hardly filled ones, that the log has in addition when it goes on in its next segment early.
constexpr uint64_t kEarlySegments = 8;
// Bytes that a log entry and a row take beside the value.
constexpr uint64_t kOverhead = 1024;
// From one datacenter to another: ACLs, a mirrored and a shared prefix.
constexpr size_t kStreamsPerPair = 3;

// Each server has a link to each other datacenter, and leaders wait there for changes.
void AllowFederation(const chaos::Experiment& experiment, size_t servers,
                     checkers::ResourceLimits& limits) {
  const size_t others = experiment.datacenters.size() - 1;
  for (const char* one : {"gossip-accept", "gossip-packets", "gossip-peers", "replication",
                          "replication-leader", "wan", "wan-gossip", "wan-join"}) {
    ++limits.fibers[one];
  }
  for (const char* each : {"health", "server link", "server silence", "wan-contact", "wan-link"}) {
    limits.fibers[each] = others;
  }
  for (const char* each : {"http2 request", "replication-pull", "replication-watch"}) {
    limits.fibers[each] = kStreamsPerPair * others;
  }
  limits.fibers["rpc-in"] += experiment.ServerMachines() - servers;
  limits.connections += servers * others;
}

// WAN gossip has a TLS connection from each server to each other one.
void AllowSecure(const chaos::Experiment& experiment, size_t servers,
                 checkers::ResourceLimits& limits) {
  for (const char* one : {"credentials", "credentials-federation", "credentials-rotation"}) {
    limits.fibers[one] = 1;
  }
  const size_t others = experiment.ServerMachines() - 1;
  for (const char* each : {"gateway-packets", "rpc-in"}) limits.fibers[each] += others;
  limits.connections += servers * others;
}

void AllowLeaderTasks(checkers::ResourceLimits& limits) {
  for (const char* one :
       {"supervisor", "alerts", "anomalies", "anomaly-reports", "certificate-report",
        "cut-over-limit", "edge", "edge-sweep", "milestones", "namespace-expiry", "peer-addresses",
        "receipts", "remediation", "session-sweep", "stale-results"}) {
    limits.fibers[one] = 1;
  }
}

checkers::ResourceLimits LimitsOf(const chaos::Experiment& experiment, const Tunables& tunables,
                                  const chaos::Datacenter& dc, size_t servers) {
  const size_t peers = servers - 1;
  checkers::ResourceLimits limits;
  for (const char* one :
       {"agent",         "applier",         "autopilot",      "checker",       "consistent-reads",
        "default-reads", "dns-tcp",         "dns-udp",        "expirer",       "failure",
        "gossip",        "gossip-accept",   "gossip-packets", "gossip-peers",  "gossip-servers",
        "http-server",   "kv-history",      "log-writer",     "main",          "membership",
        "raft",          "namespaces",      "event-expirer",  "registrar",     "rpc-server",
        "rpc-by-gossip", "search",          "snapshot-taker", "tables-flush",  "wal-compaction",
        "wal-segments",  "digest-check",    "diverged",       "quorum",        "level-update",
        "mark-level",    "acl-maintenance", "acl-resolver",   "acl-user-sync", "agent-ca",
        "metering",      "mesh-ca"}) {
    limits.fibers[one] = 1;
  }
  for (const char* each :
       {"rpc-out", "rpc-in", "rpc-in-writer", "rpc-out-ping", "rpc-out-writer"}) {
    limits.fibers[each] = peers;
  }
  for (const char* one : {"peers-file", "stop", "unlisted-servers", "witness"})
    limits.fibers[one] = 1;
  AllowLeaderTasks(limits);
  limits.fibers["http-server"] += experiment.Get("https");
  for (const char* one : {"ca-leaves", "ca-request", "ca-roots"}) limits.fibers[one] = 1;
  for (const char* one : {"grpc-server", "grpc-pings", "xds-reports"}) limits.fibers[one] = 1;
  // One of each for every namespace with services on the node.
  for (const char* each : {"namespace-agent", "namespace-checker"}) limits.fibers[each] = 8;
  // Agents stay connected.
  limits.fibers["rpc-in"] += dc.agents;
  limits.connections = servers * peers + dc.agents;
  // Agents go on looking after programs that are gone.
  limits.connections += experiment.Get("programs");
  // The watches of proxies and external checks last minutes, on the agent's previous connection.
  if (experiment.Get("meshProxies") > 0 || experiment.Get("routingModel") > 0 ||
      experiment.Get("externalChecks") > 0) {
    limits.connections += dc.agents;
    limits.fibers["rpc-in"] += dc.agents;
  }
  if (experiment.Get("externalChecks") > 0) {
    constexpr size_t kDatabases = 4;  // external_workload.cc
    for (const char* one :
         {"external-checks", "external-fitness", "external-list", "external-runners"})
      limits.fibers[one] = 1;
    limits.fibers["external-check"] = kDatabases;
    limits.connections += kDatabases;
  }
  if (experiment.Get("otlp") > 0) {
    limits.fibers["otlp"] = 2;
    limits.fibers["service-metrics"] = 1;
    limits.connections += 2 * (servers + dc.agents);
  }
  const bool secure = experiment.Get("rotations") != 0;
  if (secure || workloads::FederationItem(experiment) != nullptr)
    AllowFederation(experiment, servers, limits);
  if (secure || experiment.Get("wanGateways") > 0) AllowSecure(experiment, servers, limits);
  limits.log_entries =
      tunables.snapshots.entries_max + tunables.snapshots.trailing_entries + kEntriesMeanwhile;
  uint64_t value_max = 0;
  uint64_t keys = 0;
  for (const chaos::Workload& workload : experiment.workloads) {
    value_max = std::max<uint64_t>(value_max, workload.value_size.high);
    keys += workload.keys;
  }
  const bool early = tunables.buggify[static_cast<size_t>(BuggifySite::kEarlySegment)] > 0;
  limits.disk_bytes = (early ? 4 + kEarlySegments : 4) * tunables.wal_segment_bytes +
                      (limits.log_entries + 2 * keys) * (value_max + kOverhead);
  return limits;
}

std::vector<checkers::ServerResources> ResourcesOf(const Cluster& cluster, size_t datacenter) {
  std::vector<checkers::ServerResources> servers;
  for (const auto& server : cluster.servers(datacenter)) {
    if (!server->serving()) continue;
    checkers::ServerResources one{server->name(), server->host().FiberNames(),
                                  server->observer().log_entries(), server->host().disk().used(),
                                  server->meter().held_for_clients()};
    servers.push_back(std::move(one));
  }
  return servers;
}

}  // namespace

void Run::CheckResources() {
  // Where nobody can promise that it works again, clients may still be waiting for it.
  if (!world_.Fork("resources").Chance(1, kResourceCheckOneIn) || !cluster_.AllClientsEnded())
    return;
  context_.Phase("servers are idle");
  context_.Checks("resources");
  std::vector<checkers::ResourceLimits> limits;  // by datacenter
  size_t connections = 0;
  for (size_t d = 0; d < cluster_.datacenters(); ++d) {
    size_t deployed = 0;
    for (const auto& server : cluster_.servers(d)) deployed += server->deployed() ? 1 : 0;
    if (deployed == 0) return;
    limits.push_back(LimitsOf(experiment_, tunables_, experiment_.datacenters[d], deployed));
    connections += limits.back().connections;
  }
  // They are counted for the whole world.
  for (checkers::ResourceLimits& each : limits) each.connections = connections;
  const auto too_much = [&] {
    std::string what;
    for (size_t d = 0; d < limits.size() && what.empty(); ++d) {
      what = checkers::WhatIsTooMuch(ResourcesOf(cluster_, d), world_.network().open_connections(),
                                     limits[d]);
    }
    return what;
  };
  const sim::Time end = world_.now() + kIdleLimit;
  while (!failed() && world_.now() < end && !too_much().empty()) world_.RunFor(kPollInterval);
  if (failed()) return;
  const std::string what = too_much();
  if (!what.empty()) {
    Fail("resources", absl::StrCat("after ", ToSeconds(kIdleLimit), " s without clients ", what,
                                   "; open connections: ",
                                   absl::StrJoin(world_.network().OpenConnections(), ", ")));
  }
  ++probes_["resources-checked"];
}

void Run::RebuildStates() {
  if (!experiment_.Checks("state-digest")) return;
  context_.Phase("states are rebuilt");
  context_.Checks("state-digest");
  std::vector<const ServerHost*> rebuilt;
  for (const auto& server : cluster_.servers()) {
    if (!server->serving() || server->damaged()) continue;
    server->Rebuild(oracles_[workloads::DatacenterOf(server->host())].servers.digests);
    rebuilt.push_back(server.get());
  }
  const auto over = [](const ServerHost* server) { return !server->host().running(); };
  const bool ended = world_.RunUntilTrue(
      [&] { return failed() || std::all_of(rebuilt.begin(), rebuilt.end(), over); }, kRebuildLimit);
  for (const ServerHost* server : rebuilt) {
    if (failed() || (ended && server->rebuild_failure().ok())) continue;
    Fail("state-digest", absl::StrCat(server->name(), "'s state cannot be rebuilt: ",
                                      ended ? server->rebuild_failure().ToString() : "no end"));
  }
  probes_["states-rebuilt"] = rebuilt.size();
}

}  // namespace konsul::cluster
