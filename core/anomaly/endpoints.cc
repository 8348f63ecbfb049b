// /v1/anomalies, /v1/anomaly/ and /v1/capacity/ (docs/reference/api/anomalies.md).
#include <cmath>

#include "absl/strings/numbers.h"
#include "core/alert/objects.h"
#include "core/anomaly/capacity.h"
#include "core/anomaly/feature.h"
#include "core/anomaly/prometheus.h"
#include "core/anomaly/timing.h"
#include "core/api/flag.h"
#include "core/api/list.h"
#include "core/record/json_reader.h"
#include "core/record/text.h"
#include "core/state/keys.h"

namespace konsul::anomaly {
namespace {

using api::Answer;
using api::Call;
using record::JsonWriter;

// With six digits; null for a gap.
void WriteSample(double value, JsonWriter& json) {
  std::isfinite(value) && absl::SimpleAtod(absl::StrCat(value), &value) ? json.Decimal(value)
                                                                        : json.Null();
}
void AddSample(const char* name, double value, JsonWriter& json) {
  json.Key(name);
  WriteSample(value, json);
}
void AddTime(const char* name, uint64_t seconds, JsonWriter& json) {
  json.Add(name, record::FormatRfc3339({static_cast<int64_t>(seconds * 1'000'000'000)}));
}

void WriteSeries(const Series& series, bool values, JsonWriter& json) {
  json.BeginObject();
  json.Add("Service", series.service);
  json.Add("Metric", series.metric);
  if (!json.name_space().empty()) json.Add("Namespace", json.name_space());
  json.Add("Learning", series.learning);
  AddTime("Time", series.recent.last * series.recent.step, json);
  AddSample("Value", series.recent.Values().empty() ? NAN : series.recent.Values().back(), json);
  for (const auto& [name, track] :
       {std::pair("Recent", &series.recent), std::pair("Hourly", &series.hours)}) {
    if (!values) break;
    const std::vector<float> all = track->Values();
    json.Key(name);
    json.BeginObject();
    AddTime("Start", (track->last + 1 - all.size()) * track->step, json);
    json.Add("StepSeconds", track->step);
    json.Key("Values");
    json.BeginArray();
    for (const float each : all) WriteSample(each, json);
    json.EndArray();
    json.EndObject();
  }
  json.EndObject();
}

template <typename Row>
Answer ListState(Call& call) {
  constexpr bool kIsSeries = std::is_same_v<Row, Series>;
  const absl::StatusOr<bool> all = api::ParseFlag(call.request, "all");
  KONSUL_RETURN_IF_ERROR(all.status());
  KONSUL_ASSIGN_OR_RETURN(auto tables, alert::FreezeTable(call, kStateTable));
  const std::string service = state::ServiceNameKey(call.request.Query("service").value_or(""));
  const auto write = [](const api::FrozenTables&, auto, auto bytes,
                        JsonWriter& json) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(const Row row, record::Decode<Row>(bytes));
    if constexpr (kIsSeries) WriteSeries(row, false, json);
    if constexpr (!kIsSeries) record::WriteJson(row, json);
    return absl::OkStatus();
  };
  api::Rows rows{kStateTable, "", write, &api::AlwaysVisible};
  std::vector<std::string>& keys = rows.keys.emplace();
  const std::string prefix =
      kIsSeries ? kSeriesRow + service.substr(0, kServiceNameMax) : kAnomalyRow;
  KONSUL_RETURN_IF_ERROR(state::ScanRows<Row>(*tables, prefix, [&](const Row& row) {
    if ((!service.empty() && row.service != service) ||
        !alert::Discovers(call.caller, *tables, row.service))
      return true;
    if constexpr (kIsSeries) {
      keys.push_back(kSeriesRow + SeriesKey(row.service, row.metric));
    } else if (row.ends.empty() || *all) {
      keys.push_back(kAnomalyRow + row.id);
    }
    return true;
  }));
  KONSUL_RETURN_IF_ERROR(tables->status());
  return api::ListReply(call, std::move(tables), std::move(rows));
}

absl::StatusOr<Series> GetSeries(const Call& call, const api::FrozenTables& tables,
                                 const std::string& metric) {
  const std::string service = state::ServiceNameKey(call.rest);
  KONSUL_ASSIGN_OR_RETURN(const auto row,
                          state::FindRow<Series>(tables, kSeriesRow + SeriesKey(service, metric)));
  KONSUL_RETURN_IF_ERROR(tables.status());
  if (row && alert::Discovers(call.caller, tables, service)) return *row;
  return absl::NotFoundError(absl::StrCat("Service \"", absl::CEscape(service),
                                          "\" has no samples of \"", absl::CEscape(metric),
                                          "\"; see konsulctl anomaly watch list"));
}

Answer ReadSeries(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const auto tables, alert::FreezeTable(call, kStateTable));
  KONSUL_ASSIGN_OR_RETURN(
      const Series series,
      GetSeries(call, *tables, std::string(call.request.Query("metric").value_or(kHealthy))));
  return api::JsonReply(call.request, [&](JsonWriter& json) { WriteSeries(series, true, json); });
}

Answer ReadCapacity(Call& call) {
  const Duration horizon =
      record::ParseDuration(call.request.Query("horizon").value_or("1h")).value_or(0s);
  if (horizon < 1h || horizon > 168h || horizon % 1h != 0s)
    return absl::InvalidArgumentError("Invalid horizon: use whole hours from 1h to 168h");
  KONSUL_ASSIGN_OR_RETURN(const auto per_instance, api::ParseNumber(call.request, "per-instance"));
  KONSUL_ASSIGN_OR_RETURN(const auto tables, alert::FreezeTable(call, kStateTable));
  KONSUL_ASSIGN_OR_RETURN(const auto watches, state::ListRows<Watch>(*tables));
  const auto sized = std::ranges::find_if(watches.rows, [&](const Watch& each) {
    return each.per_instance > 0 && !each.query.empty() && alert::Matches(each.service, call.rest);
  });
  const std::string metric(call.request.Query("metric").value_or(
      sized == watches.rows.end() ? kLookups : sized->name.c_str()));
  KONSUL_ASSIGN_OR_RETURN(const Series series, GetSeries(call, *tables, metric));
  const Watch* found = WatchOf(watches.rows, series.service, metric);
  Watch watch = found != nullptr && (series.source != 0 || metric == kLookups) ? *found : Watch();
  watch.per_instance = per_instance.value_or(watch.per_instance);
  const uint64_t instances = CountInstances(*tables, series.service);
  KONSUL_RETURN_IF_ERROR(tables->Work(64 << 10));
  const auto now = static_cast<uint64_t>(WallTimeOf(call.node) / 1s);
  const Capacity plan =
      PlanCapacity(series, watch, instances, now, static_cast<uint64_t>(horizon / 1h));
  const Forecast forecast = plan.forecast.value_or(Forecast{{}, NAN, NAN, NAN});
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginObject();
    json.Add("Service", series.service);
    json.Add("Metric", metric);
    json.Add("Status", plan.status);
    json.Add("Note", plan.note);
    json.Add("Instances", instances);
    json.Add("PerInstance", watch.per_instance);
    json.Add("Replicas", plan.replicas);
    AddSample("Load", plan.load, json);
    AddSample("Peak", plan.peak, json);
    AddSample("BacktestError", forecast.error, json);
    AddSample("YesterdayError", forecast.yesterday_error, json);
    AddSample("LastWeekError", forecast.last_week_error, json);
    json.Key("Forecast");
    json.BeginArray();
    for (uint64_t hour = now / kHour; const Forecast::Point& each : forecast.points) {
      json.BeginObject();
      AddTime("Time", hour++ * kHour, json);
      AddSample("Value", each.value, json);
      AddSample("Low", each.low, json);
      AddSample("High", each.high, json);
      json.EndObject();
    }
    json.EndArray();
    json.EndObject();
  });
}

Answer ListWatches(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const auto tables, alert::FreezeTable(call, Watch::kTable));
  KONSUL_ASSIGN_OR_RETURN(auto list, state::ListRows<Watch>(*tables));
  std::erase_if(list.rows, [&](const Watch& each) { return !alert::Shows(call, each.service); });
  for (Watch& each : list.rows)
    each.error = std::string(tables->Get(kStateTable, kErrorRow + each.name).value_or(""));
  KONSUL_RETURN_IF_ERROR(tables->status());
  return api::RecordReply(call.request, list.rows);
}

Answer PutWatch(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(Watch watch, alert::ParseObject<Watch>(call));
  if (!watch.query.empty()) {
    // A query can read everything in Prometheus.
    KONSUL_RETURN_IF_ERROR(
        alert::RequireWriteIn(call, api::kDefaultNamespace, api::Resource::kOperator));
    KONSUL_RETURN_IF_ERROR(alert::FreezeTable(call, Watch::kTable).status());
    if (const auto to = FindDestination(call.node, watch.source, watch.service, true); !to.ok())
      return absl::InvalidArgumentError(absl::StrCat("Source: ", to.status().message()));
  }
  return alert::Commit<Watch>(call, {std::move(watch)});
}

}  // namespace

