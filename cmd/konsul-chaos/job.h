// An experiment as the command line names and changes it. All functions block.
#ifndef KONSUL_CMD_KONSUL_CHAOS_JOB_H_
#define KONSUL_CMD_KONSUL_CHAOS_JOB_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "chaos/experiment.h"
#include "chaos/results/run_result.h"
#include "cmd/flags/flags.h"
#include "sim/scenarios/scenarios.h"

namespace konsul::chaos::cli {

inline constexpr uint64_t kJobsMax = 256;
inline constexpr uint64_t kRunsMax = 1'000'000'000;

struct Job {
  Experiment experiment;  // -mode is not applied to it, since that would change what a seed does
  std::vector<std::string> notes;
  bool sim = false;
  bool real = false;
  uint64_t seed = 0;
  uint64_t jobs = 1;
  std::string directory;  // still contains ${seed}
  std::string mutant;
  std::string konsul;     // empty if not found
  std::string arguments;  // of `chaos run`, quoted for a shell, without mode, seed and runs

  // With a mode that includes real clusters. InvalidArgument if the parser refuses it then.
  absl::StatusOr<Experiment> ForRealCluster() const;
  // The command that repeats one run.
  std::string Repeat(World world, uint64_t run_seed) const;
  // The directory that holds sim/ and real/.
  std::string Directory(uint64_t run_seed) const;
  // The directory that holds the results of all seeds.
  std::string Root() const;
};

// chaos/experiments/*.yaml, ascending by name.
const std::vector<scenarios::Scenario>& Shipped();

// `name` is a file, a shipped experiment or a simulator scenario, tried in this order. Errors are
// for the user, one per line.
absl::StatusOr<Job> LoadJob(const std::string& name, const flags::Parsed& parsed);

// The value of a flag, from `low` to `high`, or `fallback` without it.
absl::StatusOr<uint64_t> Number(const flags::Parsed& parsed, const char* flag, uint64_t low,
                                uint64_t high, uint64_t fallback);

uint64_t RandomSeed();

// Resolves the token and TLS settings as konsulctl does and sets the CONSUL_* variables to them,
// which is where chaos::real reads them.
absl::Status ExportCredentials(const flags::Parsed& parsed);

}  // namespace konsul::chaos::cli

#endif  // KONSUL_CMD_KONSUL_CHAOS_JOB_H_
