#include "core/cluster/consul_metrics.h"

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/string_view.h"

namespace konsul::cluster {
namespace {

// How a metric of Consul comes from one of ours.
struct Translation {
  enum class Take {
    kSum,    // of all samples
    kCount,  // of what summaries tell of
    kTimes,  // of one sample, in milliseconds
  };

  absl::string_view consul;
  absl::string_view ours;
  absl::string_view label =
      {};  // the samples that count have one of these label values; empty: all
  MetricType type = MetricType::kGauge;
  Take take = Take::kSum;
};

constexpr auto kCounter = MetricType::kCounter;
constexpr auto kSummary = MetricType::kSummary;
constexpr auto kTimes = Translation::Take::kTimes;

constexpr Translation kTranslations[] = {
    {"autopilot.failure_tolerance", "konsul_cluster_failure_tolerance"},
    {"autopilot.healthy", "konsul_cluster_healthy"},
    {"catalog.deregister", "konsul_write_time_seconds", "deregistration", kSummary, kTimes},
    {"catalog.register", "konsul_write_time_seconds", "registration", kSummary, kTimes},
    {"kvs.apply", "konsul_write_time_seconds", "kv", kSummary, kTimes},
    {"memberlist.degraded.probe", "konsul_gossip_degraded_probes_total", "", kCounter},
    {"memberlist.health.score", "konsul_gossip_health_score"},
    {"memberlist.msg.alive", "konsul_gossip_events_total", "joined updated refuted", kCounter},
    {"memberlist.msg.dead", "konsul_gossip_events_total", "failed left", kCounter},
    {"memberlist.msg.suspect", "konsul_gossip_events_total", "suspected", kCounter},
    {"memberlist.probeNode", "konsul_gossip_probe_duration_seconds", "", kSummary, kTimes},
    {"memberlist.pushPullNode", "konsul_gossip_exchange_duration_seconds", "", kSummary, kTimes},
    {"memberlist.tcp.accept", "konsul_gossip_connections_total", "accepted", kCounter},
    {"memberlist.tcp.connect", "konsul_gossip_connections_total", "dialed", kCounter},
    {"memberlist.tcp.sent", "konsul_gossip_bytes_total", "tcp-sent", kCounter},
    {"memberlist.udp.received", "konsul_gossip_bytes_total", "udp-received", kCounter},
    {"memberlist.udp.sent", "konsul_gossip_bytes_total", "udp-sent", kCounter},
    {"members.clients", "konsul_gossip_members", "client"},
    {"members.servers", "konsul_gossip_members", "server"},
    {"raft.applied_index", "konsul_raft_applied_index"},
    {"raft.apply", "konsul_write_time_seconds", "", kCounter, Translation::Take::kCount},
    {"raft.boltdb.storeLogs", "konsul_raft_sync_time_seconds", "", kSummary, kTimes},
    {"raft.commitTime", "konsul_raft_commit_time_seconds", "", kSummary, kTimes},
    {"raft.fsm.apply", "konsul_raft_apply_time_seconds", "", kSummary, kTimes},
    {"raft.last_index", "konsul_raft_last_index"},
    {"raft.leader.dispatchLog", "konsul_raft_sync_time_seconds", "", kSummary, kTimes},
    {"raft.leader.lastContact", "konsul_raft_follower_silence_seconds", "", kSummary, kTimes},
    {"raft.peers", "konsul_raft_members"},
    {"raft.snapshot.persist", "konsul_raft_snapshot_time_seconds", "", kSummary, kTimes},
    {"raft.state.candidate", "konsul_raft_elections_total", "", kCounter},
    {"raft.state.leader", "konsul_raft_leaderships_total", "", kCounter},
    {"rpc.queries_blocking", "konsul_blocking_queries"},
    {"rpc.query", "konsul_reads_total", "", kCounter},
    {"runtime.num_goroutines", "konsul_fibers"},
    {"runtime.sys_bytes", "process_resident_memory_bytes"},
    {"serf.member.failed", "konsul_gossip_events_total", "failed", kCounter},
    {"serf.member.flap", "konsul_gossip_events_total", "flapped", kCounter},
    {"serf.member.join", "konsul_gossip_events_total", "joined", kCounter},
    {"serf.member.left", "konsul_gossip_events_total", "left", kCounter},
    {"serf.member.update", "konsul_gossip_events_total", "updated", kCounter},
    {"server.isLeader", "konsul_raft_state", "leader"},
    {"session.apply", "konsul_write_time_seconds", "session", kSummary, kTimes},
    {"session.renew", "konsul_write_time_seconds", "session-renewal", kSummary, kTimes},
    {"state.kv_entries", "konsul_state_entries", "keys"},
    {"state.nodes", "konsul_state_entries", "nodes"},
    {"state.service_instances", "konsul_state_entries", "service-instances"},
    {"state.services", "konsul_state_entries", "services"},
    {"txn.apply", "konsul_write_time_seconds", "txn", kSummary, kTimes},
};

Sample InMillis(Sample sample) {
  sample.value *= 1000;
  for (auto& [share, value] : sample.quantiles) value *= 1000;
  return sample;
}

Metric Translate(const Translation& translation, const Metric& ours) {
  Metric metric{.name = absl::StrCat("consul.", translation.consul),
                .help = absl::StrCat(ours.help, " Ours: ", ours.name, "."),
                .type = translation.type};
  Sample sum;
  for (const Sample& sample : ours.samples) {
    if (!translation.label.empty() &&
        std::none_of(sample.labels.begin(), sample.labels.end(), [&](const auto& label) {
          return absl::StrContains(absl::StrCat(" ", translation.label, " "),
                                   absl::StrCat(" ", label.second, " "));
        })) {
      continue;
    }
    if (translation.take == kTimes) {
      metric.samples = {InMillis(sample)};
      metric.samples.front().labels.clear();
      return metric;
    }
    sum.value += translation.take == Translation::Take::kCount ? static_cast<double>(sample.count)
                                                               : sample.value;
  }
  metric.samples = {std::move(sum)};
  return metric;
}

// Consul's label for "/v1/kv/{key}" is "v1_kv_".
std::string PathLabel(absl::string_view path) {
  const size_t place = std::min(path.find('{'), path.size());
  const size_t end = std::min(path.find('}'), path.size() - 1) + 1;
  return absl::StrReplaceAll(absl::StrCat(path.substr(1, place - 1), path.substr(end)),
                             {{"/", "_"}});
}

Metric AnswerTimes(const api::Node& node) {
  Metric metric{.name = "consul.api.http",
                .help = "Time to answer a request, without the time that a read waited.",
                .type = kSummary};
  for (const auto& [endpoint, answers] : node.answers) {
    Sample sample = InMillis(SampleOf(answers.times, node.env.clock.Now()));
    sample.labels = {{"method", std::string(answers.method)}, {"path", PathLabel(answers.path)}};
    metric.samples.push_back(std::move(sample));
  }
  return metric;
}

}  // namespace

std::vector<Metric> ConsulMetrics(const std::vector<Metric>& metrics, const api::Node& node) {
  std::vector<Metric> all;
  for (const Translation& translation : kTranslations) {
    const auto ours = std::find_if(metrics.begin(), metrics.end(), [&](const Metric& metric) {
      return metric.name == translation.ours;
    });
    if (ours != metrics.end()) all.push_back(Translate(translation, *ours));
  }
  all.push_back(AnswerTimes(node));
  all.push_back({.name = "consul.version",
                 .help = "1, with the version that runs.",
                 .samples = {{.labels = {{"version", node.options.version}, {"pre_release", ""}},
                              .value = 1}}});
  return all;
}

}  // namespace konsul::cluster
