// `konsulctl anomaly` and `konsulctl capacity`.
#include <algorithm>
#include <cmath>
#include <iostream>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/time/time.h"
#include "cmd/flags/read_file.h"
#include "cmd/konsulctl/anomaly/commands.h"
#include "cmd/konsulctl/anomaly/csv.h"
#include "cmd/konsulctl/anomaly/detectors.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/object_commands.h"
#include "cmd/konsulctl/table.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

using flags::Kind;
using flags::Parsed;
using record::JsonView;

// Every sample is drawn, so no spike is averaged away. `marks` are positions in `values`.
std::string PlotSeries(const std::vector<double>& values, const std::vector<size_t>& marks = {}) {
  constexpr size_t kHeight = 10;
  const size_t width = std::min<size_t>(values.size(), 64);
  std::vector<double> known = values;
  std::erase_if(known, [](double each) { return !(std::abs(each) <= anomaly::kMagnitudeMax); });
  if (known.empty()) return "No samples.\n";
  const auto [low, high] = std::ranges::minmax(known);
  std::vector<std::vector<std::string>> rows(high > low ? kHeight : 1,
                                             {"", "|" + std::string(width, ' ')});
  const auto draw = [&](size_t i, char symbol) {
    if (!(values[i] >= low && values[i] <= high)) return;
    const double depth = high > low ? (high - values[i]) / (high - low) * (kHeight - 1) : 0;
    rows[static_cast<size_t>(std::lround(depth))][1][1 + i * width / values.size()] = symbol;
  };
  for (size_t i = 0; i < values.size(); ++i) draw(i, '.');
  for (const size_t i : marks) draw(i, 'X');
  rows.front()[0] = absl::StrCat(high);
  rows.back()[0] = absl::StrCat(low);
  return Table(rows);
}

absl::StatusOr<std::vector<CsvSample>> ReadSeriesFile(const Parsed& parsed) {
  const std::string& path = parsed.positional[0];
  absl::StatusOr<std::string> bytes =
      path == "-" ? std::string(kCsvBytesMax + 1, '\0') : flags::ReadFile(path, kCsvBytesMax);
  if (!bytes.ok()) return absl::NotFoundError(bytes.status().message());
  if (path == "-")
    bytes->resize(static_cast<size_t>(std::cin.read(bytes->data(), kCsvBytesMax + 1).gcount()));
  CsvLocale locale;
  const std::string dates = parsed.Get("dates", "dmy"), mark = parsed.Get("decimal", "comma");
  if ((dates != "dmy" && dates != "mdy") || (mark != "comma" && mark != "point"))
    return absl::InvalidArgumentError("-dates must be dmy or mdy, and -decimal point or comma");
  if (parsed.Has("dates")) locale.day_first = dates == "dmy";
  if (parsed.Has("decimal")) locale.decimal_comma = mark == "comma";
  auto samples = ReadSeriesCsv(*std::move(bytes), locale);
  if (samples.ok()) return samples;
  return absl::DataLossError(absl::StrCat(path, ": ", samples.status().message()));
}

