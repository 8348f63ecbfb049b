#include "core/anomaly/monitor.h"

#include <algorithm>
#include <cmath>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "core/anomaly/capacity.h"
#include "core/anomaly/timing.h"
#include "core/api/execute.h"
#include "core/base/hash.h"
#include "core/record/text.h"
#include "core/state/keys.h"
#include "core/state/rows.h"

namespace konsul::anomaly {
namespace {

constexpr size_t kBatchRows = 16, kStoredPerRound = 256, kRecommendedMax = 256;
constexpr uint64_t kStoredWithin = 1800, kAbsenceMax = 168 * kHour;
constexpr uint64_t kOpenSecondsMin = 30, kOpenSamplesMax = 60;

uint64_t SourceOf(const Watch& watch) { return watch.query.empty() ? 0 : HashContent(watch.query); }

std::string FormatSeconds(uint64_t time) {
  return record::FormatRfc3339({Duration(std::chrono::seconds(time)).count()});
}

// Improvements and tiny changes of Konsul's own series are no anomalies.
bool Matters(const Series& series, const Finding& finding, double value) {
  const double excess = std::max(value - finding.high, finding.low - value);
  if (series.metric == kHealthy) return finding.direction < 0 && value <= 0.8 * finding.low;
  if (series.metric == kLatency) return finding.direction > 0 && excess >= 20;
  return series.source != 0 || excess * static_cast<double>(series.recent.step) >= 10;
}

std::string TitleOf(const Series& series) {
  const std::string& metric = series.metric;
  return absl::StrCat(metric == kHealthy     ? "The number of healthy instances"
                      : metric == kLatency   ? "The check latency (ms)"
                      : metric == kLookups   ? "The lookup rate (per second)"
                      : metric == kKeyWrites ? "The key write rate (per second)"
                                             : metric,
                      " of ", series.service);
}

}  // namespace

absl::Status RetryOverload(const api::Node& node, absl::FunctionRef<absl::Status()> write) {
  for (const Instant end = node.env.After(1min);;) {
    absl::Status status = write();
    if (!absl::IsResourceExhausted(status) || node.env.clock.Now() > end) return status;
    KONSUL_RETURN_IF_ERROR(node.env.Sleep(50ms));
  }
}

void Monitors::AppendMetrics(std::vector<api::Reading>& out) {
  out.push_back(
      {"konsul_anomaly_series", "Watched series; on the leader.", {}, static_cast<double>(series)});
  out.push_back(
      {"konsul_anomalies_total", "Anomalies that this server has detected.", {}, detected});
  const auto add = [&](const char* name, const char* help, const Monitor& monitor,
                       const std::string& key, uint64_t value) {
    const size_t zero = key.rfind('\0');
    out.push_back({name,
                   help,
                   {{"namespace", monitor.node_.name_space},
                    {"service", key.substr(0, zero)},
                    {"metric", key.substr(zero + 1)}},
                   static_cast<double>(value)});
  };
  for (const auto& [scope, monitor] : all) {
    for (const auto& [id, key] : monitor->ids_) {
      if (!key.empty())
        add("konsul_anomaly", "1 for a warning, 2 for a critical anomaly; on the leader.", *monitor,
            key, monitor->series_.at(key).open->severity == "critical" ? 2 : 1);
    }
  }
  for (const auto& [scope, monitor] : all) {
    for (const auto& [key, replicas] : monitor->replicas_)
      add("konsul_recommended_replicas", "For the next hour; on the leader.", *monitor, key,
          replicas);
  }
}

Monitor::Monitor(api::Node& node) : node_(node), shared_(node.root.Get<Monitors>()) {
  shared_.all[node.scope] = this;
}

Monitor::~Monitor() {
  KONSUL_CHECK(shared_.series >= series_.size());
  shared_.series -= series_.size();
  std::erase_if(shared_.all, [this](const auto& each) { return each.second == this; });
}

absl::Status Monitor::Load() {
  KONSUL_RETURN_IF_ERROR(node_.long_reads.AwaitTurn());
  const api::FrozenTables tables(node_.long_reads, node_.store);
  KONSUL_RETURN_IF_ERROR(state::ScanRows<Series>(tables, kSeriesRow, [&](const Series& row) {
    const std::string key = SeriesKey(row.service, row.metric);
    Live& live = series_[key];
    ++shared_.series;
    live.unsent = {row.service, row.metric, row.source};
    const absl::string_view saved = tables.Get(kStateTable, kDetectorRow + key).value_or("");
    live.detector = Detector::Load({saved.data(), saved.size()});
    live.saved = live.detector.samples();
    live.sampled = row.recent.last * row.recent.step;
    live.seen = row.hours.last * kHour;
    if (const std::vector<float> hours = row.hours.Values();
        !hours.empty() && row.recent.step > 0) {
      const uint64_t samples = live.sampled % kHour / row.recent.step + 1;
      live.count = static_cast<double>(samples);
      live.sum = live.count * hours.back();
    }
    return true;
  }));
  KONSUL_RETURN_IF_ERROR(state::ScanRows<Anomaly>(tables, kAnomalyRow, [&](Anomaly row) {
    std::string& key = ids_[row.id];
    if (!row.ends.empty()) return true;
    const auto live = series_.find(SeriesKey(row.service, row.metric));
    if (live == series_.end() || live->second.open != nullptr) {
      row.ends = row.starts;
      anomalies_.push_back(std::move(row));
    } else {
      key = live->first;
      live->second.open = std::make_unique<Anomaly>(std::move(row));
    }
    return true;
  }));
  tables.ScanPrefix(kStateTable, kErrorRow, [&](auto key, auto error) {
    return errors_.emplace(key.substr(1), error).second;
  });
  return tables.status();
}

bool Monitor::Has(const Watch& query) const {
  const auto live = series_.find(SeriesKey(state::ServiceNameKey(query.service), query.name));
  return live != series_.end() && live->second.unsent.source == SourceOf(query);
}

void Monitor::SetError(const std::string& watch, std::string error) {
  if (full_.erase(watch) > 0) error = "the limit on series is reached, so some are not watched";
  if (std::exchange(errors_[watch], error) != error)
    rows_.push_back({kErrorRow + watch, std::move(error)});
}

void Monitor::Add(const Watch& watch, const std::string& service, const std::string& metric,
                  double value, uint64_t now, const std::string& instance, const Track& history) {
  const std::string key = SeriesKey(service, metric);
  auto found = series_.find(key);
  if (found == series_.end()) {
    if (!std::isfinite(value)) return;
    if ((shared_.series >= kSeriesMax && series_.size() >= kSeriesGuaranteed) ||
        (node_.scope != 0 && series_.size() >= kSeriesInNamespaceMax)) {
      full_.insert(watch.name);
      return;
    }
    ++shared_.series;
    found = series_.emplace(key, Live{.unsent = {service, metric, SourceOf(watch), true, history}})
                .first;
  }
  Live& live = found->second;
  // Agents report about once a minute.
  const uint64_t step = std::max<uint64_t>(watch.Seconds(), metric == kLatency ? 60 : 1);
  if (live.unsent.source != SourceOf(watch) ||
      std::exchange(live.sampled, now) / step == now / step)
    return;
  live.unsent.recent.Append(Track::Of(step, now, value), kRecentKept);
  if (!std::isfinite(value)) return;
  if (std::exchange(live.seen, now) / kHour != now / kHour) live.sum = live.count = 0;
  live.sum += value;
  live.unsent.hours.Append(Track::Of(kHour, now, live.sum / ++live.count), kHoursKept);
  Judge(live, value, now, instance);
}

void Monitor::Judge(Live& live, double value, uint64_t now, const std::string& instance) {
  const Series& series = live.unsent;
  const std::optional<Finding> finding = live.detector.Add(static_cast<int64_t>(now), value);
  if (!finding || !Matters(series, *finding, value)) {
    if (finding && live.open == nullptr) live.detector.Dismiss();
    if (live.open == nullptr) return;
    const float rounded = Track::Of(1, 0, value).Values()[0];
    live.normal = live.open->Excess(rounded) > 0 ? 0 : live.normal + 1;
    if (live.normal >= 3 && now >= live.open->time + kOpenSecondsMin) End(live, now);
    return;
  }
  live.normal = 0;
  if (live.open == nullptr) {
    uint64_t last = 0;
    if (!ids_.empty() && !absl::SimpleAtoi(ids_.rbegin()->first, &last)) return;
    if (ids_.size() >= Anomaly::kRowsMax) {
      const auto ended =
          std::ranges::find_if(ids_, [](const auto& each) { return each.second.empty(); });
      if (ended == ids_.end()) return;
      std::erase_if(anomalies_, [&](const Anomaly& each) { return each.id == ended->first; });
      Delete(kAnomalyRow + ended->first);
      ids_.erase(ended);
    }
    ++shared_.detected;
    live.open = std::make_unique<Anomaly>(
        Anomaly{.id = absl::StrCat(absl::Dec(last + 1, absl::kZeroPad10)),
                .service = series.service,
                .metric = series.metric,
                .starts = FormatSeconds(now),
                .time = now,
                .instance = instance,
                .normal = Track::Of(1, 0, finding->direction > 0 ? NAN : finding->low)});
    live.open->normal.Append(Track::Of(1, 1, finding->direction < 0 ? NAN : finding->high), 2);
    ids_[live.open->id] = SeriesKey(series.service, series.metric);
  } else if (!finding->critical || live.open->severity == "critical") {
    return;
  }
  live.open->severity = finding->critical ? "critical" : "warning";
  live.open->explanation = absl::StrCat(TitleOf(series), " ", finding->explanation);
  anomalies_.push_back(*live.open);
  live.urgent = true;
}

void Monitor::End(Live& live, uint64_t now) {
  KONSUL_CHECK(live.open != nullptr && ids_.contains(live.open->id));
  ids_[live.open->id].clear();
  anomalies_.emplace_back(*live.open).ends = FormatSeconds(std::max(now, live.open->time));
  live.open = nullptr;
}

absl::Status Monitor::Send(size_t least) {
  const auto take = [](auto& from, auto& to) {
    for (; !from.empty() && to.size() < kBatchRows; from.pop_front())
      to.push_back(std::move(from.front()));
  };
  while (std::max({rows_.size(), anomalies_.size(), tracks_.size()}) >= least) {
    Samples command{.series = std::exchange(tracks_, {})};
    take(rows_, command.rows);
    take(anomalies_, command.anomalies);
    KONSUL_RETURN_IF_ERROR(
        RetryOverload(node_, [&] { return api::ExecuteAsServer(node_, command).status(); }));
  }
  return absl::OkStatus();
}

absl::Status Monitor::Store(const std::vector<Watch>& watches, uint64_t now) {
  const uint64_t elapsed = stored_ == 0 ? 0 : std::min(now - stored_, kStoredWithin);
  stored_ = now;
  // After a long downtime, a series first gets the chance of a sample.
  const bool settled = node_.env.clock.Now() - began_ > 4h;
  size_t turns = std::max<size_t>(kStoredPerRound, series_.size() * elapsed / kStoredWithin + 1);
  for (auto each = series_.begin(); each != series_.end();) {
    auto& [key, live] = *each;
    KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(8 * watches.size()));
    KONSUL_RETURN_IF_ERROR(Send(kBatchRows));
    const Watch* watch = WatchOf(watches, live.unsent.service, live.unsent.metric);
    const bool goes = watch == nullptr || SourceOf(*watch) != live.unsent.source ||
                      (settled && live.seen + kAbsenceMax < now);
    // After that long, it is the new normal.
    if (live.open && (goes || now >= live.open->time + kOpenSamplesMax * std::max<uint64_t>(
                                                                             watch->Seconds(), 60)))
      End(live, now);
    if (goes) {
      for (const char* row : {kDetectorRow, kSeriesRow}) Delete(row + key);
      --shared_.series;
      each = series_.erase(each);
      continue;
    }
    ++each;
    if (live.unsent.recent.bytes.empty()) continue;
    if (turns > 0 && key > cursor_) {
      --turns;
      cursor_ = key;
    } else if (!live.urgent && !live.open) {
      continue;
    }
    // A new leader misses at most an eighth of what a detector has learned.
    const uint64_t samples = live.detector.samples();
    if (std::exchange(live.urgent, false) ||
        samples - live.saved >= std::clamp<uint64_t>(samples / 8, 16, 360)) {
      rows_.push_back({kDetectorRow + key, live.detector.Save()});
      live.saved = samples;
    }
    const Series& sent = tracks_.emplace_back(std::move(live.unsent));
    tracks_.back().learning = live.detector.learning();
    live.unsent = {sent.service, sent.metric, sent.source};
  }
  if (turns > 0) cursor_.clear();
  std::erase_if(errors_, [&](const auto& each) {
    const bool goes = std::ranges::count(watches, each.first, &Watch::name) == 0;
    if (goes && !each.second.empty()) Delete(kErrorRow + each.first);
    return goes;
  });
  KONSUL_RETURN_IF_ERROR(Send(1));
  return Recommend(watches, now);
}

absl::Status Monitor::Recommend(const std::vector<Watch>& watches, uint64_t now) {
  if (std::exchange(recommended_, now) / 60 == now / 60 && !replicas_.empty())
    return absl::OkStatus();
  std::map<std::string, uint64_t> replicas;
  for (const auto& [key, live] : series_) {
    if (live.unsent.source == 0 && live.unsent.metric != kLookups) continue;
    KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(8 * watches.size()));
    const Watch* watch = WatchOf(watches, live.unsent.service, live.unsent.metric);
    KONSUL_CHECK(watch != nullptr);
    if (watch->per_instance == 0 || replicas.size() == kRecommendedMax) continue;
    KONSUL_RETURN_IF_ERROR(node_.env.scheduler.YieldInBackground());
    const api::FrozenTables tables(node_.long_reads, node_.store);
    KONSUL_ASSIGN_OR_RETURN(const auto row, state::FindRow<Series>(tables, kSeriesRow + key));
    if (row)
      replicas[key] =
          PlanCapacity(*row, *watch, CountInstances(tables, row->service), now, 1).replicas;
    KONSUL_RETURN_IF_ERROR(tables.status());
  }
  replicas_ = std::move(replicas);
  return absl::OkStatus();
}

}  // namespace konsul::anomaly