api::Endpoints MakeEndpoints() {
  alert::Routes add;
  add("GET", "/v1/anomaly/series", "anomalySeriesList", "List the watched series.",
      &ListState<Series>)
      .parameters = {"service"};
  // Not {service}, which would count as a lookup.
  add("GET", "/v1/anomaly/history/{name}", "anomalyHistory", "Read a series of a service.",
      &ReadSeries)
      .parameters = {"metric"};
  add.all.back().needs = api::kServiceRead.OnPath();
  add("GET", "/v1/capacity/{name}", "capacityRead",
      "Forecast a service's load, and recommend a replica count.", &ReadCapacity)
      .parameters = {"metric", "horizon", "per-instance"};
  add.all.back().needs = api::kServiceRead.OnPath();
  add.schema = {"Anomaly", &record::Describe<Anomaly>};
  add("GET", "/v1/anomalies", "anomalyList", "List open anomalies.", &ListState<Anomaly>)
      .parameters = {"service", "all"};
  add.schema = {"AnomalyWatch", &record::Describe<Watch>};
  add("GET", "/v1/anomaly/watches", "anomalyWatchList", "List anomaly watches.", &ListWatches);
  add("GET", "/v1/anomaly/watch/{name}", "anomalyWatchRead", "Read an anomaly watch.",
      &alert::ReadOne<Watch>);
  add("PUT", "/v1/anomaly/watch/{name}", "anomalyWatchWrite", "Create or replace an anomaly watch.",
      &PutWatch);
  add("DELETE", "/v1/anomaly/watch/{name}", "anomalyWatchDelete",
      "Delete an anomaly watch and its series.", &alert::Remove<Watch>);
  return add.all;
}

}  // namespace konsul::anomaly