absl::StatusOr<Outcome> DetectInFile(const Parsed& parsed) {
  const anomaly::Detect detect = anomaly::DetectorNamed(parsed.Get("detector", "default"));
  if (!detect) return absl::InvalidArgumentError("unknown -detector");
  if (parsed.GetBool("plot") && WantsJson(parsed))
    return absl::InvalidArgumentError("use either -plot or -format=json");
  KONSUL_ASSIGN_OR_RETURN(const auto samples, ReadSeriesFile(parsed));
  const auto time = [](const CsvSample& of) {
    return absl::FormatTime("%E4Y-%m-%dT%H:%M:%SZ", absl::FromUnixSeconds(of.time),
                            absl::UTCTimeZone());
  };
  std::vector<std::vector<std::string>> rows = {{"Index", "Time", "Severity", "Explanation"}};
  std::vector<double> values;
  std::vector<size_t> marks;
  std::string json;
  for (const CsvSample& each : samples) {
    if (const auto found = detect(each.time, each.value)) {
      rows.push_back({absl::StrCat(each.index), time(each),
                      found->critical ? "critical" : "warning", "The value " + found->explanation});
      absl::StrAppendFormat(
          &json, R"(%s{"Index":%d,"Time":"%s","Severity":"%s","Value":%.15g,"Explanation":%s})",
          json.empty() ? "" : ",", each.index, time(each), rows.back()[2], each.value,
          JsonString(rows.back()[3]));
      marks.push_back(values.size());
    }
    values.push_back(each.value);
  }
  if (WantsJson(parsed)) return Outcome::Ok("[" + json + "]\n");
  return Outcome::Ok(absl::StrCat(
      parsed.GetBool("plot") ? PlotSeries(values, marks) : "", "Rows: ", values.size(), ", from ",
      time(samples.front()), " to ", time(samples.back()), ". Gaps: ",
      std::ranges::count_if(values, [](double each) { return std::isnan(each); }), ".\n\n",
      marks.empty() ? "No anomalies. The first 96 samples only train the detector.\n"
                    : Table(rows)));
}

// Reads `path` and the argument; the command's flags are the parameters.
absl::StatusOr<std::string> ReadOfService(Api& api, const Parsed& parsed, const char* path) {
  KONSUL_ASSIGN_OR_RETURN(auto query, WithMode(parsed, {}));
  for (const char* name : {"metric", "horizon", "per-instance"}) {
    if (parsed.Has(name)) query.push_back({name, parsed.Get(name)});
  }
  return RequestBody(api, "GET", path + parsed.positional[0], query);
}

absl::StatusOr<Outcome> ShowSeries(Api& api, const Parsed& parsed) {
  if (parsed.positional.empty()) {
    if (parsed.Has("metric")) return absl::InvalidArgumentError("-metric needs a SERVICE");
    return ShowListing(api, parsed, "/v1/anomaly/series", {},
                       {"Service", "Metric", "Learning", "Time", "Value"},
                       "series; see konsulctl anomaly watch list");
  }
  KONSUL_ASSIGN_OR_RETURN(const std::string body,
                          ReadOfService(api, parsed, "/v1/anomaly/history/"));
  if (WantsJson(parsed)) return Outcome::Ok(body + "\n");
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object series, ParseObject(body));
  std::string out = absl::StrCat(OneLine({series, "Service"}), ": ", OneLine({series, "Metric"}),
                                 Bool(series, "Learning") ? " (learning)\n" : "\n");
  for (const char* name : {"Recent", "Hourly"}) {
    const JsonView track(series, name);
    std::vector<double> values;
    for (const JsonView each : track["Values"].List()) values.push_back(each ? each.Number() : NAN);
    if (values.empty()) continue;
    absl::StrAppend(&out, "\n", name, ", every ", OneLine(track["StepSeconds"]), "s since ",
                    OneLine(track["Start"]), "\n", PlotSeries(values));
  }
  return Outcome::Ok(out);
}

absl::StatusOr<Outcome> ShowCapacity(Api& api, const Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::string body, ReadOfService(api, parsed, "/v1/capacity/"));
  if (WantsJson(parsed)) return Outcome::Ok(body + "\n");
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object plan, ParseObject(body));
  std::vector<std::vector<std::string>> rows;
  for (const std::string name :
       {"Service", "Metric", "Note", "Load", "Peak", "PerInstance", "Instances", "Replicas",
        "BacktestError", "YesterdayError", "LastWeekError"}) {
    const JsonView each(plan, name);
    if (each && each.Value() != "")
      rows.push_back({name + ":", name.ends_with("Error") ? absl::StrFormat("%.1f%%", each.Number())
                                                          : OneLine(each)});
  }
  std::string out = Table(rows);
  if (Number(plan, "PerInstance") == 0)
    out += "Replicas ignores the load until you set -per-instance.\n";
  if (const JsonView hours(plan, "Forecast"); !hours.IsEmpty())
    out += "\n" + ObjectTable(hours.Array(), {"Time", "Value", "Low", "High"});
  return Outcome::Ok(out);
}

