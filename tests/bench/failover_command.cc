// konsul-bench failover: the leader is lost again and again; how long until the next write?
#include <algorithm>
#include <iostream>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "core/base/status.h"
#include "tests/bench/bench_world.h"
#include "tests/bench/command.h"
#include "tests/bench/failover.h"
#include "tests/bench/progress.h"
#include "tests/bench/statistics.h"

namespace konsul::bench {
namespace {

using flags::Kind;

constexpr size_t kServers = 3;

struct Plan {
  FailoverOptions failover;
  std::string how;
  uint64_t rounds = 100;
  Duration time_limit{};
  Duration p99_limit{};  // 0: none
  bool verbose = false;
  OwnCluster::Options cluster;
};

struct Outcome {
  Samples first_write;
  Samples all_clients;
  uint64_t unserved = 0;
  bool out_of_time = false;
};

absl::StatusOr<Plan> ParsePlan(const flags::Parsed& parsed) {
  Plan plan;
  plan.how = parsed.Get("how", "kill");
  if (plan.how == "kill") {
    plan.failover.fault = Fault::kKill;
  } else if (plan.how == "cut") {
    plan.failover.fault = Fault::kCut;
  } else if (plan.how == "stop") {
    plan.failover.fault = Fault::kStop;
  } else {
    return absl::InvalidArgumentError("-how is kill, cut or stop");
  }
  KONSUL_ASSIGN_OR_RETURN(plan.rounds, Number(parsed, "rounds", 100, 1, 100'000));
  KONSUL_ASSIGN_OR_RETURN(uint64_t seconds, Number(parsed, "seconds", 1800, 1, 86'400));
  KONSUL_ASSIGN_OR_RETURN(uint64_t limit, Number(parsed, "p99-limit", 0, 1, 60'000));
  KONSUL_ASSIGN_OR_RETURN(plan.failover.clients_per_server, Number(parsed, "clients", 4, 1, 100));
  KONSUL_ASSIGN_OR_RETURN(uint64_t attempt, Number(parsed, "attempt", 30, 1, 10'000));
  KONSUL_ASSIGN_OR_RETURN(uint64_t pace, Number(parsed, "pace", 10, 0, 10'000));
  plan.time_limit = std::chrono::seconds(seconds);
  plan.p99_limit = std::chrono::milliseconds(limit);
  plan.failover.attempt_timeout = std::chrono::milliseconds(attempt);
  plan.failover.pace = std::chrono::milliseconds(pace);
  plan.verbose = parsed.GetBool("verbose");
  KONSUL_ASSIGN_OR_RETURN(plan.cluster, OwnServers(parsed));
  plan.cluster.servers = kServers;
  return plan;
}

void Record(const Plan& plan, const FailoverRound& round, const std::string& name, Outcome& outcome,
            Progress& progress) {
  if (round.served) {
    outcome.first_write.push_back(round.first_write);
    outcome.all_clients.push_back(round.all_clients);
  } else {
    ++outcome.unserved;
  }
  if (!plan.verbose && round.served) return;
  const std::string what =
      round.served ? absl::StrFormat("%.1f ms, all clients %.1f ms, %d attempts",
                                     ToMilliseconds(round.first_write),
                                     ToMilliseconds(round.all_clients), round.attempts)
                   : absl::StrCat("no write for ", ToMillis(plan.failover.give_up), " ms");
  progress.Say(absl::StrCat("lost ", name, ": ", what));
}

absl::Status RunRounds(const env::Env& env, const Plan& plan, PrivateNetwork* network,
                       Outcome& outcome) {
  OwnCluster::Options options = plan.cluster;
  options.network = network;
  OwnCluster cluster(env, options);
  KONSUL_RETURN_IF_ERROR(cluster.Start());
  Failover failover(env, cluster, network, plan.failover);
  Progress progress;
  const Instant end = env.After(plan.time_limit);
  for (uint64_t done = 0; done < plan.rounds; ++done) {
    if (env.clock.Now() >= end) {
      outcome.out_of_time = true;
      break;
    }
    progress.Show(done, plan.rounds, done == 0 ? "" : Summary([&] {
                    Samples so_far = outcome.first_write;
                    std::sort(so_far.begin(), so_far.end());
                    return so_far;
                  }()));
    KONSUL_ASSIGN_OR_RETURN(const FailoverRound round, failover.Run());
    Record(plan, round, cluster.Name(round.leader), outcome, progress);
  }
  return absl::OkStatus();
}

std::string Text(const Plan& plan, const Outcome& outcome) {
  return absl::StrCat(
      "Leader lost by ", plan.how, ", ", outcome.first_write.size(),
      " times; until the first acknowledged write that was sent afterwards:\n\n",
      Histogram(outcome.first_write), "\n  first write   ", Summary(outcome.first_write),
      "\n  all clients   ", Summary(outcome.all_clients), "\n",
      outcome.unserved > 0 ? absl::StrCat("  not served    ", outcome.unserved, " times\n") : "");
}

std::string Json(const Plan& plan, const Outcome& outcome) {
  return absl::StrCat("{\"how\":\"", plan.how, "\",\"rounds\":", outcome.first_write.size(),
                      ",\"unserved\":", outcome.unserved, ",\"first_write\":{",
                      JsonMembers(outcome.first_write), "},\"all_clients\":{",
                      JsonMembers(outcome.all_clients), "}}\n");
}

int Conclude(const Plan& plan, Outcome& outcome, bool json) {
  std::sort(outcome.first_write.begin(), outcome.first_write.end());
  std::sort(outcome.all_clients.begin(), outcome.all_clients.end());
  std::cout << (json ? Json(plan, outcome) : Text(plan, outcome)) << std::flush;
  if (outcome.out_of_time) std::cerr << "The time limit came before the last round.\n";
  const Duration p99 = Percentile(outcome.first_write, 99);
  const bool slow = plan.p99_limit > 0ns && p99 > plan.p99_limit;
  if (slow) std::cerr << "p99 is above the limit of " << ToMillis(plan.p99_limit) << " ms.\n";
  return slow || outcome.out_of_time || outcome.unserved > 0 ? kExitFailure : kExitOk;
}

absl::StatusOr<int> RunCommand(const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(Plan plan, ParsePlan(parsed));
  // PrivateNetwork::Enter has to be called before there is any other thread.
  std::unique_ptr<PrivateNetwork> network;
  if (plan.failover.fault == Fault::kCut) {
    auto entered = PrivateNetwork::Enter(kServers);
    if (entered.ok()) {
      network = *std::move(entered);
    } else {
      std::cerr << "A silent cut needs network namespaces: " << entered.status().message()
                << ".\nStopping the leader's process with SIGSTOP instead: as silent, but the "
                   "kernel still takes what is sent to it.\n";
      plan.failover.fault = Fault::kStop;
      plan.how = "stop";
    }
  }
  Outcome outcome;
  const absl::Status status = RunInterruptibly(
      [&](const env::Env& env) { return RunRounds(env, plan, network.get(), outcome); });
  // What was measured until then is worth seeing.
  if (!status.ok() && outcome.first_write.empty()) return status;
  const int code = Conclude(plan, outcome, WantsJson(parsed));
  return status.ok() ? absl::StatusOr<int>(code) : status;
}

}  // namespace

Command FailoverCommand() {
  std::vector<flags::Flag> all = {
      {"how", Kind::kString, "FAULT",
       "Fault: kill (SIGKILL, default), cut (silently drop all packets; needs root or user "
       "namespaces, and iproute2) or stop (SIGSTOP)."},
      {"rounds", Kind::kString, "N", "Number of rounds. Default: 100."},
      {"seconds", Kind::kString, "N", "Total time limit. Default: 1800."},
      {"p99-limit", Kind::kString, "MS", "Exit with 1 if p99 exceeds this. Default: none."},
      {"clients", Kind::kString, "N", "Clients per follower. Default: 4."},
      {"attempt", Kind::kString, "MS", "Client timeout before a retry. Default: 30."},
      {"pace", Kind::kString, "MS", "Client delay between successful writes. Default: 10."},
      {"verbose", Kind::kBool, "", "Log each round to standard error."},
      FormatFlag(),
  };
  for (flags::Flag& flag : OwnServerFlags()) all.push_back(std::move(flag));
  return {"failover",
          "Measure the time from leader failure to the next write.\n\n"
          "Runs three temporary local servers with data under TMPDIR. Each round fails the leader\n"
          "while clients write through the followers, measures the time until a write sent after\n"
          "the fault is acknowledged, and restores the server. Clients add no backoff; see\n"
          "failover.h.",
          std::move(all), RunCommand};
}

}  // namespace konsul::bench
