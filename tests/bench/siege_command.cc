// konsul-bench siege: does anybody notice greedy clients and killed servers?
#include <fstream>
#include <iostream>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "tests/bench/bench_world.h"
#include "tests/bench/command.h"
#include "tests/bench/greedy.h"
#include "tests/bench/progress.h"
#include "tests/bench/siege.h"
#include "tests/bench/siege_verdict.h"

namespace konsul::bench {
namespace {

using flags::Kind;

constexpr double kMinutesMin = 0.2;  // each phase needs some seconds
constexpr double kMinutesMax = 24 * 60;

absl::StatusOr<SiegeOptions> ParseOptions(const flags::Parsed& parsed) {
  SiegeOptions options;
  double minutes = 0;
  if (!absl::SimpleAtod(parsed.Get("minutes", "60"), &minutes) ||
      !(minutes >= kMinutesMin && minutes <= kMinutesMax)) {
    return absl::InvalidArgumentError(
        absl::StrCat("-minutes is a number from ", kMinutesMin, " to ", kMinutesMax));
  }
  KONSUL_ASSIGN_OR_RETURN(options.clients, Number(parsed, "clients", 16, 1, 100));
  KONSUL_ASSIGN_OR_RETURN(const uint64_t pace, Number(parsed, "pace", 50, 1, 60'000));
  options.lasting = std::chrono::milliseconds(static_cast<int64_t>(minutes * 60'000));
  options.pace = std::chrono::milliseconds(pace);
  if (parsed.Has("kind")) {
    options.kinds = parsed.values.at("kind");
    for (const std::string& kind : options.kinds) {
      KONSUL_RETURN_IF_ERROR(FindGreedyKind(kind).status());
    }
  } else {
    for (const GreedyKind& kind : GreedyKinds()) options.kinds.push_back(kind.name);
  }
  return options;
}

// The servers know each other by a secret, which strangers do not have.
absl::StatusOr<std::string> WriteSecret(const env::Env& env) {
  const std::string path = env.disk.root() + "/join-secret";
  std::ofstream file(path);
  file << "what strangers do not know: " << env.random.Fork("join-secret").Next() << "\n";
  file.close();
  if (!file) return absl::UnavailableError(absl::StrCat("cannot write ", path));
  return path;
}

// The flags that were given.
std::string Repeated(const flags::Parsed& parsed) {
  std::string text = "konsul-bench siege";
  for (const auto& [flag, values] : parsed.values) {
    for (const std::string& value : values) absl::StrAppend(&text, " -", flag, "=", value);
  }
  return text;
}

absl::StatusOr<int> RunSiegeCommand(const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const SiegeOptions options, ParseOptions(parsed));
  KONSUL_ASSIGN_OR_RETURN(const uint64_t factor, Number(parsed, "p99-factor", 2, 0, 1000));
  KONSUL_ASSIGN_OR_RETURN(OwnCluster::Options servers, OwnServers(parsed));
  servers.flags.insert(servers.flags.begin(),
                       {// As servers have it by default: each kind of greedy client has one
                        // address, ordinary ones another.
                        "-http-max-conns-per-client=200",
                        // The log is in memory until then, which would hide what clients leave.
                        "-raft-snapshot-threshold=20000"});
  SiegeResult result;
  const absl::Status status = RunInterruptibly([&](const env::Env& env) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(const std::string secret, WriteSecret(env));
    servers.flags.push_back("-join-secret-file=" + secret);
    OwnCluster cluster(env, servers);
    Progress progress;
    return RunSiege(env, cluster, options, progress, result);
  });
  const bool json = WantsJson(parsed);
  std::vector<SiegeVerdict> verdicts;
  if (status.ok()) verdicts = Judge(result, factor);
  if (!result.phases.empty()) {
    std::cout << (json ? ToJson(result, verdicts) : ToText(result, verdicts));
  }
  KONSUL_RETURN_IF_ERROR(status);
  if (!json) std::cout << "\nAgain: " << Repeated(parsed) << "\n";
  return AllHeld(verdicts) ? kExitOk : kExitFailure;
}

}  // namespace

Command SiegeCommand() {
  std::vector<flags::Flag> all = {
      {"minutes", Kind::kString, "N",
       "Duration, excluding startup and up to 3 min of cooldown after greedy clients. Runs in "
       "rounds of up to 10; fractions (0.5) are allowed. Default: 60."},
      {"clients", Kind::kString, "N", "Number of ordinary clients. Default: 16."},
      {"pace", Kind::kString, "MS",
       "Ordinary client delay between write-and-read cycles. Default: 50."},
      {"p99-factor", Kind::kString, "N",
       "Allowed slowdown factor for ordinary requests; 0 for no limit, on busy machines. Default: "
       "2."},
      {"kind", Kind::kList, "KIND",
       "Run only this greedy workload; may be repeated. See `konsul-bench greedy -h`."},
      FormatFlag(),
  };
  for (flags::Flag& flag : OwnServerFlags()) all.push_back(std::move(flag));
  return {
      "siege",
      "Measure how greedy clients and server crashes affect ordinary clients.\n\n"
      "Starts three servers and runs ordinary clients alone, with greedy and hostile clients,\n"
      "with server kills, and with both. Exits with 1 on an election or failed request without\n"
      "a kill, more than doubled latency, a lost write, or unreclaimed memory or disk space.",
      std::move(all), RunSiegeCommand};
}

}  // namespace konsul::bench
