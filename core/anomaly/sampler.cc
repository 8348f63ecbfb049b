// Collects the samples of a namespace. Each server stores what it has counted, and the leader adds
// these reports up (docs/internals/decisions/0051-anomalies-and-remediation.md).
#include <algorithm>
#include <cmath>
#include <optional>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "core/anomaly/feature.h"
#include "core/anomaly/monitor.h"
#include "core/anomaly/prometheus.h"
#include "core/anomaly/timing.h"
#include "core/api/execute.h"
#include "core/api/runtimes.h"
#include "core/api/tally.h"
#include "core/base/contain.h"
#include "core/browse/summaries.h"
#include "core/catalog/service.h"
#include "core/state/keys.h"
#include "core/state/rows.h"
#include "core/timeline/timeline.h"

namespace konsul::anomaly {
namespace {

constexpr size_t kReportedMax = kSeriesMax / kOwnMetrics.size();
constexpr Duration kLatencyKept = 3min;

// The shortest interval of the watches of Konsul's own series; 0 without one.
uint64_t OwnInterval(const std::vector<Watch>& watches) {
  uint64_t least = 0;
  for (const Watch& each : watches) {
    if (each.query.empty() && (least == 0 || each.Seconds() < least)) least = each.Seconds();
  }
  return least;
}

absl::Status SendReport(api::Node& node, const std::vector<Watch>& watches, Duration elapsed) {
  auto& tally = node.Get<api::Tally>();
  std::map<std::string, Report::Service> services;
  for (const auto& [name, count] : std::exchange(tally.lookups, {})) {
    KONSUL_RETURN_IF_ERROR(node.long_reads.Work(0));
    services[name].lookups = count;
  }
  // Requests only add entries meanwhile.
  for (auto each = tally.latencies.begin(); each != tally.latencies.end();) {
    KONSUL_RETURN_IF_ERROR(node.long_reads.Work(0));
    const auto& [key, latency] = *each++;
    if (node.env.clock.Now() - latency.reported > kLatencyKept) {
      tally.latencies.erase(std::string(key));
      continue;
    }
    Report::Service& service = services[latency.service];
    ++service.instances;
    service.latency += latency.took;
    if (latency.took > service.worst)
      std::tie(service.worst, service.slowest) = std::pair(latency.took, key);
  }
  Report report{node.options.name, WallTimeOf(node), elapsed};
  for (auto& [name, service] : services) {
    KONSUL_RETURN_IF_ERROR(node.long_reads.Work(8 * watches.size()));
    if (report.services.size() < kReportedMax && WatchOf(watches, name, kLookups) != nullptr)
      report.services.emplace_back(std::move(service)).name = name;
  }
  const std::string key = kReportRow + report.server;
  if (report.services.empty() && !node.store.Read()->Get(kStateTable, key)) return absl::OkStatus();
  const Samples command{{{key, report.services.empty() ? "" : record::Encode(report)}}};
  return RetryOverload(node, [&] { return api::ExecuteAsServer(node, command).status(); });
}

// Lives until the first error of its term.
class Sampler {
 public:
  explicit Sampler(api::Node& node) : node_(node), monitor_(node_), queries_(node_.env.scheduler) {}

  absl::Status Round(const std::vector<Watch>& watches, uint64_t now) {
    if (last_ == 0) KONSUL_RETURN_IF_ERROR(monitor_.Load());
    KONSUL_RETURN_IF_ERROR(FollowWrites());
    const bool changed = watches != watches_ || last_ == 0;
    if (changed) watches_ = watches;
    const auto is_due = [&, last = std::exchange(last_, now)](uint64_t step, uint64_t delay = 0) {
      return changed || (now - delay) / step != (last - delay) / step;
    };
    bool stores = changed || !results_.empty();
    for (const Result& each : std::exchange(results_, {})) {
      querying_.erase(each.watch.name);
      monitor_.Add(each.watch, state::ServiceNameKey(each.watch.service), each.watch.name,
                   each.value.ok() ? each.value->Values().back() : NAN, each.time, "",
                   each.history);
      monitor_.SetError(each.watch.name, std::string(each.value.status().message()));
      KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(4096));
    }
    for (const Watch& each : watches) {
      if (!each.query.empty() && is_due(each.Seconds()) && querying_.insert(each.name).second)
        Query(each, now);
    }
    // Servers report when an interval ends.
    if (const uint64_t step = OwnInterval(watches);
        step == 0 ? changed : is_due(step, std::min<uint64_t>(step / 2, 3))) {
      KONSUL_RETURN_IF_ERROR(SampleOwn(step, now));
      stores = true;
    }
    return stores ? monitor_.Store(watches, now) : absl::OkStatus();
  }

 private:
  struct Result {
    Watch watch;
    uint64_t time;
    absl::StatusOr<Track> value;
    Track history = {};
  };
  struct Service {
    double healthy = 0, lookups = 0;
    std::string first;  // instance
    Report::Service checks = {};
  };

