// Runs the detectors of one namespace, and stores its series and anomalies. The leader's task owns
// it for one term, and replaces it after an error. Functions that return a status suspend; their
// errors are those of api::FrozenTables and server::Consensus.
#ifndef KONSUL_CORE_ANOMALY_MONITOR_H_
#define KONSUL_CORE_ANOMALY_MONITOR_H_

#include <deque>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/anomaly/model/detector.h"
#include "core/anomaly/store/series.h"
#include "core/api/node.h"

namespace konsul::anomaly {

inline constexpr size_t kSeriesMax = 10'000, kSeriesInNamespaceMax = 2000;
inline constexpr size_t kSeriesGuaranteed = 32;  // of a namespace, whatever the others use

// Repeats `write` for up to a minute while the leader is overloaded: an error discards samples, and
// the overload may be the anomaly in them. Returns the last result.
absl::Status RetryOverload(const api::Node& node, absl::FunctionRef<absl::Status()> write);

class Monitor;

// A runtime of the root.
struct Monitors final : api::Runtime {
  explicit Monitors(api::Node&) {}
  void AppendMetrics(std::vector<api::Reading>& out) override;

  std::map<uint64_t, const Monitor*> all;  // by namespace ID
  size_t series = 0;
  double detected = 0;
};

class Monitor {
 public:
  explicit Monitor(api::Node& node);
  ~Monitor();
  Monitor(const Monitor&) = delete;
  Monitor& operator=(const Monitor&) = delete;

  absl::Status Load();
  bool Has(const Watch& query) const;
  // Takes at most one sample in each interval. NaN is a gap. `history` precedes a series' first
  // one.
  void Add(const Watch& watch, const std::string& service, const std::string& metric, double value,
           uint64_t now, const std::string& instance = "", const Track& history = {});
  // After a watch's samples. An empty error clears it.
  void SetError(const std::string& watch, std::string error);
  void Delete(std::string key) { rows_.push_back({std::move(key)}); }
  // Ends a round. Deletes the series that are no longer watched.
  absl::Status Store(const std::vector<Watch>& watches, uint64_t now);

 private:
  friend struct Monitors;
  struct Live {
    Series unsent;
    Detector detector = {};
    uint64_t saved = 0;              // the samples of the stored detector
    uint64_t sampled = 0, seen = 0;  // when it last had a sample, and a value
    double sum = 0, count = 0;       // of the present hour
    std::unique_ptr<Anomaly> open = nullptr;
    int normal = 0;  // samples in a row, of the open anomaly
    bool urgent = false;
  };

  void Judge(Live& live, double value, uint64_t now, const std::string& instance);
  void End(Live& live, uint64_t now);
  absl::Status Send(size_t least);
  absl::Status Recommend(const std::vector<Watch>& watches, uint64_t now);

  api::Node& node_;
  Monitors& shared_;
  const Instant began_ = node_.env.clock.Now();
  std::map<std::string, Live> series_;      // by SeriesKey
  std::map<std::string, std::string> ids_;  // of the stored anomalies; with the series of open ones
  std::map<std::string, uint64_t> replicas_;  // by SeriesKey
  record::Texts errors_;                      // by watch
  std::set<std::string> full_;                // watches that lacked room since their last SetError
  std::string cursor_;                        // the last series that was stored in its turn
  uint64_t stored_ = 0, recommended_ = 0;     // times
  std::deque<Samples::Row> rows_;
  std::deque<Anomaly> anomalies_;
  std::vector<Series> tracks_;
};

}  // namespace konsul::anomaly

#endif  // KONSUL_CORE_ANOMALY_MONITOR_H_
