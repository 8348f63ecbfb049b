// run and schedule.
#include <unistd.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <deque>
#include <filesystem>

#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "chaos/cron.h"
#include "chaos/real/run.h"
#include "cmd/konsul-chaos/commands.h"
#include "cmd/konsul-chaos/job.h"
#include "cmd/konsul-chaos/results_api.h"
#include "cmd/konsul-chaos/search.h"
#include "cmd/konsul-chaos/store.h"
#include "cmd/konsul-chaos/text.h"
#include "cmd/konsul-chaos/workers.h"
#include "cmd/konsulctl/chaos.h"
#include "core/base/status.h"

namespace konsul::chaos::cli {
namespace {

namespace fs = std::filesystem;

// A schedule stores up to twice this many runs, each with a result in both worlds.
constexpr uint64_t kKeepMax = kResultsMax / 5;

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
    KONSUL_ASSIGN_OR_RETURN(const Experiment experiment, job_.ForRealCluster());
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

// Deletes the files that runs wrote, and the directories that are empty afterwards.
void Prune(std::deque<std::vector<std::string>>& runs, uint64_t keep) {
  for (; runs.size() > keep; runs.pop_front()) {
    for (const std::string& directory : runs.front()) {
      const absl::Status status = RemoveResultFiles(directory);
      if (!status.ok()) Note(status.message());
      rmdir(directory.c_str());
      rmdir(fs::path(directory).parent_path().c_str());
    }
  }
}

// False if interrupted.
bool AwaitNext(const Cron& cron) {
  const Duration now(absl::GetCurrentTimeNanos());
  const absl::Time next = absl::FromUnixNanos(cron.Next(now).count());
  Note("next run at " + Timestamp(next));
  while (!Interrupted() && absl::Now() < next) absl::SleepFor(absl::Milliseconds(50));
  return !Interrupted();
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
    if (&job != &jobs[0] && !ctl::ChaosWantsJson(parsed)) Print("\n");
    for (const std::string& note : job.notes) Note("note: " + note);
    KONSUL_RETURN_IF_ERROR(RunJob(job, ctl::ChaosWantsJson(parsed), verdicts).status());
  }
  return verdicts.exit_code();
}

absl::StatusOr<int> ScheduleCommand(const flags::Parsed& parsed) {
  if (!parsed.Has("cron")) return absl::InvalidArgumentError("-cron is required, such as @hourly");
  const absl::StatusOr<Cron> cron = Cron::Parse(parsed.Get("cron"));
  if (!cron.ok()) return Annotate(cron.status(), "-cron");
  KONSUL_ASSIGN_OR_RETURN(const uint64_t count, Number(parsed, "count", 1, kRunsMax, UINT64_MAX));
  KONSUL_ASSIGN_OR_RETURN(const uint64_t keep, Number(parsed, "keep", 1, kKeepMax, 100));
  KONSUL_ASSIGN_OR_RETURN(Job job, LoadJob(parsed.positional[0], parsed));
  for (const std::string& note : job.notes) Note("note: " + note);
  KONSUL_RETURN_IF_ERROR(ExportCredentials(parsed));
  // Fails now instead of at the first run if the directory cannot be created.
  std::error_code error;
  fs::create_directories(job.Root(), error);
  if (error) return absl::UnknownError("cannot create " + job.Root() + ": " + error.message());
  std::unique_ptr<Workers> server;
  if (parsed.Has("listen")) {
    KONSUL_ASSIGN_OR_RETURN(server, ServeInBackground(parsed.Get("listen"), {job.Root()}));
  }
  CatchInterrupts();
  Verdicts verdicts;
  std::deque<std::vector<std::string>> passed, others;  // the directories of each run
  for (uint64_t done = 0; done < count && !verdicts.aborted(); ++done) {
    if (!AwaitNext(*cron)) {
      verdicts.Add(Verdict::kAborted);
      break;
    }
    job.seed = RandomSeed();
    KONSUL_ASSIGN_OR_RETURN(const std::vector<Stored> results,
                            RunJob(job, ctl::ChaosWantsJson(parsed), verdicts));
    const bool pass = std::ranges::all_of(
        results, [](const Stored& each) { return each.summary.verdict == Verdict::kPass; });
    auto& runs = pass ? passed : others;
    runs.emplace_back();
    for (const Stored& each : results) runs.back().push_back(each.directory);
    Prune(runs, keep);
    if (!pass && !parsed.GetBool("keep-going")) break;
  }
  return verdicts.exit_code();
}

}  // namespace konsul::chaos::cli
