// konsul-sim mutants: are the planted bugs found, by whom, and at what price?
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <ctime>
#include <numeric>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "cmd/konsul-sim/search.h"
#include "core/base/check.h"
#include "sim/cluster/runner.h"
#include "sim/gossip/trial.h"
#include "sim/mutants/mutants.h"

namespace konsul::simulator {
namespace {

using mutants::Mutant;

int List() {
  for (const Mutant& mutant : mutants::All()) {
    std::printf("%-26s %s%s\n", mutant.name.c_str(), mutant.what.c_str(),
                mutant.available() ? "" : " (not in this build)");
  }
  if (!mutation::kCompiledIn) std::printf("For all of them: cmake --preset dev\n");
  return 0;
}

int Usage(absl::string_view text) {
  std::fprintf(stderr, "konsul-sim: %s\n", std::string(text).c_str());
  return kExitUsage;
}

// What looking for one bug came to, over all scenarios that were tried.
struct SearchOutcome {
  SearchResult found;    // of the last scenario
  std::string scenario;  // its name
  uint64_t seed = 0;     // that shows it
  uint64_t seeds = 0;
  int64_t simulated_ns = 0;
  double processor_seconds = 0;
  // The seed fails without the bug as well: something else was found.
  bool dirty = false;
};

// In this process: a pool is small.
void SearchPools(const Mutant& mutant, const sim::PoolTrial& trial, uint64_t seeds,
                 SearchOutcome& outcome) {
  const std::clock_t began = std::clock();
  mutants::Activate(mutant);
  while (!outcome.found.failed && outcome.seed < seeds) {
    const sim::PoolVerdict verdict = trial.run(++outcome.seed);
    ++outcome.seeds;
    outcome.simulated_ns += verdict.simulated.count();
    outcome.found.finding = verdict.finding;
    outcome.found.failed = !verdict.finding.empty();
  }
  mutants::Activate({.kind = Mutation::kNone});
  outcome.dirty = outcome.found.failed && !trial.run(outcome.seed).finding.empty();
  outcome.processor_seconds += static_cast<double>(std::clock() - began) / CLOCKS_PER_SEC;
}

SearchOutcome SearchFor(const Mutant& mutant, SearchPlan plan, bool unchecked) {
  SearchOutcome outcome;
  plan.mutant = unchecked ? Unchecked(mutant.name) : mutant.name;
  plan.twice_every = mutant.nondeterminism ? 1 : 0;
  for (const std::string& name : mutant.scenarios) {
    if (const sim::PoolTrial* trial = sim::FindPoolTrial(name)) {
      outcome.scenario = name;
      SearchPools(mutant, *trial, plan.seeds, outcome);
      return outcome;
    }
    const auto scenario = LoadScenario(name);
    KONSUL_CHECK(scenario.ok(), scenario.status().ToString());
    plan.scenarios = {&*scenario};
    outcome.scenario = name;
    outcome.found = RunSearch(plan, /*quiet=*/true);
    outcome.seeds += outcome.found.done;
    outcome.simulated_ns += outcome.found.simulated_ns;
    outcome.processor_seconds += outcome.found.processor_seconds;
    if (outcome.found.interrupted) break;
    if (!outcome.found.failed) continue;
    outcome.seed = plan.SeedOf(outcome.found.run);
    SearchPlan again = plan;
    again.mutant = unchecked ? Unchecked("") : "";
    again.start = outcome.seed;
    again.seeds = again.jobs = 1;
    outcome.dirty = RunSearch(again, /*quiet=*/true).failed;
    break;
  }
  return outcome;
}

// A planted bug that ends the process is found, but by nobody who could tell what it is.
bool FoundByOracle(const SearchOutcome& outcome, bool unchecked) {
  const bool died = outcome.found.verdict == kExitCrash &&
                    !absl::StartsWith(outcome.found.finding, "server-exit:");
  return outcome.found.failed && !outcome.dirty && !(unchecked && died);
}

std::string OracleOf(const SearchOutcome& outcome) {
  const std::string& finding = outcome.found.finding;
  return outcome.found.failed ? finding.substr(0, finding.find(':')) : "NOT FOUND";
}

// The results as a Markdown table.
class Page {
 public:
  void Begin() const {
    std::printf(
        "| planted bug | what it does | seen in | first oracle | scenario | seed | seeds | "
        "simulated "
        "s | processor s |\n|---|---|---|---|---|---|---|---|---|\n");
  }

