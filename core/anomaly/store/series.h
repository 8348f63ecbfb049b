// The stored records of anomaly detection (docs/internals/formats/kv.md#anomalies-and-remediation).
// Plain values; times are in seconds since the Unix epoch. Apply suspends as its transaction does,
// and its errors are the store's.
#ifndef KONSUL_CORE_ANOMALY_STORE_SERIES_H_
#define KONSUL_CORE_ANOMALY_STORE_SERIES_H_

#include <array>
#include <string>
#include <vector>

#include "core/record/field.h"
#include "core/state/command_policy.h"
#include "core/state/effects.h"
#include "core/state/level.h"
#include "core/state/outcome.h"

namespace konsul::anomaly {

inline constexpr char kFeatureName[] = "anomalies";  // in disable_features

using record::Field;
using record::Hidden;

inline constexpr char kHealthy[] = "healthy", kLatency[] = "latency", kLookups[] = "lookups",
                      kKeyWrites[] = "writes";
inline constexpr std::array<absl::string_view, 4> kOwnMetrics = {kHealthy, kLatency, kLookups,
                                                                 kKeyWrites};
inline constexpr uint64_t kHour = 3600, kHoursKept = 840, kRecentKept = 120;
inline constexpr uint64_t kReplicasMax = 1'000'000;
inline constexpr size_t kServiceNameMax = 255;

// It is not restored. The first byte of a key says what the row is.
inline constexpr state::Table kStateTable{63};
inline constexpr char kAnomalyRow[] = "a", kDetectorRow[] = "d", kErrorRow[] = "e",
                      kBreakerRow[] = "p", kReportRow[] = "r", kSeriesRow[] = "s";

inline std::string SeriesKey(const std::string& service, const std::string& metric) {
  return service + '\0' + metric;
}

// Konsul's own series of the matching services, or a query's series, whose metric is `name`.
struct Watch {
  std::string name, service = "*", interval = "1m", source = {}, query = {};
  uint64_t per_instance = 0, min_replicas = 1, max_replicas = kReplicasMax;
  uint64_t create_index = 0, modify_index = 0;
  std::string error = {};  // only in lists

  static constexpr state::Table kTable{62};
  static constexpr uint8_t kWriteCommand = 52;
  static constexpr absl::string_view kNoun = "anomaly watch";
  static constexpr uint64_t kLevel = state::kLevelZones;
  static constexpr size_t kRowsMax = 256;  // in each namespace
  std::string Key() const { return name; }
  absl::Status Validate() const;
  uint64_t Seconds() const;
  static constexpr auto Fields() {
    return record::List(
        Field("Name", &Watch::name, 0), Field("Service", &Watch::service, 1),
        Field("Interval", &Watch::interval, 2), Field("Source", &Watch::source, 3),
        Field("Query", &Watch::query, 4), Field("PerInstance", &Watch::per_instance, 5),
        Field("MinReplicas", &Watch::min_replicas, 6),
        Field("MaxReplicas", &Watch::max_replicas, 7),
        Field("Error", &Watch::error, record::kNotStored).WhenEmpty(record::Empty::kLeftOut),
        Field("CreateIndex", &Watch::create_index, 8).Label("indexes"),
        Field("ModifyIndex", &Watch::modify_index, 9).Label("indexes"),
        record::Unused{"Namespace"});
  }
  friend bool operator==(const Watch&, const Watch&) = default;
};
// The one that a series belongs to, or null. The most specific Service wins.
const Watch* WatchOf(const std::vector<Watch>& watches, const std::string& service,
                     const std::string& metric);

// Values at equal intervals, up to the one that begins at `last` times `step`. NaN is a gap.
struct Track {
  uint64_t step = 0, last = 0;
  std::string bytes = {};  // little-endian floats

  static Track Of(uint64_t step, uint64_t time, double value);
  // Replaces everything from the beginning of `later` on, and keeps the last `most` values.
  void Append(const Track& later, size_t most);
  std::vector<float> Values() const;
  static constexpr auto Fields() {
    return record::List(Hidden(&Track::step, 0), Hidden(&Track::last, 1),
                        record::Bytes("", &Track::bytes, 2));
  }
  friend bool operator==(const Track&, const Track&) = default;
};

struct Series {
  std::string service, metric;
  uint64_t source = 0;  // a hash of the query
  bool learning = true;
  Track hours = {}, recent = {};

