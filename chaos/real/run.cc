#include "chaos/real/run.h"

#include <unistd.h>

#include <csignal>
#include <cstring>
#include <filesystem>

#include "absl/strings/str_cat.h"
#include "chaos/real/attached_cluster.h"
#include "chaos/real/fabric.h"
#include "chaos/real/session.h"
#include "chaos/real/started_cluster.h"
#include "cmd/client/client_world.h"
#include "core/base/status.h"

namespace konsul::chaos::real {
namespace {

bool Attaches(const Experiment& experiment) { return !experiment.execution.real.agents.empty(); }

RunResult Failure(const Options& options, const absl::Status& status) {
  return {.world = World::kReal,
          .seed = options.seed,
          .verdict = Verdict::kError,
          .reason = std::string(status.message())};
}

absl::Status CheckSupported(const Experiment& experiment) {
  for (const Mapping& each : MapToReal(experiment)) {
    if (!each.supported) return absl::InvalidArgumentError(absl::StrCat(each.what, ": ", each.how));
  }
  return absl::OkStatus();
}

RunResult RunHere(const Experiment& experiment, const Options& options) {
  client::ClientWorld world(/*catch_signals=*/true);
  absl::StatusOr<std::unique_ptr<Target>> cluster;
  std::optional<Session> session;
  world.Run([&](const env::Env& env) {
    cluster = Attaches(experiment) ? Attach(env, experiment, options)
                                   : MakeStartedCluster(env, experiment, options);
    if (!cluster.ok()) return;
    session.emplace(env, **cluster, options);
    fiber::Group signals(env.scheduler);
    signals.Spawn("signals", [&] {
      const absl::StatusOr<int> signal = world.host().NextSignal(Instant::Never());
      if (signal.ok()) session->Abort(absl::StrCat("interrupted by SIG", sigabbrev_np(*signal)));
    });
    session->Drive();
  });
  if (!session.has_value()) return Failure(options, cluster.status());
  // On the thread's own stack.
  RunResult result = session->Judge();
  world.Run([&](const env::Env&) { session.reset(); });
  return result;
}

// Builds a network of one machine and a disk, in namespaces that end with the attempt.
absl::Status TryMachine(RealSettings::Backend backend) {
  return InChild(/*isolate=*/true, [backend]() -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(const auto fabric, MakeFabric(backend, env::Random(0)));
    KONSUL_RETURN_IF_ERROR(fabric->Attach(kControlAddress).status());
    return MountMemoryDisk("/tmp", 1 << 20);
  });
}

}  // namespace

std::vector<Mapping> MapToThisMachine(const Experiment& experiment) {
  std::vector<Mapping> all = MapToReal(experiment);
  const absl::Status machine =
      Attaches(experiment) ? absl::OkStatus() : TryMachine(experiment.execution.real.backend);
  if (machine.ok()) return all;
  for (Mapping& each : all) {
    if (each.supported) each = {each.what, false, "this machine cannot start a cluster"};
  }
  all.push_back({"cluster", false, std::string(machine.message())});
  return all;
}

absl::Status Run(const Experiment& experiment, const Options& given,
                 const std::function<absl::Status(const RunResult&)>& finish) {
  Options options = given;
  std::error_code error;
  options.directory = std::filesystem::absolute(options.directory, error);
  // A signal during the preparation stays pending, and then aborts the run.
  sigset_t signals;
  sigset_t before;
  sigemptyset(&signals);
  for (const int number : {SIGINT, SIGTERM, SIGHUP}) sigaddset(&signals, number);
  sigprocmask(SIG_BLOCK, &signals, &before);
  absl::Status ready = CheckSupported(experiment);
  if (ready.ok() && !Attaches(experiment)) ready = TryMachine(experiment.execution.real.backend);
  if (ready.ok() && !std::filesystem::create_directories(options.directory + "/logs", error) &&
      error) {
    ready = absl::FailedPreconditionError(
        absl::StrCat("cannot create ", options.directory, "/logs: ", error.message()));
  }
  const absl::Status status = InChild(ready.ok() && !Attaches(experiment), [&] {
    return finish(ready.ok() ? RunHere(experiment, options) : Failure(options, ready));
  });
  // The mount point remains if the child was killed.
  rmdir((options.directory + kDataDirectory).c_str());
  sigprocmask(SIG_SETMASK, &before, nullptr);
  return status;
}

absl::Status Recover(const std::string& directory,
                     const std::function<void(const std::string&)>& progress) {
  // The empty mount point of a started cluster whose runner was killed.
  rmdir((directory + kDataDirectory).c_str());
  return InChild(/*isolate=*/false, [&] {
    absl::Status status;
    client::ClientWorld().Run(
        [&](const env::Env& env) { status = Undo(env, directory, progress); });
    return absl::IsNotFound(status) ? absl::OkStatus() : status;
  });
}

}  // namespace konsul::chaos::real
