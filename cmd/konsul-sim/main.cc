// konsul-sim: complete clusters in virtual time, broken on purpose.
#include <cstdio>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "cmd/flags/flags.h"
#include "cmd/flags/nearest.h"
#include "cmd/konsul-sim/common.h"
#include "sim/scenarios/scenarios.h"

namespace konsul::simulator {
namespace {

constexpr char kUsage[] =
    R"(Usage: konsul-sim COMMAND [ARGUMENTS]

Runs complete Konsul servers (HTTP, RPC, Raft, log, state store) and clients on
one thread in virtual time, injects partitions, crashes and power failures, and
checks the results. A seed produces the same events on every machine and build.

  run [SCENARIO] --seed N     run one seed; print verdict, trace hash and summary
  search [SCENARIO] --seeds N run seeds on all CPUs until one fails; the last line is the
                              command to reproduce it. "all": every searchable scenario
  replay BUNDLE               rerun a bundle and check that it matches;
                              --until EVENT, --diff OTHER
  shrink BUNDLE|SCENARIO      reduce a failing run to a minimal experiment that fails the
                              same oracle; -o min.yaml
  crash-images [WORKLOAD]     record a server's disk and test recovery from every state a
                              power failure could leave; --bound N, --json
  gossip [TRIAL]              simulate gossip-only pools, --seeds N per trial;
                              --experiment: tables of the Lifeguard paper's experiments
  trials [TRIAL|AREA]         check single components against models, --seeds N per
                              trial; --list
  scenarios                   list the built-in scenarios
  mutants [NAME]              list the planted bugs; --search tests all (or NAME) and
                              reports what detected each

SCENARIO is a built-in scenario or the path of an experiment file
(docs/reference/experiment.md). Default: "default".

