// Adds up the simulated seeds of an experiment. Pure.
#ifndef KONSUL_CMD_KONSUL_CHAOS_TALLY_H_
#define KONSUL_CMD_KONSUL_CHAOS_TALLY_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "chaos/results/summary.h"

namespace konsul::chaos::cli {

// What a worker reports of one seed.
struct SeedResult {
  Summary summary;
  checkers::Measurements measurements;
  std::vector<Injection> skipped;  // only `fault` and `why`

  static SeedResult Of(const RunResult& result);
  // Between processes of one program.
  std::string Encode() const;
  static absl::StatusOr<SeedResult> Decode(const std::string& text);

  // Later seeds are not run.
  bool EndsSearch() const;
};

class Tally {
 public:
  // In the order of the seeds, up to the first that ends the search.
  void Add(const SeedResult& seed);
  uint64_t runs() const { return runs_; }

  // The outcome of the seed that ended the search, or else of the first conclusive one, with the
  // effects and measurements of all. A fault that had no effect in any seed makes a pass
  // inconclusive. Experiment, world, start, wall time and repeat command are not set.
  Summary Total() const;

 private:
  Summary shown_;
  uint64_t runs_ = 0;
  uint64_t inconclusive_ = 0;
  int64_t elapsed_ns_ = 0;
  std::vector<Effect> effects_;
  std::vector<Injection> skipped_;  // at most one per fault
  Histogram failover_, reads_, writes_;
};

}  // namespace konsul::chaos::cli

#endif  // KONSUL_CMD_KONSUL_CHAOS_TALLY_H_
