// konsul-sim shrink: the smallest experiment in which the same oracle fires.
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <functional>
#include <string>

#include "absl/strings/str_cat.h"
#include "chaos/values.h"
#include "chaos/write.h"
#include "cmd/konsul-sim/bundle.h"
#include "cmd/konsul-sim/common.h"
#include "cmd/konsul-sim/explicit.h"
#include "cmd/konsul-sim/shrink.h"
#include "cmd/konsul-sim/shrink_variants.h"
#include "core/base/status.h"
#include "sim/cluster/runner.h"

namespace konsul::simulator {
namespace {

int Usage(const absl::Status& status) {
  std::fprintf(stderr, "konsul-sim: %s\n", std::string(status.message()).c_str());
  return kExitUsage;
}

// The run that is to be shrunk.
struct Start {
  chaos::Experiment experiment;  // with its seed
  std::string mutant;
};

absl::StatusOr<Start> StartOf(const flags::Parsed& parsed) {
  Start out;
  const std::string what = parsed.positional.empty() ? "" : parsed.positional[0];
  const absl::StatusOr<std::string> text = ReadFile(what);
  if (text.ok() && IsBundle(*text)) {
    KONSUL_ASSIGN_OR_RETURN(const Bundle bundle, ParseBundle(*text, what));
    KONSUL_ASSIGN_OR_RETURN(out.experiment, cluster::ParseExperiment(bundle.experiment, what));
    out.experiment.seed = bundle.seed;
    out.mutant = bundle.mutant;
  } else {
    KONSUL_ASSIGN_OR_RETURN(const Scenario scenario, LoadScenario(what));
    out.experiment = scenario.experiment;
  }
  if (parsed.Has("mutant")) out.mutant = parsed.Get("mutant");
  if (parsed.Has("seed")) {
    out.experiment.seed = flags::ParseNumber(parsed.Get("seed"), 0, UINT64_MAX);
    if (!out.experiment.seed.has_value()) {
      return absl::InvalidArgumentError(
          absl::StrCat("--seed must be a whole number, not \"", parsed.Get("seed"), "\""));
    }
  }
  if (!out.experiment.seed.has_value()) {
    return absl::InvalidArgumentError("which run is to be shrunk? Say --seed N, or give a bundle");
  }
  return out;
}

// What came of one run.
struct RunResult {
  std::string oracle;
  std::string finding;
  chaos::Experiment explicit_one;
};

RunResult RunOnce(const chaos::Experiment& experiment, const std::string& scratch_root) {
  Scratch scratch(scratch_root);
  cluster::RunOptions options;
  options.seed = *experiment.seed;
  options.scratch = scratch.Fresh();
  const cluster::Report report = cluster::RunExperiment(experiment, options);
  RunResult first_run;
  if (!report.findings.empty()) {
    first_run.oracle = report.findings[0].oracle;
    first_run.finding = report.findings[0].text;
  }
  first_run.explicit_one =
      WithTunables(ExplicitExperiment(experiment, report, /*operations=*/true), report);
  return first_run;
}

std::string Sizes(const Size& size) {
  return absl::StrCat(size.faults, " faults, ", size.operations, " operations, ", size.turns,
                      " operator turns, ", size.servers, " servers, ", size.clients, " clients");
}

// Everything explicit; where that is another run after all, operations stay drawn.
absl::StatusOr<chaos::Experiment> Explicit(const RunResult& first_run, Trials& trials) {
  const chaos::Experiment& all = first_run.explicit_one;
  chaos::Experiment drawn = all;
  for (chaos::Workload& workload : drawn.workloads) workload.steps.reset();
  // Listed turns change when the operator acts after healing. Without them, the run is the same.
  chaos::Experiment same = drawn;
  same.op.turns.reset();
  const auto which =
      trials.First({[&all] { return all; }, [&drawn] { return drawn; }, [&same] { return same; }},
                   first_run.oracle);
  if (which.has_value()) return *which == 0 ? all : *which == 1 ? drawn : same;
  return absl::InternalError("the explicit schedule is another run than the seed's");
}

// Candidates, before a dense history is left for a sparser one.
constexpr uint64_t kCandidatesMax = 600;
// With a sparse one, before the next one gets its turn.
constexpr uint64_t kVariantCandidatesMax = 2500;

// What was made smaller, and what came of it.
struct Result {
  chaos::Experiment start;
  chaos::Experiment min;
  bool certified = false;
  std::string variant;  // when it is not the run that was given: which one it is
};

// Called after each run, for a progress line.
using Progress = std::function<void(const std::string& stage, const chaos::Experiment& best)>;

Result ShrinkOne(const chaos::Experiment& start, const std::string& oracle, Trials& trials,
                 uint64_t candidates_max, const Progress& progress) {
  Shrink shrink(start, oracle, trials);
  if (candidates_max > 0) shrink.LimitCandidates(candidates_max);
  trials.after = [&] { progress(shrink.stage(), shrink.best()); };
  Result result{.start = start, .min = shrink.Run(), .certified = false, .variant = ""};
  result.certified = !trials.out_of_time() && !shrink.gave_up();
  trials.after = nullptr;
  return result;
}

std::string Describe(const chaos::Experiment& variant, const chaos::Experiment& scenario) {
  return absl::StrCat("seed ", *variant.seed, " of the same scenario with ",
                      variant.datacenters[0].clients, " clients, ", variant.faults.size(), " of ",
                      scenario.faults.size(), " kinds of faults, operations ",
                      variant.workloads[0].interval / scenario.workloads[0].interval,
                      " times as rare");
}

bool IsBetter(const Result& a, const Result& b) {
  if (a.certified != b.certified) return a.certified;
  return ToRead(SizeOf(a.min)) < ToRead(SizeOf(b.min));
}

// The first variant of the run that shrinks to something readable, or else the smallest result;
// nothing when there are no variants.
std::optional<Result> ShrinkVariant(const Start& start, const std::string& oracle, Trials& trials,
                                    const std::string& scratch, const Progress& progress) {
  trials.after = [&] { progress("sparser runs", start.experiment); };
  std::optional<Result> best;
  for (const auto& variant : SparsestVariants(start.experiment, oracle, trials)) {
    const absl::StatusOr<chaos::Experiment> sparse = Explicit(RunOnce(variant, scratch), trials);
    if (!sparse.ok()) continue;
    Result result = ShrinkOne(*sparse, oracle, trials, kVariantCandidatesMax, progress);
    result.variant = Describe(variant, start.experiment);
    if (result.certified && Readable(SizeOf(result.min))) return result;
    if (!best.has_value() || IsBetter(result, *best)) best = std::move(result);
  }
  return best;
}

// Shrinks the run itself. When the result is too long to read, shrinks variants of the run instead,
// and, if these do not help, the run again without a limit.
Result ShrinkRun(const Start& start, const chaos::Experiment& all, const std::string& oracle,
                 Trials& trials, const std::string& scratch, const Progress& progress) {
  Result own = ShrinkOne(all, oracle, trials, kCandidatesMax, progress);
  const bool good = own.certified && Readable(SizeOf(own.min));
  if (good || trials.out_of_time()) return own;
  std::optional<Result> variant = ShrinkVariant(start, oracle, trials, scratch, progress);
  if (variant.has_value() && IsBetter(*variant, own)) return *std::move(variant);
  return own.certified ? own : ShrinkOne(own.min, oracle, trials, 0, progress);
}

int PrintResult(const Start& start, const RunResult& first_run, const Result& result,
                const Size& before, const Trials& trials, double seconds, const std::string& path) {
  const Size after = SizeOf(result.min);
  const std::string certified =
      result.certified
          ? absl::StrCat("minimal: without any single one of its ", after.faults, " faults, ",
                         after.operations, " operations and ", after.turns, " operator turns, ",
                         first_run.oracle, " does not fire")
          : std::string("not minimal: the time was up");
  const std::string by_way_of =
      result.variant.empty()
          ? ""
          : absl::StrCat(",\nby way of ", Sizes(SizeOf(result.start)), ":\n", result.variant);
  const std::string comment =
      absl::StrCat(first_run.oracle, ": ", first_run.finding, "\n\nShrunk from ", Sizes(before),
                   by_way_of, ".\nCertified ", certified, ".\nAgain: konsul-sim run THIS-FILE",
                   start.mutant.empty() ? "" : absl::StrCat(" --mutant ", start.mutant));
  const std::string text = chaos::WriteExperiment(result.min, comment);
  if (const absl::Status status = WriteFile(path, text); !status.ok()) return Usage(status);
  std::printf("oracle    %s\nbefore    %s\n", first_run.oracle.c_str(), Sizes(before).c_str());
  if (!result.variant.empty()) {
    std::printf("by way of %s (%s)\n", Sizes(SizeOf(result.start)).c_str(), result.variant.c_str());
  }
  std::printf("after     %s\ncertified %s\nruns      %llu in %.1f s\nwritten   %s\n",
              Sizes(after).c_str(), certified.c_str(),
              static_cast<unsigned long long>(trials.done()), seconds, path.c_str());
  return 0;
}

}  // namespace

int ShrinkCommand(const flags::Parsed& parsed) {
  const absl::StatusOr<Start> start = StartOf(parsed);
  if (!start.ok()) return Usage(start.status());
  uint64_t jobs = static_cast<uint64_t>(std::max<int64_t>(1, sysconf(_SC_NPROCESSORS_ONLN)));
  if (parsed.Has("jobs")) {
    const auto number = flags::ParseNumber(parsed.Get("jobs"), 1, 256);
    if (!number.has_value()) {
      return Usage(absl::InvalidArgumentError("--jobs must be a whole number from 1 to 256"));
    }
    jobs = *number;
  }
  const std::string path = parsed.Get("o", "min.yaml");
  const auto begin = std::chrono::steady_clock::now();
  // konsul-chaos passes a directory that is removed even if this process is killed.
  const Scratch scratch = parsed.Has("scratch") ? Scratch(parsed.Get("scratch")) : Scratch();
  if (const absl::Status status = ActivateMutant(start->mutant); !status.ok()) return Usage(status);
  const RunResult first_run = RunOnce(start->experiment, scratch.root());
  if (first_run.oracle.empty()) {
    return Usage(absl::FailedPreconditionError(
        absl::StrCat("seed ", *start->experiment.seed, " passes: there is nothing to shrink")));
  }
  Trials trials(start->mutant, scratch.root(), jobs);
  const absl::StatusOr<Duration> lasts = chaos::ParseDuration(parsed.Get("for", "10m"));
  if (!lasts.ok() || *lasts <= Duration::zero()) {
    return Usage(absl::InvalidArgumentError(
        absl::StrCat("--for must be a duration such as \"2m\", not \"", parsed.Get("for"), "\"")));
  }
  trials.SetDeadline(begin + *lasts);
  if (parsed.Has("memory")) {
    const absl::StatusOr<uint64_t> bytes = chaos::ParseSize(parsed.Get("memory"));
    if (!bytes.ok() || *bytes == 0) {
      return Usage(absl::InvalidArgumentError(absl::StrCat(
          "--memory must be a size such as \"512MiB\", not \"", parsed.Get("memory"), "\"")));
    }
    trials.SetMemoryLimit(*bytes);
  }
  const absl::StatusOr<chaos::Experiment> all = Explicit(first_run, trials);
  if (!all.ok()) return Usage(all.status());
  const bool tty = isatty(STDERR_FILENO) != 0;
  const Progress progress = [&](const std::string& stage, const chaos::Experiment& best) {
    if (!tty) return;
    std::fprintf(stderr, "\r%-22s %6llu runs: %s\033[K", stage.c_str(),
                 static_cast<unsigned long long>(trials.done()), Sizes(SizeOf(best)).c_str());
  };
  const Result result = ShrinkRun(*start, *all, first_run.oracle, trials, scratch.root(), progress);
  if (tty) std::fprintf(stderr, "\r\033[K");
  const RunResult last = RunOnce(result.min, scratch.root());
  const std::chrono::duration<double> wall = std::chrono::steady_clock::now() - begin;
  return PrintResult(*start, last, result, SizeOf(*all), trials, wall.count(), path);
}

}  // namespace konsul::simulator
