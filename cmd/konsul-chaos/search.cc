#include "cmd/konsul-chaos/search.h"

#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <map>

#include "absl/strings/str_cat.h"
#include "chaos/plan.h"
#include "chaos/results/simulated.h"
#include "chaos/write.h"
#include "cmd/konsul-chaos/store.h"
#include "cmd/konsul-chaos/tally.h"
#include "cmd/konsul-chaos/workers.h"
#include "cmd/konsul-sim/common.h"
#include "core/base/status.h"

namespace konsul::chaos::cli {
namespace {

// Results wait in memory for slower, earlier seeds: at most this many per job.
constexpr uint64_t kAheadPerJob = 8;

SeedResult Outcome(uint64_t seed, Verdict verdict, const std::string& reason) {
  RunResult result{.seed = seed, .verdict = verdict, .reason = reason};
  if (verdict == Verdict::kFail) result.findings.push_back({"crash", reason});
  return SeedResult::Of(result);
}

class Searcher {
 public:
  Searcher(const Job& job, const std::string& directory, Workers& workers)
      : job_(job), directory_(directory), workers_(workers) {}

  absl::StatusOr<Summary> Run() {
    KONSUL_RETURN_IF_ERROR(RunSeeds());
    workers_.KillAll();
    if (tty_) std::fputs("\r\033[K", stderr);
    Summary total = tally_.Total();
    if (tally_.runs() == 0) total.seed = job_.seed;
    if (tally_.runs() < end_) {
      total.verdict = Verdict::kAborted;
      total.reason =
          absl::StrCat("interrupted after ", tally_.runs(), " of ", job_.experiment.runs, " seeds");
    } else if (total.seed != job_.seed) {
      KONSUL_RETURN_IF_ERROR(RewriteDetails(total.seed));
    }
    return total;
  }

 private:
  absl::Status RunSeeds() {
    std::map<pid_t, uint64_t> running;        // to the number of the run
    std::map<uint64_t, SeedResult> finished;  // by that number
    for (uint64_t next = 0; tally_.runs() < end_;) {
      while (next < end_ && running.size() < job_.jobs &&
             next - tally_.runs() < kAheadPerJob * job_.jobs) {
        KONSUL_ASSIGN_OR_RETURN(const pid_t pid, Start(job_.seed + next, /*details=*/next == 0));
        running[pid] = next++;
      }
      const std::optional<Workers::Exit> exit = workers_.Wait();
      if (!exit.has_value()) break;
      const uint64_t run = running.extract(exit->pid).mapped();
      finished[run] = Collect(job_.seed + run, exit->status);
      if (finished[run].EndsSearch()) end_ = std::min(end_, run + 1);
      while (tally_.runs() < end_ && finished.contains(tally_.runs())) {
        tally_.Add(finished.extract(tally_.runs()).mapped());
      }
      Progress();
    }
    return absl::OkStatus();
  }

  // Recording the page slows a run down, so only the first seed does it in advance.
  absl::Status RewriteDetails(uint64_t seed) {
    for (const char* name : {"/report.html", "/journal.jsonl", "/history.jsonl"}) {
      unlink((directory_ + name).c_str());
    }
    KONSUL_RETURN_IF_ERROR(Start(seed, /*details=*/true).status());
    const std::optional<Workers::Exit> exit = workers_.Wait();
    if (!exit.has_value()) return absl::OkStatus();
    const Summary again = Collect(seed, exit->status).summary;
    if (again.verdict == Verdict::kError) {
      std::fprintf(stderr, "no report for the seed: %s\n", again.reason.c_str());
    }
    return absl::OkStatus();
  }

  std::string FileOf(uint64_t seed) const {
    return absl::StrCat(workers_.scratch(), "/seed-", seed);
  }