  void Add(const Mutant& mutant, const SearchOutcome& outcome) {
    std::printf("| `%s` | %s | %s | %s | %s | %llu | %llu | %.0f | %.1f |\n", mutant.name.c_str(),
                mutant.what.c_str(), mutant.seen_in, OracleOf(outcome).c_str(),
                outcome.scenario.c_str(), static_cast<unsigned long long>(outcome.seed),
                static_cast<unsigned long long>(outcome.seeds),
                static_cast<double>(outcome.simulated_ns) / 1e9, outcome.processor_seconds);
    std::fflush(stdout);
    seconds_.push_back(outcome.processor_seconds);
    if (outcome.found.failed && !outcome.dirty) ++found_;
  }

  void End() {
    if (seconds_.empty()) return;
    std::sort(seconds_.begin(), seconds_.end());
    std::printf(
        "\n%zu of %zu found. Processor seconds: median %.1f, at most %.1f, together %.1f.\n",
        found_, seconds_.size(), seconds_[seconds_.size() / 2], seconds_.back(),
        std::accumulate(seconds_.begin(), seconds_.end(), 0.0));
  }

 private:
  std::vector<double> seconds_;
  size_t found_ = 0;
};

void PrintOutcome(const Mutant& mutant, const SearchOutcome& outcome) {
  std::printf(
      "%-26s %-22s %-13s %6llu %6llu %9.0f s %8.1f s   %s\n", mutant.name.c_str(),
      OracleOf(outcome).c_str(), outcome.scenario.c_str(),
      static_cast<unsigned long long>(outcome.seed), static_cast<unsigned long long>(outcome.seeds),
      static_cast<double>(outcome.simulated_ns) / 1e9, outcome.processor_seconds, mutant.seen_in);
  if (outcome.dirty) {
    std::printf("    THIS SEED FAILS WITHOUT IT, TOO: %s\n",
                RepeatCommand(outcome.scenario, outcome.seed, "").c_str());
  }
  std::fflush(stdout);
}

}  // namespace

int MutantsCommand(const flags::Parsed& parsed) {
  if (!parsed.GetBool("search")) return List();
  const bool unchecked = parsed.GetBool("without-checks");
  const std::string only = parsed.positional.empty() ? "" : parsed.positional[0];
  if (const absl::Status status = CheckMutant(unchecked ? Unchecked(only) : only); !status.ok()) {
    return Usage(status.message());
  }
  SearchPlan plan;
  plan.seeds = 500;
  plan.jobs = static_cast<uint64_t>(std::max<int64_t>(1, sysconf(_SC_NPROCESSORS_ONLN)));
  if (const absl::Status status =
          ReadNumbers(parsed, {{"seeds", &plan.seeds}, {"jobs", &plan.jobs}});
      !status.ok()) {
    return Usage(status.message());
  }
  const Scratch scratch;
  plan.scratch = scratch.root();
  const bool markdown = parsed.GetBool("markdown");
  Page page;
  if (markdown) {
    page.Begin();
  } else {
    std::printf("%-26s %-22s %-13s %6s %6s %11s %10s   %s\n", "planted bug", "first oracle",
                "scenario", "seed", "seeds", "simulated", "processor", "seen in");
  }
  int hidden = 0;
  for (const Mutant& mutant : mutants::All()) {
    if (only.empty() ? !mutant.available() : mutant.name != only) continue;
    const SearchOutcome outcome = SearchFor(mutant, plan, unchecked);
    if (outcome.found.interrupted) return 130;
    if (markdown) {
      page.Add(mutant, outcome);
    } else {
      PrintOutcome(mutant, outcome);
    }
    if (!FoundByOracle(outcome, unchecked)) ++hidden;
  }
  if (markdown) page.End();
  if (hidden > 0) std::printf("%d of them were not found by an oracle\n", hidden);
  return hidden == 0 ? 0 : 1;
}

}  // namespace konsul::simulator