  void Query(const Watch& watch, uint64_t now) {
    queries_.Spawn("anomaly-query", [this, watch, now] {
      const auto query = [&](bool history) {
        return Contain(node_.env.logger, "Prometheus query",
                       [&] { return QueryPrometheus(node_, watch, now, history); });
      };
      Result result{watch, now, query(false)};
      if (result.value.ok() && std::isnan(result.value->Values().back()))
        result.value = absl::OutOfRangeError("the query returned no finite number");
      if (result.value.ok() && !monitor_.Has(watch)) {
        const absl::StatusOr<Track> history = query(true);
        result.history = history.value_or(Track());
        if (!history.ok())
          node_.env.logger.Warn(
              "anomalies", "cannot fetch a query's history; to retry, delete and add its watch",
              {{"watch", watch.name}, {"error", history.status().message()}});
      }
      results_.push_back(std::move(result));
    });
  }

  absl::Status FollowWrites() {
    const state::ChangeLog& log = node_.streams.changes;
    const Index end = log.end();
    while (!writes_.empty()) {
      const size_t next = log.FirstAfter(followed_);
      if (next == log.groups().size() || log.groups()[next].index > end) break;
      const state::ChangeLog::Group& group = log.groups()[next];
      followed_ = group.index;
      CountWrites(group.changes);
      KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(64 * group.changes.size()));
    }
    followed_ = end;
    return absl::OkStatus();
  }

  // Samples a large command, since it cannot suspend within one.
  void CountWrites(const std::vector<state::ChangeLog::Change>& changes) {
    const size_t stride = changes.size() / 256 + 1;
    for (size_t i = 0; i < changes.size(); i += stride) {
      if (changes[i].table != state::Table::kKv) continue;
      absl::string_view key = changes[i].key;
      for (auto each = writes_.upper_bound(key); each != writes_.begin() && !key.empty();
           each = writes_.upper_bound(key)) {
        const auto common =
            static_cast<size_t>(std::ranges::mismatch(key, (--each)->first).in1 - key.begin());
        const bool owns = common == each->first.size();
        if (owns) each->second += static_cast<double>(stride);
        key = key.substr(0, owns && common > 0 ? common - 1 : common);
      }
    }
  }

  // Returns whether every server's report is new and covers a whole interval.
  absl::StatusOr<bool> ReadReports(const api::FrozenTables& tables, uint64_t step,
                                   std::map<std::string, Service>& services) {
    bool complete = true;
    const Instant now = node_.env.clock.Now();
    const auto before = std::exchange(reports_, {});
    KONSUL_RETURN_IF_ERROR(state::ScanRows<Report>(tables, kReportRow, [&](const Report& report) {
      const auto known = before.find({report.server, report.time});
      const Instant seen = reports_[{report.server, report.time}] =
          known == before.end() ? now : known->second;
      if (now - seen >= std::chrono::milliseconds(1500 * step))
        monitor_.Delete(kReportRow + report.server);
      // The clients of a server that was down for a part of the interval have used other ones.
      const Duration interval = std::chrono::seconds(step);
      if (seen != now ||
          std::chrono::abs(report.elapsed - interval) > std::max<Duration>(interval / 20, 500ms)) {
        complete = false;
        return true;
      }
      for (const Report::Service& each : report.services) {
        const auto found = services.find(each.name);
        if (!tables.Work(64).ok() || found == services.end()) continue;
        found->second.lookups += static_cast<double>(each.lookups) / ToSeconds(report.elapsed);
        Report::Service& sum = found->second.checks;
        sum.instances += each.instances;
        sum.latency += each.latency;
        if (each.worst > sum.worst)
          std::tie(sum.worst, sum.slowest) = std::pair(each.worst, each.slowest);
      }
      return true;
    }));
    return complete;
  }