  konsul-sim run --seed 7
  konsul-sim run five --seed 7 --schedule --trace /tmp/trace.jsonl
  konsul-sim run five --seed 7 --html /tmp/run.html
  konsul-sim search --seeds 1000 --jobs 4
  konsul-sim search five --seeds 500 --mutant commit-older-term
  konsul-sim shrink konsul-sim-five-7.bundle.yaml -o min.yaml

Exit codes: 0 pass, 1 safety violation, 2 usage or scenario error, 3 liveness
violation after healing, 4 nondeterministic run or replay, 5 fatal server error
or failed assertion, 6 rare path not covered (search --cover), 130 interrupted.
`shrink` exits with 0 after writing its result, 2 if there is nothing to shrink.
)";

const std::vector<flags::Flag>& RunFlags() {
  using flags::Kind;
  static const auto* const all = new std::vector<flags::Flag>{
      {"seed", Kind::kString, "N", "Seed to run. Default: the scenario's seed, or a random one."},
      {"trace", Kind::kString, "FILE",
       "Write every event as a JSON line. Does not affect the run."},
      {"html", Kind::kString, "FILE",
       "Visualise the run as a self-contained HTML page. Does not affect the run."},
      {"schedule", Kind::kBool, "", "Print the fault schedule even if the run passes."},
      {"bundle", Kind::kString, "FILE",
       "File to save a failed run to; empty disables. Default: "
       "konsul-sim-SCENARIO-SEED.bundle.yaml."},
      {"schedule-out", Kind::kString, "FILE",
       "Write the run's exact fault schedule as an experiment file."},
      {"operations", Kind::kBool, "", "Include client and operator actions in --schedule-out."},
      {"log", Kind::kBool, "", "Stream server logs to standard error."},
      {"json", Kind::kBool, "", "Print the result as one line of JSON."},
      {"mutant", Kind::kString, "NAME",
       "Enable a planted bug (see konsul-sim mutants). NAME+unchecked also disables server "
       "assertions, in builds of the mutants preset."},
  };
  return *all;
}

const std::vector<flags::Flag>& SearchFlags() {
  using flags::Kind;
  static const auto* const all = new std::vector<flags::Flag>{
      {"seeds", Kind::kString, "N", "Number of seeds. Default: set by the scenario."},
      {"start", Kind::kString, "N", "First seed. Default: 1."},
      {"jobs", Kind::kString, "N", "Parallel processes. Default: one per CPU."},
      {"bundle", Kind::kString, "FILE",
       "File to save a failed run to; empty disables. Default: "
       "konsul-sim-SCENARIO-SEED.bundle.yaml."},
      {"until-found", Kind::kBool, "", "Search until a run fails."},
      {"for", Kind::kString, "DURATION",
       "Start no runs after this time (60s, 5m). The only limit unless --seeds is set."},
      {"index", Kind::kString, "I",
       "Zero-based shard of --count to run. Also read from KONSUL_SEARCH_INDEX, a Kubernetes "
       "indexed job or a Slurm job array."},
      {"count", Kind::kString, "N",
       "Number of shards. Also read from KONSUL_SEARCH_COUNT or a Slurm job array."},
      {"twice-every", Kind::kString, "N",
       "Repeat every Nth run to check determinism. Default: 50."},
      {"coverage", Kind::kBool, "",
       "Report which faults hit which servers and when, and hit counts of rare paths."},
      {"cover", Kind::kBool, "", "Exit with 6 if a rare path was never taken."},
      {"json", Kind::kBool, "", "Print the result as one line of JSON."},
      {"mutant", Kind::kString, "NAME",
       "Enable a planted bug (see konsul-sim mutants). NAME+unchecked also disables server "
       "assertions, in builds of the mutants preset."},
  };
  return *all;
}

const std::vector<flags::Flag>& ReplayFlags() {
  using flags::Kind;
  static const auto* const all = new std::vector<flags::Flag>{
      {"until", Kind::kString, "EVENT",
       "Stop after this trace event and print each server's state."},
      {"diff", Kind::kString, "OTHER",
       "Print the first event that differs from another bundle, scenario or seed."},
  };
  return *all;
}

const std::vector<flags::Flag>& ShrinkFlags() {
  using flags::Kind;
  static const auto* const all = new std::vector<flags::Flag>{
      {"o", Kind::kString, "FILE", "Output experiment file. Default: min.yaml."},
      {"for", Kind::kString, "DURATION",
       "Time limit; the output states whether it is minimal. Default: 10m."},
      {"memory", Kind::kString, "SIZE",
       "Memory limit of each attempt; one that exceeds it is discarded. Default: 1GiB."},
      {"seed", Kind::kString, "N", "Seed of the scenario to shrink."},
      {"jobs", Kind::kString, "N", "Parallel processes. Default: one per CPU."},
      {"mutant", Kind::kString, "NAME",
       "Enable a planted bug (see konsul-sim mutants). NAME+unchecked also disables server "
       "assertions, in builds of the mutants preset."},
  };
  return *all;
}

int ListScenarios() {
  for (const scenarios::Scenario& scenario : scenarios::All()) {
    std::printf("%-10s %s\n", scenario.name.c_str(), scenario.Summary().c_str());
  }
  return 0;
}

const std::vector<flags::Flag>& MutantsFlags() {
  using flags::Kind;
  static const auto* const all = new std::vector<flags::Flag>{
      {"search", Kind::kBool, "", "Search for each mutant in this build."},
      {"without-checks", Kind::kBool, "",
       "Disable server assertions, so that only oracles detect the bug."},
      {"markdown", Kind::kBool, "", "Print the search results as a Markdown table."},
      {"seeds", Kind::kString, "N", "Maximum seeds per scenario. Default: 500."},
      {"jobs", Kind::kString, "N", "Parallel processes. Default: one per CPU."},
  };
  return *all;
}

const std::vector<flags::Flag>& CrashImagesFlags() {
  using flags::Kind;
  static const auto* const all = new std::vector<flags::Flag>{
      {"bound", Kind::kString, "N",
       "Maximum images per crash point; larger sets are sampled. Default: 256."},
      {"seed", Kind::kString, "N", "Seed for sampling and fiber scheduling. Default: 1."},
      {"json", Kind::kBool, "", "Print the result as one line of JSON."},
      {"mutant", Kind::kString, "NAME", "Enable a planted bug (see konsul-sim mutants)."},
  };
  return *all;
}

const std::vector<flags::Flag>& GossipFlags() {
  using flags::Kind;
  static const auto* const all = new std::vector<flags::Flag>{
      {"seeds", Kind::kString, "N", "Runs per trial. Default: 100."},
      {"start", Kind::kString, "N", "First seed. Default: 1."},
      {"experiment", Kind::kBool, "",
       "Measure false positives, traffic and detection with and without the Lifeguard extensions, "
       "--seeds times (default: 1). Takes minutes."},
      {"grow", Kind::kString, "N",
       "Measure convergence time and per-member cost for N members started within 30 seconds. "
       "2,000 take 90 CPU seconds, 5,000 far more; memory is N * N * 0.4 KB."},
      {"crowd", Kind::kString, "N",
       "Measure failure detection among N members: five real servers, and a model of the agents. "
       "100,000 take a minute."},
      {"mutant", Kind::kString, "NAME", "Enable a planted bug (see konsul-sim mutants)."},
  };
  return *all;
}

const std::vector<flags::Flag>& TrialsFlags() {
  using flags::Kind;
  static const auto* const all = new std::vector<flags::Flag>{
      {"seeds", Kind::kString, "N", "Runs per trial. Default: 100."},
      {"start", Kind::kString, "N", "First seed. Default: 1."},
      {"list", Kind::kBool, "", "List the trials instead of running them."},
  };
  return *all;
}

int WithFlags(const std::vector<flags::Flag>& known, const std::vector<std::string>& args,
              int (*command)(const flags::Parsed&)) {
  const absl::StatusOr<flags::Parsed> parsed = flags::Parse(known, args);
  if (!parsed.ok()) {
    std::fprintf(stderr, "konsul-sim: %s\n", std::string(parsed.status().message()).c_str());
    return kExitUsage;
  }
  if (parsed->help) {
    std::printf("%s\nFlags:\n%s", kUsage, flags::Help(known).c_str());
    return 0;
  }
  if (parsed->positional.size() > 1) {
    std::fprintf(stderr, "konsul-sim: one at a time, not also \"%s\"\n",
                 parsed->positional[1].c_str());
    return kExitUsage;
  }
  return command(*parsed);
}

int Main(const std::vector<std::string>& args) {
  const std::string command = args.empty() ? "" : args[0];
  const std::vector<std::string> rest(args.empty() ? args.end() : args.begin() + 1, args.end());
  if (command == "run") return WithFlags(RunFlags(), rest, &RunCommand);
  if (command == "search") return WithFlags(SearchFlags(), rest, &SearchCommand);
  if (command == "replay") return WithFlags(ReplayFlags(), rest, &ReplayCommand);
  if (command == "shrink") return WithFlags(ShrinkFlags(), rest, &ShrinkCommand);
  if (command == "crash-images") return WithFlags(CrashImagesFlags(), rest, &CrashImagesCommand);
  if (command == "gossip") return WithFlags(GossipFlags(), rest, &GossipCommand);
  if (command == "trials") return WithFlags(TrialsFlags(), rest, &TrialsCommand);
  if (command == "scenarios") return ListScenarios();
  if (command == "mutants") return WithFlags(MutantsFlags(), rest, &MutantsCommand);
  const bool help =
      command == "help" || command == "-h" || command == "-help" || command == "--help";
  if (help) {
    std::printf("%s", kUsage);
    return 0;
  }
  const std::vector<std::string> commands = {"run",          "search", "replay",    "shrink",
                                             "crash-images", "gossip", "scenarios", "mutants",
                                             "trials",       "help"};
  const std::string problem = command.empty()
                                  ? ""
                                  : absl::StrCat("konsul-sim: unknown command \"", command, "\"",
                                                 flags::DidYouMean(command, commands), "\n\n");
  std::fprintf(stderr, "%s%s", problem.c_str(), kUsage);
  return kExitUsage;
}

}  // namespace
}  // namespace konsul::simulator

int main(int argc, char** argv) {
  return konsul::simulator::Main(std::vector<std::string>(argv + 1, argv + argc));
}
