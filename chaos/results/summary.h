// The content of result.json: one real run, or all simulated seeds of an experiment. Pure.
// Format: docs/reference/chaos-results.md.
#ifndef KONSUL_CHAOS_RESULTS_SUMMARY_H_
#define KONSUL_CHAOS_RESULTS_SUMMARY_H_

#include <boost/json/value.hpp>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "chaos/results/run_result.h"

namespace konsul::chaos {

inline constexpr size_t kFindingsMax = 16;
inline constexpr size_t kFindingBytesMax = 8 << 10;
inline constexpr size_t kReasonBytesMax = 512;

// Percentiles are rounded to three significant digits.
struct Distribution {
  uint64_t count = 0;
  int64_t p50_ns = 0;
  int64_t p99_ns = 0;
  int64_t max_ns = 0;
};

// Durations of any number of runs in bounded memory: 900 buckets per decade.
class Histogram {
 public:
  void Add(const std::vector<Duration>& samples);
  Distribution Summarize() const;

 private:
  std::map<int64_t, uint64_t> buckets_;
  uint64_t count_ = 0;
};

struct Summary {
  std::string experiment;
  World world = World::kSim;
  std::optional<Verdict> verdict;  // absent while the run lasts
  std::string reason;
  uint64_t seed = 0;  // of the run that the report, journal and history show
  uint64_t runs = 0;
  uint64_t inconclusive_runs = 0;
  std::string backend;
  std::string started;  // RFC 3339 in UTC with milliseconds, so it sorts as text
  int64_t wall_ns = 0;
  int64_t elapsed_ns = 0;  // on the cluster's clock, summed over the runs
  std::string repeat;
  std::vector<checkers::Finding> findings;
  std::vector<std::string> checked;
  std::vector<std::string> unchecked;
  std::vector<Effect> effects;
  Distribution failover;
  Distribution read_latency;
  Distribution write_latency;
};

const char* WorldName(World world);
// "running" without a verdict.
const char* VerdictName(std::optional<Verdict> verdict);

// Copies the outcome of one run into `summary`, cutting reason and findings to their limits.
void Record(const RunResult& result, Summary& summary);

// Replaces bytes that are not UTF-8 with U+FFFD.
std::string ValidUtf8(absl::string_view text);

// Every string in the result is valid UTF-8.
boost::json::value ToJson(const Summary& summary);
// Ignores unknown keys. InvalidArgument names the first missing or mistyped one.
absl::StatusOr<Summary> SummaryFromJson(const boost::json::value& json);
absl::StatusOr<Summary> ParseSummary(absl::string_view text);

}  // namespace konsul::chaos

#endif  // KONSUL_CHAOS_RESULTS_SUMMARY_H_