  absl::Status SampleOwn(uint64_t step, uint64_t now) {
    std::map<std::string, Service> services;
    const auto add = [&](const std::string& name, const browse::Model::Service& service) {
      const size_t work = 8 * watches_.size();
      if (services.size() > kSeriesMax || name.size() > kServiceNameMax ||
          service.instances.empty() || WatchOf(watches_, name, kHealthy) == nullptr)
        return work;
      // Maintenance is intended.
      const uint64_t failing =
          service.counts[static_cast<size_t>(browse::Status::kCritical)] - service.maintenance;
      services[name] = {static_cast<double>(service.instances.size() - failing), 0,
                        std::string(service.instances.begin()->first)};
      return work;
    };
    if (step != 0) KONSUL_RETURN_IF_ERROR(node_.Get<browse::Summaries>().ForEachService(add));
    const api::FrozenTables tables(node_.long_reads, node_.store);
    KONSUL_ASSIGN_OR_RETURN(bool complete, ReadReports(tables, step, services));
    const Instant instant = node_.env.clock.Now();
    const double elapsed = ToSeconds(instant - std::exchange(counted_, instant));
    // The first reports follow a watch by one interval.
    complete &= ++rounds_ > 2;
    std::map<std::string, double> counts;
    for (const auto& [name, service] : services) {
      KONSUL_RETURN_IF_ERROR(tables.Work(8192));
      KONSUL_ASSIGN_OR_RETURN(auto instance,
                              state::FindRow<catalog::Service>(tables, service.first));
      std::string prefixes = instance ? instance->meta[timeline::kPrefixesMeta] : "";
      if (prefixes.empty())
        prefixes = absl::StrJoin(timeline::DefaultPrefixes(instance ? instance->name : name), ",");
      double writes = 0;
      for (const auto each : absl::StrSplit(prefixes, ',', absl::SkipWhitespace())) {
        const std::string prefix(absl::StripPrefix(absl::StripAsciiWhitespace(each), "/"));
        if (counts.size() < 4 * kSeriesMax && !counts.contains(prefix))
          counts[prefix] = std::exchange(writes_.try_emplace(prefix, NAN).first->second, 0);
        writes += counts.contains(prefix) ? counts[prefix] : NAN;
      }
      const Watch& watch = *WatchOf(watches_, name, kHealthy);
      const Report::Service& checks = service.checks;
      monitor_.Add(watch, name, kHealthy, service.healthy, now);
      monitor_.Add(watch, name, kLookups, complete ? service.lookups : NAN, now);
      monitor_.Add(watch, name, kKeyWrites,
                   2 * elapsed < static_cast<double>(step) ? NAN : writes / elapsed, now);
      monitor_.Add(watch, name, kLatency,
                   checks.instances == 0
                       ? NAN
                       : 1000 * ToSeconds(checks.latency) / static_cast<double>(checks.instances),
                   now, checks.slowest);
    }
    if (writes_.size() > counts.size())
      std::erase_if(writes_, [&](const auto& each) { return !counts.contains(each.first); });
    for (const Watch& each : watches_) {
      if (each.query.empty()) monitor_.SetError(each.name, "");
    }
    return tables.status();
  }

  api::Node& node_;
  Monitor monitor_;
  std::vector<Watch> watches_;
  uint64_t last_ = 0, rounds_ = 0;
  std::map<std::string, double, std::less<>> writes_;  // by prefix, since `counted_`
  Instant counted_ = node_.env.clock.Now();
  std::map<std::pair<std::string, Duration>, Instant> reports_;  // when each was first seen
  std::set<std::string> querying_;
  std::vector<Result> results_;
  Index followed_;  // the last change that was counted
  fiber::Group queries_;
};

absl::StatusOr<std::vector<Watch>> ListWatches(api::Node& node) {
  const api::FrozenTables tables(node.long_reads, node.store);
  KONSUL_ASSIGN_OR_RETURN(auto watches, state::ListRows<Watch>(tables));
  KONSUL_RETURN_IF_ERROR(tables.status());
  return std::move(watches.rows);
}

// Until `offset` after the next full second.
Duration UntilNextSecond(const api::Node& node, Duration offset) {
  return 1s + offset - WallTimeOf(node) % 1s;
}

class ReportJob final : public api::Job {
 public:
  explicit ReportJob(api::Node& node) : node_(node), tally_(node.Get<api::Tally>()) {}

  absl::Status Round() override {
    KONSUL_ASSIGN_OR_RETURN(const std::vector<Watch> watches, ListWatches(node_));
    const std::chrono::seconds step(OwnInterval(watches));
    const Instant now = node_.env.clock.Now();
    const Duration previous = std::exchange(wall_, WallTimeOf(node_));
    const bool was_enabled = std::exchange(tally_.enabled, step > 0s);
    if (!was_enabled || !tally_.enabled) {
      reported_ = now;
      tally_.lookups.clear();
      tally_.latencies.clear();
      return absl::OkStatus();
    }
    if (wall_ / step == previous / step) return absl::OkStatus();
    const Duration elapsed = now - std::exchange(reported_, now);
    return SendReport(node_, watches, elapsed);
  }
  std::optional<Duration> pause() const override { return UntilNextSecond(node_, 10ms); }

 private:
  api::Node& node_;
  api::Tally& tally_;
  Instant reported_ = node_.env.clock.Now();
  Duration wall_{};  // of the last round
};

class SampleJob final : public api::Job {
 public:
  explicit SampleJob(api::Node& node) : node_(node) {}

  absl::Status Round() override {
    KONSUL_ASSIGN_OR_RETURN(const std::vector<Watch> watches, ListWatches(node_));
    if (!sampler_) sampler_.emplace(node_);
    absl::Status status = sampler_->Round(watches, static_cast<uint64_t>(WallTimeOf(node_) / 1s));
    if (!status.ok()) sampler_.reset();
    return status;
  }
  // After the servers' reports.
  std::optional<Duration> pause() const override { return UntilNextSecond(node_, 100ms); }

 private:
  api::Node& node_;
  std::optional<Sampler> sampler_;
};

}  // namespace

void AddRuntimes(api::Runtimes& runtimes) {
  runtimes.Add<api::Tally>();
  if (runtimes.node().scope == 0) runtimes.Add<Monitors>();
}

std::unique_ptr<api::Job> MakeReportJob(api::Node& node) {
  return std::make_unique<ReportJob>(node);
}

std::unique_ptr<api::Job> MakeSampleJob(api::Node& node) {
  return std::make_unique<SampleJob>(node);
}

}  // namespace konsul::anomaly