  static constexpr state::Table kTable = kStateTable;
  static constexpr absl::string_view kNoun = "series";
  static constexpr uint64_t kLevel = state::kLevelZones;
  static constexpr auto Fields() {
    return record::List(Hidden(&Series::service, 0), Hidden(&Series::metric, 1),
                        Hidden(&Series::source, 2), Hidden(&Series::learning, 3),
                        Hidden(&Series::hours, 4), Hidden(&Series::recent, 5));
  }
  friend bool operator==(const Series&, const Series&) = default;
};

struct Anomaly {
  std::string id;  // sorts by age
  std::string service = {}, metric = {}, severity = {}, explanation = {}, starts = {}, ends = {};
  uint64_t time = 0, index = 0;
  std::string instance = {};  // state::ServiceKey of the slowest one
  Track normal = {};          // the lower and the upper bound

  static constexpr state::Table kTable = kStateTable;
  static constexpr size_t kRowsMax = 1000;  // in each namespace
  // How far a value is outside the bounds; 0 for a gap.
  double Excess(float value) const;
  static constexpr auto Fields() {
    return record::List(
        Field("ID", &Anomaly::id, 0), Field("Service", &Anomaly::service, 1),
        Field("Metric", &Anomaly::metric, 2), Field("Severity", &Anomaly::severity, 3),
        Field("Explanation", &Anomaly::explanation, 4), Field("StartsAt", &Anomaly::starts, 5),
        Field("EndsAt", &Anomaly::ends, 6), Hidden(&Anomaly::time, 7), Hidden(&Anomaly::index, 8),
        Hidden(&Anomaly::instance, 9), Hidden(&Anomaly::normal, 10), record::Unused{"Namespace"});
  }
  friend bool operator==(const Anomaly&, const Anomaly&) = default;
};

// What one server has seen in its last interval.
struct Report {
  struct Service {
    std::string name = {};
    uint64_t lookups = 0, instances = 0;
    Duration latency = {}, worst = {};  // the sum and the maximum over those instances
    std::string slowest = {};

    static constexpr auto Fields() {
      return record::List(Hidden(&Service::name, 0), Hidden(&Service::lookups, 1),
                          Hidden(&Service::instances, 2), Hidden(&Service::latency, 3),
                          Hidden(&Service::worst, 4), Hidden(&Service::slowest, 5));
    }
    friend bool operator==(const Service&, const Service&) = default;
  };
  std::string server;
  Duration time = {}, elapsed = {};
  std::vector<Service> services = {};

  static constexpr state::Table kTable = kStateTable;
  static constexpr auto Fields() {
    return record::List(Hidden(&Report::server, 0), Hidden(&Report::time, 1),
                        Hidden(&Report::elapsed, 2), Hidden(&Report::services, 3));
  }
  friend bool operator==(const Report&, const Report&) = default;
};

// Changes kStateTable: first `rows`, then appends the tracks of `series`.
struct Samples {
  struct Row {
    std::string key, value = {};  // an empty value deletes

    static constexpr auto Fields() {
      return record::List(Hidden(&Row::key, 0), record::Bytes("", &Row::value, 1));
    }
    friend bool operator==(const Row&, const Row&) = default;
  };
  std::vector<Row> rows = {};
  std::vector<Series> series = {};
  std::vector<Anomaly> anomalies = {};

  static constexpr uint8_t kCommand = 53;
  static constexpr uint64_t kLevel = state::kLevelZones;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kCleanup;
  static constexpr auto Fields() {
    return record::List(Hidden(&Samples::rows, 0), record::Embedded("", &Samples::series, 1),
                        record::Embedded("", &Samples::anomalies, 2));
  }
  friend bool operator==(const Samples&, const Samples&) = default;
};
state::OutcomeOr Apply(state::Effects& effects, const Samples& samples);

}  // namespace konsul::anomaly

#endif  // KONSUL_CORE_ANOMALY_STORE_SERIES_H_