absl::StatusOr<Outcome> ListAnomalies(Api& api, const Parsed& parsed) {
  return ShowListing(api, parsed, "/v1/anomalies",
                     {{"service", parsed.Get("service")}, {"all", parsed.Get("all", "false")}},
                     {"StartsAt", "EndsAt", "Severity", "Service", "Metric", "Explanation"},
                     "anomalies");
}

flags::Flag PerInstanceFlag() {
  return {"per-instance", Kind::kString, "N", "The load that one instance can take."};
}

ObjectKind AnomalyWatches() {
  return {
      .words = "anomaly watch",
      .noun = "anomaly watch",
      .plural = "anomaly watches",
      .short_noun = "watch",
      .list_path = "/v1/anomaly/watches",
      .path = "/v1/anomaly/watch",
      .columns = {"Name", "Service", "Interval", "PerInstance", "Source", "Query", "Error"},
      .write_help = "Series that no watch matches any more are deleted with their history.",
      .members = {
          {"Service",
           {"service", Kind::kString, "NAME", "A service, or a prefix with *. Default: all."}},
          {"Interval",
           {"interval", Kind::kString, "DURATION", "Time between samples. Default: 1m."}},
          {"Query", {"query", Kind::kString, "PROMQL", "Sample this instead of Konsul's metrics."}},
          {"Source", {"source", Kind::kString, "NAME", "The query's prometheus destination."}},
          {"PerInstance", PerInstanceFlag()},
          {"MinReplicas",
           {"min-replicas", Kind::kString, "N", "Lowest recommendation. Default: 1."}},
          {"MaxReplicas", {"max-replicas", Kind::kString, "N", "Highest recommendation."}}}};
}

}  // namespace

std::vector<Command> AnomalyCommands() {
  const std::vector<flags::Flag> detect = {
      {"detector",
       Kind::kString,
       "NAME",
       "default, zscore, iqr, forest or sequence.",
       {"default", "zscore", "iqr", "forest", "sequence"}},
      {"plot", Kind::kBool, "", "Draw the series, with an X at each anomaly."},
      {"dates", Kind::kString, "ORDER", "dmy or mdy, if the dates are ambiguous.", {"dmy", "mdy"}},
      {"decimal", Kind::kString, "MARK", "point or comma, if ambiguous.", {"point", "comma"}}};
  const flags::Flag metric = {"metric", Kind::kString, "NAME",
                              "healthy, latency, lookups, writes, or the name of a query's watch."};
  std::vector<Command> all = {
      {"anomaly detect", "FILE",
       "Find anomalies in a CSV file of timestamp,value rows.\n\nNeeds no server. The file - is "
       "standard input. At most 16 MiB.",
       detect, 1, 1, DetectInFile},
      {"anomaly list", "", "List open anomalies.",
       WithReadFlags({{"all", Kind::kBool, "", "Include those that have ended."},
                      {"service", Kind::kString, "NAME", "List only this service's."}}),
       0, 0, ListAnomalies},
      {"anomaly series", "[SERVICE]", "List the watched series, or draw one of a service.",
       WithReadFlags({metric}), 0, 1, ShowSeries}};
  AddObjectCommands<AnomalyWatches>(all);
  const flags::Flag horizon = {"horizon", Kind::kString, "DURATION", "1h (the default) to 7d."};
  all.push_back({"capacity", "SERVICE", "Forecast a service's load, and recommend a replica count.",
                 WithReadFlags({metric, horizon, PerInstanceFlag()}), 1, 1, ShowCapacity});
  return all;
}

}  // namespace konsul::ctl
