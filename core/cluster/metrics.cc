#include "core/cluster/metrics.h"

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/agent/agent.h"
#include "core/base/status.h"
#include "core/catalog/node.h"
#include "core/cluster/collector.h"
#include "core/cluster/health.h"
#include "core/cluster/membership.h"
#include "core/gossip/pool.h"
#include "core/kv/entry.h"
#include "core/session/session.h"
#include "core/state/table_store.h"
#include "core/txn/txn.h"

namespace konsul::cluster {
namespace {

using server::ServerStats;

double Value(Index index) { return static_cast<double>(index.value); }

void AddState(const ServerStats& stats, Collector& out) {
  std::vector<Sample> states;
  for (const raft::Role role : {raft::Role::kFollower, raft::Role::kPreCandidate,
                                raft::Role::kCandidate, raft::Role::kLeader}) {
    states.push_back({.labels = {{"state", std::string(raft::RoleName(role))}},
                      .value = stats.role == role ? 1.0 : 0.0});
  }
  out.Gauges("konsul_raft_state", "1 for the state that this server is in, 0 for the others.",
             std::move(states));
  out.Gauge("konsul_raft_term", "The current term.", static_cast<double>(stats.term.value));
  out.Gauge("konsul_feature_level", "The committed feature level.",
            static_cast<double>(stats.level));
  out.Gauge("konsul_state_digest_mismatches",
            "Voters whose state digest differed at the last comparison.",
            static_cast<double>(stats.digest_mismatches));
  out.Counter("konsul_raft_leader_changes_total", "Changes of leader that this server has seen.",
              stats.leader_changes);
  out.Counter("konsul_raft_elections_total", "Elections started.", stats.elections);
  out.Counter("konsul_raft_leaderships_total", "Elections won.", stats.leaderships);
  out.Gauge("konsul_raft_leader_last_contact_seconds",
            "Time since this server heard from the leader; 0 on it.",
            ToSeconds(stats.last_contact));
}

void AddLog(const ServerStats& stats, Collector& out) {
  out.Gauge("konsul_raft_last_index", "The last entry of this server's log.",
            Value(stats.last_index));
  out.Gauge("konsul_raft_commit_index", "The last entry known to be committed.",
            Value(stats.commit));
  out.Gauge("konsul_raft_applied_index", "The last entry applied to this server's state.",
            Value(stats.applied));
  out.Gauge("konsul_raft_durable_index", "The last entry that is durable on this server.",
            Value(stats.durable));
  out.Gauge("konsul_raft_log_base_index", "The last compacted entry.", Value(stats.log_base));
  out.Counter("konsul_raft_log_entries_total", "Entries written to this server's log.",
              stats.log_entries);
  out.Gauge("konsul_raft_uncommitted_bytes", "Proposed, uncommitted data.",
            static_cast<double>(stats.uncommitted_bytes));
  out.Counter("konsul_raft_rejected_proposals_total",
              "Writes rejected for overload or low disk space.", stats.rejected_proposals);
  out.Counter("konsul_raft_refused_messages_total", "Implausible Raft messages that were dropped.",
              stats.refused_messages);
  out.Timing("konsul_raft_follower_silence", "Time since a follower responded, at each heartbeat",
             stats.follower_silence);
  out.Timing("konsul_raft_commit_time", "Time from proposal to commit, on the leader",
             stats.commit_time);
  out.Timing("konsul_raft_apply_time", "Time to apply one batch of entries", stats.apply_time);
  out.Timing("konsul_raft_sync_time", "Time to make one batch of the log durable", stats.sync_time);
  out.Durations("konsul_raft_commit_duration_seconds",
                "Time from proposal to commit, on the leader.", stats.commit_time.histogram);
  out.Durations("konsul_raft_apply_duration_seconds", "Time to apply a batch.",
                stats.apply_time.histogram);
  out.Durations("konsul_raft_sync_duration_seconds", "Time to sync a batch.",
                stats.sync_time.histogram);
}

// By state::CommandKind.
absl::string_view KindOf(uint8_t command) {
  switch (command) {
    case kv::Put::kCommand:
    case kv::Delete::kCommand:
    case kv::Op::kCommand:
      return "kv";
    case txn::Txn::kCommand:
      return "txn";
    case session::Create::kCommand:
    case session::Destroy::kCommand:
      return "session";
    case session::Renew::kCommand:
      return "session-renewal";
    case catalog::Register::kCommand:
      return "registration";
    case catalog::Deregister::kCommand:
      return "deregistration";
    default:
      return "other";
  }
}

void AddWrites(const ServerStats& stats, Collector& out) {
  // Those that matter to most are there from the start, so that their first write is an increase.
  std::map<absl::string_view, server::Timing> kinds;
  for (const uint8_t command :
       {kv::Put::kCommand, txn::Txn::kCommand, session::Create::kCommand, session::Renew::kCommand,
        catalog::Register::kCommand, catalog::Deregister::kCommand}) {
    kinds[KindOf(command)];
  }
  for (const auto& [command, timing] : stats.write_times) kinds[KindOf(command)].Add(timing);
  std::vector<Sample> samples;
  for (const auto& [kind, timing] : kinds) {
    samples.push_back(SampleOf(timing, out.now()));
    samples.back().labels = {{"kind", std::string(kind)}};
  }
  out.Summaries("konsul_write_time_seconds",
                "Time to make one write durable and apply it, by kind; on the leader.",
                std::move(samples));
}

void AddRows(state::TableStore& tables, Collector& out) {
  constexpr std::pair<const char*, state::Table> kKinds[] = {
      {"keys", state::Table::kKv},
      {"sessions", state::Table::kSessions},
      {"nodes", state::Table::kNodes},
      {"services", state::Table::kServiceChanges},  // one row for each name
      {"service-instances", state::Table::kServices},
      {"checks", state::Table::kChecks}};
  std::vector<Sample> samples;
  for (const auto& [kind, table] : kKinds) {
    samples.push_back(
        {.labels = {{"kind", kind}}, .value = static_cast<double>(tables.CountRows(table))});
  }
  out.Gauges("konsul_state_entries", "Stored objects, by kind.", std::move(samples));
}

void AddSnapshots(const ServerStats& stats, Collector& out) {
  out.Gauge("konsul_raft_snapshot_index", "The last entry that the latest snapshot covers.",
            Value(stats.snapshot_index));
  out.Gauge("konsul_raft_snapshot_size_bytes", "The size of the latest snapshot.",
            static_cast<double>(stats.snapshot_bytes));
  out.Timing("konsul_raft_snapshot_time", "Time to write one snapshot", stats.snapshot_time);
  out.Counter("konsul_raft_snapshot_sent_total", "Raft snapshots sent.", stats.snapshots_sent);
  out.Counter("konsul_raft_snapshot_installed_total", "Raft snapshots installed.",
              stats.snapshots_installed);
  out.Counter("konsul_raft_followers_gone_back_total", "Followers that lost acknowledged entries.",
              stats.followers_gone_back);
}

void AddMembers(const server::Membership& members, Collector& out) {
  uint64_t voters = 0;
  std::vector<Sample> lags;
  std::vector<Sample> contacts;
  for (const server::Peer& peer : members.peers) {
    if (peer.voter) ++voters;
    if (!peer.progress.has_value()) continue;
    const Index match = peer.progress->match;
    const uint64_t lag = match < members.last_index ? members.last_index - match : 0;
    const decltype(Sample::labels) labels = {{"peer", ToHex(peer.member.id.value)},
                                             {"node", peer.member.name}};
    lags.push_back({.labels = labels, .value = static_cast<double>(lag)});
    contacts.push_back({.labels = labels, .value = ToSeconds(peer.progress->last_contact)});
  }
  out.Gauges("konsul_raft_members", "Servers in the configuration, by whether they vote.",
             {{.labels = {{"voter", "true"}}, .value = static_cast<double>(voters)},
              {.labels = {{"voter", "false"}},
               .value = static_cast<double>(members.peers.size() - voters)}});
  out.Gauges("konsul_raft_replication_lag_entries",
             "Entries of the leader's log that a follower does not have durably; on the leader.",
             std::move(lags));
  out.Gauges("konsul_raft_peer_last_contact_seconds",
             "Time since a follower responded; on the leader.", std::move(contacts));
}

void AddHealth(const ClusterHealth& health, Collector& out) {
  out.Gauge("konsul_cluster_healthy", "1 when all servers are healthy; on the leader.",
            health.healthy ? 1 : 0);
  out.Gauge("konsul_cluster_failure_tolerance",
            "How many servers may fail without an outage; on the leader.",
            static_cast<double>(health.failure_tolerance));
}

void AddProcess(const api::ProcessUse& use, Collector& out) {
  out.Counter("process_cpu_seconds_total", "CPU time.", ToSeconds(use.cpu));
  out.Gauge("process_resident_memory_bytes", "Resident memory.",
            static_cast<double>(use.resident_bytes));
  out.Gauge("process_virtual_memory_bytes", "Virtual memory.",
            static_cast<double>(use.virtual_bytes));
  out.Gauge("process_open_fds", "Open file descriptors.", static_cast<double>(use.descriptors));
  out.Gauge("process_max_fds", "File descriptor limit.", static_cast<double>(use.descriptors_max));
  out.Gauge("process_start_time_seconds", "Unix time of the start.",
            static_cast<double>(use.began.ns) / 1e9);
}

void AddGossip(const gossip::Gossip& gossip, Collector& out) {
  std::map<std::pair<std::string, std::string>, double> members;
  for (const auto& [status, count] : {std::pair("alive", gossip.members_up()),
                                      {"failed", gossip.members_failed()},
                                      {"left", gossip.members_left()}}) {
    members[{status, gossip::kServerRole}] = 0;
    members[{status, gossip::kClientRole}] = static_cast<double>(count);
  }
  gossip.ForEachServer([&](const gossip::Member& member) {
    const std::string status(gossip::IsUp(member.state) ? "alive"
                                                        : gossip::StateName(member.state));
    ++members[{status, gossip::kServerRole}];
    --members[{status, gossip::kClientRole}];
  });
  std::vector<Sample> samples;
  for (const auto& [key, count] : members) {
    samples.push_back({.labels = {{"status", key.first}, {"role", key.second}}, .value = count});
  }
  out.Gauges("konsul_gossip_members", "Known gossip members.", std::move(samples));
  out.Gauge("konsul_gossip_health_score", "Local health, from 0 (healthy) to 8.", gossip.health());
  out.Counter("konsul_gossip_failed_probes_total", "Probes that timed out.",
              gossip.counters().failed_probes);
  out.Counter("konsul_gossip_refutations_total", "Refuted suspicions of this node.",
              gossip.counters().refutations);
}

void AddGossipTraffic(const gossip::Pool& pool, Collector& out) {
  const gossip::Traffic& traffic = pool.traffic;
  const gossip::Counters& counters = pool.gossip().counters();
  const auto of = [](absl::string_view kind, uint64_t count) {
    return Sample{.labels = {{"kind", std::string(kind)}}, .value = static_cast<double>(count)};
  };
  out.Counters("konsul_gossip_bytes_total", "Gossip traffic.",
               {of("udp-sent", traffic.udp_sent), of("udp-received", traffic.udp_received),
                of("tcp-sent", traffic.tcp_sent)});
  out.Counters("konsul_gossip_connections_total", "TCP connections for gossip.",
               {of("accepted", traffic.accepted), of("dialed", traffic.dialed)});
  std::vector<Sample> events = {of("flapped", counters.flaps)};
  using enum gossip::Event::Kind;
  for (const auto kind : {kJoined, kUpdated, kSuspected, kRefuted, kFailed, kLeft})
    events.push_back(of(gossip::EventName(kind), traffic.events[static_cast<size_t>(kind)]));
  out.Counters("konsul_gossip_events_total", "Changes of members.", std::move(events));
  out.Counter("konsul_gossip_degraded_probes_total",
              "Probes sent while the health score was above 0.", counters.degraded_probes);
  out.Durations("konsul_gossip_probe_duration_seconds", "Time of a successful probe.",
                counters.probe_time);
  out.Durations("konsul_gossip_exchange_duration_seconds", "Time of a full state exchange.",
                traffic.exchange_time);
}

void AddHttp(const api::HttpLoad& http, bool server, Collector& out) {
  if (server) {
    out.Gauge("konsul_connected_agents", "Connected client agents.",
              static_cast<double>(http.agents));
  }
  out.Gauge("konsul_http_connections", "Open connections, including parked ones.",
            static_cast<double>(http.connections));
  out.Gauge("konsul_http_parked_connections", "Connections waiting in or between blocking queries.",
            static_cast<double>(http.parked));
  out.Gauge("konsul_http_request_bytes", "Memory for buffered requests.",
            static_cast<double>(http.request_bytes));
  out.Counter("konsul_http_accepted_connections_total", "Connections that were accepted.",
              http.accepted);
  out.Counter("konsul_http_refused_connections_total",
              "Connections that were refused or ended because of a limit.", http.refused);
  out.Counter("konsul_http_requests_total", "Well-formed requests.", http.requests);
  out.Counter("konsul_http_malformed_requests_total", "Malformed requests.", http.malformed);
  out.Counter("konsul_http_timed_out_requests_total", "Requests that did not arrive in time.",
              http.timed_out);
}

void AddDns(const api::DnsLoad& dns, Collector& out) {
  out.Counter("konsul_dns_questions_total", "DNS queries received.", dns.questions);
  out.Counter("konsul_dns_dropped_questions_total", "DNS queries dropped.", dns.dropped);
  out.Counter("konsul_dns_shortened_answers_total", "DNS responses truncated by the rate limit.",
              dns.shortened);
  out.Gauge("konsul_dns_names", "Cached DNS names.", static_cast<double>(dns.names));
}

void AddAnswers(const api::Node& node, Collector& out) {
  out.Gauge("konsul_http_reply_bytes", "Memory for buffered responses.",
            static_cast<double>(node.replies.used()));
  out.Counter("konsul_http_refused_replies_total", "Responses rejected at -http-reply-memory.",
              node.replies.refused());
  out.Gauge("konsul_long_reads", "Active long reads.", static_cast<double>(node.long_reads.open()));
  std::vector<Sample> samples;
  for (const auto& [endpoint, answers] : node.answers) {
    samples.push_back(SampleOf(answers.times, out.now()));
    samples.back().labels = {{"endpoint", std::string(endpoint)}};
  }
  out.Summaries("konsul_api_answer_time_seconds", "Latency by endpoint, excluding blocking time.",
                std::move(samples));
}

}  // namespace

Sample SampleOf(const Histogram& histogram) {
  Sample sample{.buckets = {histogram.buckets.begin(), histogram.buckets.end()}};
  for (const Histogram::Bucket& bucket : sample.buckets) {
    sample.count += bucket.count;
    sample.value += bucket.seconds;
  }
  return sample;
}

Sample SampleOf(const server::Timing& timing, Instant now) {
  Sample sample{.value = ToSeconds(timing.sum),
                .count = timing.count,
                .buckets = SampleOf(timing.histogram).buckets};
  for (const double share : {0.5, 0.9, 0.99}) {
    const std::optional<Duration> time = timing.recent.Quantile(share, now);
    if (time) sample.quantiles.emplace_back(share, ToSeconds(*time));
  }
  return sample;
}

absl::StatusOr<std::vector<Metric>> Metrics(api::Node& node) {
  KONSUL_ASSIGN_OR_RETURN(const server::Membership members, Members(node, true));
  const ServerStats stats = node.cluster.Stats();
  const std::optional<api::ProcessUse> use = node.process.Use();
  Collector out(node.env.clock.Now());
  if (node.options.server) {
    AddState(stats, out);
    AddMembers(members, out);
    if (stats.role == raft::Role::kLeader) {
      KONSUL_ASSIGN_OR_RETURN(const server::AutopilotConfig limits,
                              server::FindAutopilot(*node.store.Read(), node.options.autopilot));
      AddHealth(HealthOf(members, limits), out);
    }
    AddWrites(stats, out);
    AddLog(stats, out);
    AddSnapshots(stats, out);
    AddRows(node.store, out);
    out.Counter("konsul_reads_total", "State reads served.", node.reads);
  }
  out.Gauge("konsul_blocking_queries", "Waiting blocking queries.",
            static_cast<double>(node.blocking.waiting()));
  if (const absl::StatusOr<uint64_t> free = node.env.disk.FreeBytes();
      free.ok() && *free != UINT64_MAX) {
    out.Gauge("konsul_disk_free_bytes", "Free space for the data directory.",
              static_cast<double>(*free));
  }
  out.Gauges("konsul_build_info", "1, with the version that runs.",
             {{.labels = {{"version", node.options.version}}, .value = 1}});
  if (use) AddProcess(*use, out);
  out.Gauge("konsul_fibers", "Live fibers.", static_cast<double>(node.env.scheduler.fiber_count()));
  if (node.pool != nullptr) AddGossip(node.pool->gossip(), out);
  if (node.pool != nullptr) AddGossipTraffic(*node.pool, out);
  AddHttp(node.http_load(), node.options.server, out);
  AddDns(node.dns_load(), out);
  if (node.agent != nullptr && !node.agent->namespaces().empty()) {
    out.Gauge("konsul_agent_refused_namespaces", "Namespaces that refuse local services.",
              static_cast<double>(node.agent->CountRefusing()));
  }
  KONSUL_RETURN_IF_ERROR(out.AppendReadings(node.root));
  AddAnswers(node, out);
  return out.Take();
}

}  // namespace konsul::cluster