  absl::StatusOr<pid_t> Start(uint64_t seed, bool details) {
    return workers_.Start([&] {
      absl::Status status = simulator::ActivateMutant(job_.mutant);
      simulator::Scratch scratch(workers_.scratch());
      const RunResult result = RunSimulated(job_.experiment, seed, scratch.Fresh(),
                                            details ? job_.Repeat(World::kSim, seed) : "");
      if (details)
        status.Update(WriteDetails(directory_, job_.experiment.execution.outputs, result));
      const SeedResult outcome =
          status.ok() ? SeedResult::Of(result)
                      : Outcome(seed, Verdict::kError, std::string(status.message()));
      return simulator::WriteFile(FileOf(seed), outcome.Encode()).ok() ? 0 : 1;
    });
  }

  SeedResult Collect(uint64_t seed, int status) const {
    if (WIFSIGNALED(status)) {
      const int number = WTERMSIG(status);
      const bool crashed = number == SIGSEGV || number == SIGABRT || number == SIGBUS ||
                           number == SIGILL || number == SIGFPE || number == SIGTRAP;
      return Outcome(seed, crashed ? Verdict::kFail : Verdict::kError,
                     absl::StrCat("the simulator process of seed ", seed, " died of signal ",
                                  number, " (", strsignal(number), ")"));
    }
    const std::string text = simulator::ReadFile(FileOf(seed)).value_or("");
    unlink(FileOf(seed).c_str());
    absl::StatusOr<SeedResult> result = SeedResult::Decode(text);
    if (result.ok()) return *std::move(result);
    return Outcome(seed, Verdict::kError,
                   absl::StrCat("the simulator process of seed ", seed, " left no result in ",
                                workers_.scratch(), "; is that file system full?"));
  }

  void Progress() {
    const auto now = std::chrono::steady_clock::now();
    if (now - shown_ < (tty_ ? 100ms : 10s)) return;
    shown_ = now;
    const std::string line =
        absl::StrCat("sim: ", tally_.runs(), " of ", job_.experiment.runs, " seeds");
    std::fprintf(stderr, tty_ ? "\r%s" : "%s\n", line.c_str());
  }

  const Job& job_;
  const std::string& directory_;
  Workers& workers_;
  const bool tty_ = isatty(STDERR_FILENO) != 0;
  uint64_t end_ = job_.experiment.runs;  // one past the last run that counts
  Tally tally_;
  std::chrono::steady_clock::time_point shown_ = std::chrono::steady_clock::now();
};

}  // namespace

absl::StatusOr<Summary> Search(const Job& job, const std::string& directory) {
  for (const SimMapping& mapping : MapToSimulator(job.experiment)) {
    if (!mapping.supported) return absl::UnimplementedError(mapping.what + ": " + mapping.how);
  }
  KONSUL_ASSIGN_OR_RETURN(const std::unique_ptr<Workers> workers, Workers::Create());
  return Searcher(job, directory, *workers).Run();
}

absl::Status Shrink(const Job& job, uint64_t seed, const std::string& directory) {
  KONSUL_ASSIGN_OR_RETURN(const std::unique_ptr<Workers> workers, Workers::Create());
  const flags::Parsed parsed{.values = {{"seed", {absl::StrCat(seed)}},
                                        {"jobs", {absl::StrCat(job.jobs)}},
                                        {"mutant", {job.mutant}},
                                        {"scratch", {workers->scratch()}},
                                        {"o", {absl::StrCat(directory, "/", kShrunkFile)}}},
                             .positional = {workers->scratch() + "/experiment.yaml"}};
  KONSUL_RETURN_IF_ERROR(
      simulator::WriteFile(parsed.positional[0], WriteExperiment(job.experiment)));
  KONSUL_RETURN_IF_ERROR(workers
                             ->Start([&] {
                               dup2(STDERR_FILENO, STDOUT_FILENO);
                               return simulator::ShrinkCommand(parsed);
                             })
                             .status());
  const std::optional<Workers::Exit> exit = workers->Wait();
  if (!exit.has_value()) return absl::CancelledError("interrupted");
  return exit->status == 0 ? absl::OkStatus() : absl::UnknownError("the shrinker failed");
}

}  // namespace konsul::chaos::cli
