// konsul-sim trials: runs seeds of the component trials (sim/trials/trial.h).
#include <cstdio>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cmd/konsul-sim/common.h"
#include "sim/trials/trial.h"

namespace konsul::simulator {
namespace {

constexpr int kExitFinding = 1;
constexpr int kExitNondeterminism = 4;
constexpr uint64_t kTwiceEvery = 50;

// The trial of this name, or those of this area; all if the name is empty.
std::vector<sim::Trial> Select(const std::string& name) {
  std::vector<sim::Trial> found;
  for (const auto area : {&sim::RaftTrials, &sim::ServerTrials, &sim::StateTrials,
                          &sim::StorageTrials, &sim::GossipTrials, &sim::AgentTrials,
                          &sim::CatalogTrials, &sim::AclTrials, &sim::FederationTrials}) {
    for (const sim::Trial& trial : area()) {
      if (name.empty() || trial.name == name || absl::StartsWith(trial.name, name + "-")) {
        found.push_back(trial);
      }
    }
  }
  return found;
}

struct Checked {
  uint64_t checks = 0;
  std::set<std::string> oracles;
};

// Prints a failure and returns its exit code, or returns 0.
int RunSeed(const sim::Trial& trial, uint64_t seed, Scratch& scratch, Checked& checked) {
  sim::TrialRun run(seed, scratch.Fresh());
  trial.run(run);
  checked.checks += run.checks();
  checked.oracles.insert(run.oracles().begin(), run.oracles().end());
  int code = kExitFinding;
  std::string finding = run.checks() == 0 ? "trial: nothing was checked" : run.finding();
  if (finding.empty() && seed % kTwiceEvery == 2) {
    sim::TrialRun again(seed, scratch.Fresh());
    trial.run(again);
    if (again.checks() != run.checks() || again.notes() != run.notes()) {
      code = kExitNondeterminism;
      finding = "determinism: a second run of this seed differs";
    }
  }
  if (finding.empty()) return 0;
  std::puts("failed");
  for (const std::string& note : run.notes()) std::printf("before    %s\n", note.c_str());
  std::puts(absl::StrCat("finding   ", finding, "\nrepeat    konsul-sim trials ", trial.name,
                         " --start ", seed, " --seeds 1")
                .c_str());
  return code;
}

}  // namespace

int TrialsCommand(const flags::Parsed& parsed) {
  uint64_t seeds = 100;
  uint64_t start = 1;
  const std::string name = parsed.positional.empty() ? "" : parsed.positional[0];
  const std::vector<sim::Trial> trials = Select(name);
  absl::Status status = ReadNumbers(parsed, {{"seeds", &seeds}, {"start", &start}});
  if (trials.empty() && !name.empty()) {
    status = absl::NotFoundError(
        absl::StrCat("no trial or area \"", name, "\"; see konsul-sim trials --list"));
  }
  if (!status.ok()) {
    std::fprintf(stderr, "konsul-sim: %s\n", std::string(status.message()).c_str());
    return kExitUsage;
  }
  if (parsed.GetBool("list")) {
    for (const sim::Trial& trial : trials) std::printf("%-24s %s\n", trial.name, trial.what);
    return 0;
  }
  Scratch scratch;
  for (const sim::Trial& trial : trials) {
    // Named first, since a failed assertion ends the process.
    std::printf("%-24s ", trial.name);
    std::fflush(stdout);
    Checked checked;
    for (uint64_t done = 0; done < seeds; ++done) {
      if (const int code = RunSeed(trial, start + done, scratch, checked); code != 0) return code;
    }
    std::puts(absl::StrCat(seeds, " seeds, ", checked.checks,
                           " checks: ", absl::StrJoin(checked.oracles, ", "))
                  .c_str());
  }
  std::puts(absl::StrCat(trials.size() * seeds, " passed, 0 failed").c_str());
  return 0;
}

}  // namespace konsul::simulator
