// What a run has to say at its end.
#include <cstddef>
#include <iterator>
#include <map>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "sim/cluster/run.h"
#include "sim/report/recording.h"
#include "sim/workloads/composition.h"

namespace konsul::cluster {
namespace {

constexpr size_t kLogTail = 40;

}  // namespace

void AddFacts(const Report& report, report::Heading& heading) {
  const auto time = [](const std::vector<Duration>& samples, int percent) {
    return absl::StrFormat("%.1f ms", 1e3 * ToSeconds(checkers::Percentile(samples, percent)));
  };
  const checkers::Measurements& measured = report.measurements;
  if (!measured.leader_gaps.empty()) heading.failover = time(measured.leader_gaps, 100);
  std::vector<std::string> parts;
  if (!measured.read_latencies.empty())
    parts.push_back("read " + time(measured.read_latencies, 99));
  if (!measured.write_latencies.empty())
    parts.push_back("write " + time(measured.write_latencies, 99));
  heading.latency = absl::StrJoin(parts, ", ");
  heading.unchecked = absl::StrJoin(report.unchecked, "\n", absl::PairFormatter(": "));
}

Report Run::MakeReport() {
  Report report;
  report.seed = options_.seed;
  report.findings = findings_.list();
  if (!report.findings.empty()) {
    const std::string& oracle = report.findings[0].oracle;
    const bool unavailable = oracle == "liveness" || oracle == "steady-state" || oracle == "slo" ||
                             oracle == checkers::kAborted || oracle == checkers::kInconclusive;
    report.verdict = unavailable               ? Verdict::kLiveness
                     : oracle == "server-exit" ? Verdict::kCrash
                     : oracle == "invariant"   ? Verdict::kCrash
                                               : Verdict::kSafety;
  }
  report.hash = world_.trace().hash();
  report.checkpoints = world_.trace().checkpoints();
  report.events = world_.trace().events();
  report.simulated = context_.Now();
  report.probes = probes_;
  for (const auto& workload : workloads_) workload->Summarize(report);
  for (const checkers::Operation& op : context_.replicated.operations()) {
    ++(op.outcome == checkers::Outcome::kOk      ? report.operations.ok
       : op.outcome == checkers::Outcome::kNever ? report.operations.not_sent
                                                 : report.operations.unknown);
  }
  for (const auto& [kind, count] : injector_.counts()) report.probes["fault-" + kind] = count;
  for (size_t i = 0; i < kBuggifySites; ++i) {
    const auto site = static_cast<BuggifySite>(i);
    report.buggify[BuggifyName(site)] = world_.buggify().fired(site);
  }
  for (const Oracles& oracles : oracles_) {
    report.committed += oracles.servers.logs.highest_commit().value;
    report.probes["leaders"] += oracles.servers.elections.terms_with_leader();
    report.probes["configurations"] += oracles.servers.configurations.changes();
    report.probes["compactions"] += oracles.compactions;
    report.probes["snapshots-installed"] += oracles.restores;
    report.probes["entries-rolled-back"] += oracles.entries_rolled_back;
    report.probes["digests-compared"] += oracles.servers.digests.comparisons();
  }
  report.probes["availability-judged"] = availability_.judged();
  for (size_t i = 0; i < probe::kCount; ++i) {
    report.rare_paths[std::string(probe::Names()[i].name)] = rare_paths_[i];
  }
  report.matrix = matrix_.cells();
  report.schedule = director_.record();
  report.effects = evidence_.effects();
  report.measurements = measurements_;
  if (options_.keep_history) {
    report.history = context_.history;
    report.clients = context_.clients();
    report.checked = workloads::CheckedInvariants(context_);
  }
  report.unchecked = workloads::Unchecked(context_);
  report.features = workloads::FeaturesOf(experiment_);
  for (const auto& server : cluster_.servers()) {
    for (const auto& [name, count] : server->meter().Responses()) report.endpoints[name] += count;
  }
  report.drawn = tunables_;
  report.tunables = tunables_.ToString();
  if (failed()) {
    for (const auto& server : cluster_.servers()) {
      report.states.push_back(absl::StrCat(server->name(), " ", server->observer().Describe()));
    }
    // By time; of one moment, hosts in their order.
    std::map<std::pair<sim::Time, size_t>, const sim::LogLine*> lines;
    for (const sim::HostId id : world_.host_ids()) {
      for (const sim::LogLine& line : world_.host(id).log().lines()) {
        lines.emplace(std::make_pair(line.time, lines.size()), &line);
      }
    }
    auto it = lines.begin();
    if (lines.size() > kLogTail) std::advance(it, lines.size() - kLogTail);
    for (; it != lines.end(); ++it) report.log_tail.push_back(it->second->ToString());
  }
  return report;
}

}  // namespace konsul::cluster
