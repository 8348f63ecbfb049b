// run and schedule.
#include <unistd.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <deque>
#include <filesystem>

#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "chaos/real/run.h"
#include "cmd/konsul-chaos/commands.h"
#include "cmd/konsul-chaos/job.h"
#include "cmd/konsul-chaos/results_api.h"
#include "cmd/konsul-chaos/search.h"
#include "cmd/konsul-chaos/store.h"
#include "cmd/konsul-chaos/text.h"
#include "cmd/konsul-chaos/workers.h"
#include "core/base/status.h"

namespace konsul::chaos::cli {
namespace {

namespace fs = std::filesystem;

std::string Timestamp(absl::Time time) {
  return absl::FormatTime("%Y-%m-%dT%H:%M:%E3SZ", time, absl::UTCTimeZone());
}

// One result directory, from its start to its verdict.
class Attempt {
 public:
  Attempt(const Job& job, World world, uint64_t seed)
      : job_(job),
        world_(world),
        seed_(seed),
        directory_(fs::path(job.Directory(seed)) / WorldName(world)) {}

  // An error means that no result could be stored; all other errors are verdicts.
  absl::StatusOr<Stored> Run() {
    KONSUL_ASSIGN_OR_RETURN(const std::unique_ptr<Claim> claim, Claim::Take(directory_));
    KONSUL_RETURN_IF_ERROR(RemoveResultFiles(directory_));
    KONSUL_RETURN_IF_ERROR(Save({.seed = seed_}));
    const absl::Status status = world_ == World::kSim ? RunSimulator() : RunCluster();
    if (!status.ok()) {
      Summary summary;
      Record({.seed = seed_,
              .verdict = Interrupted() ? Verdict::kAborted : Verdict::kError,
              .reason = std::string(status.message())},
             summary);
      summary.runs = 0;
      KONSUL_RETURN_IF_ERROR(Save(summary));
    }
    KONSUL_ASSIGN_OR_RETURN(Summary summary, ReadSummary(directory_));
    return Stored{directory_, std::move(summary)};
  }

 private:
  const Outputs& outputs() const { return job_.experiment.execution.outputs; }

  absl::Status Save(Summary summary) const {
    summary.experiment = job_.experiment.name;
    summary.world = world_;
    summary.started = Timestamp(started_);
    summary.wall_ns = absl::ToInt64Nanoseconds(absl::Now() - started_);
    summary.repeat = job_.Repeat(world_, summary.seed);
    return WriteSummary(directory_, outputs(), summary);
  }

  absl::Status RunSimulator() const {
    if (Interrupted()) return absl::CancelledError("interrupted");
    KONSUL_ASSIGN_OR_RETURN(const Summary summary, Search(job_, directory_));
    KONSUL_RETURN_IF_ERROR(Save(summary));
    if (summary.verdict == Verdict::kFail && outputs().shrink) {
      Note(absl::StrCat("sim: shrinking seed ", summary.seed));
      const absl::Status status = Shrink(job_, summary.seed, directory_);
      if (!status.ok()) Note(absl::StrCat("sim: not shrunk: ", status.message()));
    }
    return absl::OkStatus();
  }

  absl::Status RunCluster() {
    if (Interrupted()) return absl::CancelledError("interrupted");
    const Experiment experiment = job_.ForRealCluster();
    if (experiment.execution.real.agents.empty() && access(job_.konsul.c_str(), X_OK) != 0) {
      return absl::NotFoundError(
          job_.konsul.empty() ? "konsul is neither beside this program nor on PATH; use -konsul"
                              : absl::StrCat("-konsul: ", job_.konsul, " is not a program"));
    }
    const real::Options options{.seed = seed_,
                                .konsul = job_.konsul,
                                .directory = fs::absolute(directory_),
                                .repeat = job_.Repeat(World::kReal, seed_),
                                .progress = [](const std::string& line) { Note("real: " + line); }};
    return real::Run(experiment, options, [&](const RunResult& result) {
      directory_ = options.directory;  // only in the child, whose working directory may differ
      KONSUL_RETURN_IF_ERROR(WriteDetails(directory_, outputs(), result));
      Summary summary;
      Record(result, summary);
      return Save(summary);
    });
  }

  const Job& job_;
  const World world_;
  const uint64_t seed_;
  std::string directory_;
  const absl::Time started_ = absl::Now();
};

// The verdicts of a command.
class Verdicts {
 public:
  void Add(Verdict verdict) {
    aborted_ = aborted_ || verdict == Verdict::kAborted;
    if (verdict == Verdict::kPass) return;
    worst_ = worst_ == Verdict::kPass ? verdict : std::min(worst_, verdict);
  }
  bool aborted() const { return aborted_; }
  int exit_code() const { return static_cast<int>(worst_); }

 private:
  Verdict worst_ = Verdict::kPass;
  bool aborted_ = false;
};

// Runs the job in its worlds and prints the results. Real runs end with the first that is no pass.
absl::StatusOr<std::vector<Stored>> RunJob(const Job& job, bool json, Verdicts& verdicts) {
  std::vector<Stored> results;
  const auto run = [&](World world, uint64_t seed) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(Stored result, Attempt(job, world, seed).Run());
    verdicts.Add(result.summary.verdict.value_or(Verdict::kError));
    if (json) Print(boost::json::serialize(ToJson(result)) + "\n");
    results.push_back(std::move(result));
    return absl::OkStatus();
  };
  absl::Status status = job.sim ? run(World::kSim, job.seed) : absl::OkStatus();
  const uint64_t real_runs = job.real ? job.experiment.execution.real.runs : 0;
  for (uint64_t i = 0; i < real_runs && status.ok() && !verdicts.aborted(); ++i) {
    status = run(World::kReal, job.seed + i);
    if (status.ok() && results.back().summary.verdict != Verdict::kPass) break;
  }
  if (!json && !results.empty()) Print(Comparison(results));
  KONSUL_RETURN_IF_ERROR(status);
  return results;
}

}  // namespace

absl::StatusOr<int> RunCommand(const flags::Parsed& parsed) {
  std::vector<Job> jobs;
  for (const std::string& file : parsed.positional) {
    absl::StatusOr<Job> job = LoadJob(file, parsed);
    if (!job.ok()) Note(job.status().message());
    if (!job.ok()) continue;
    if (std::ranges::count(jobs, job->directory, &Job::directory) > 0) {
      return absl::InvalidArgumentError(absl::StrCat(
          "two experiments would write to ", job->directory, "; give them different names"));
    }
    jobs.push_back(*std::move(job));
  }
  if (jobs.size() < parsed.positional.size()) return kExitError;
  KONSUL_RETURN_IF_ERROR(ExportCredentials(parsed));
  CatchInterrupts();
  Verdicts verdicts;
  for (const Job& job : jobs) {
    if (verdicts.aborted()) break;
    if (&job != &jobs[0] && !parsed.GetBool("json")) Print("\n");
    for (const std::string& note : job.notes) Note("note: " + note);
    KONSUL_RETURN_IF_ERROR(RunJob(job, parsed.GetBool("json"), verdicts).status());
  }
  return verdicts.exit_code();
}

}  // namespace konsul::chaos::cli
