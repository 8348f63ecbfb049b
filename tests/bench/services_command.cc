// konsul-bench services: a large catalog, and who waits for changes of it.
#include <iostream>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "core/base/status.h"
#include "tests/bench/bench_world.h"
#include "tests/bench/command.h"
#include "tests/bench/progress.h"
#include "tests/bench/services.h"

namespace konsul::bench {
namespace {

using flags::Kind;

double Mebibytes(uint64_t bytes) { return static_cast<double>(bytes) / 1048576.0; }
// How much less of the servers an answer takes that an agent gives. A busy machine may not let both
// give the same number.
double Saved(const ServicesResult& result) {
  const auto each = [](const ServicesResult::Asking& asking) {
    return asking.busy / static_cast<double>(asking.answers);
  };
  return 100 * (1 - each(result.agent) / each(result.servers));
}

std::string Text(const ServicesOptions& options, const ServicesResult& result) {
  const auto registering = [](absl::string_view how, const ServicesResult::Registering& measured) {
    return absl::StrFormat("  %-27s%.0f/s, %.0f us of the servers' processors each\n", how,
                           measured.per_second, measured.processor_us);
  };
  return absl::StrCat(
      absl::StrFormat(
          "%d instances of %d services on %d nodes, three servers; \"busy\" is the processor time "
          "of all servers together, in percent of one processor\n",
          options.instances, options.services, options.nodes),
      registering("registered, new nodes", result.with_node),
      registering("one by one", result.one_by_one),
      registering("in transactions", result.in_transactions),
      absl::StrFormat(
          "  resident memory, leader    %.0f MiB\n  busy when nobody asks      %.1f%%\n",
          Mebibytes(result.resident), result.idle),
      "  health of a service        ", Summary(result.health), "\n  names of all services      ",
      Summary(result.names), "\n",
      absl::StrFormat("%d blocking queries, one change a second, %d times\n"
                      "  answered                   %d that it concerned, %d others\n",
                      options.waiting, options.changes, result.concerned, result.needless),
      "  registration acknowledged  ", Summary(result.registered),
      "\n  visible for who waits      ", Summary(result.visible),
      absl::StrFormat("\n  busy                       %.1f%%\n", result.waiting),
      absl::StrFormat(
          "%d clients that ask again and again\n"
          "  the servers                %d answers, busy %.1f%%\n"
          "  an agent with ?cached      %d answers, busy %.1f%%: %.0f%% less for each\n",
          options.askers, result.servers.answers, result.servers.busy, result.agent.answers,
          result.agent.busy, Saved(result)),
      result.repeated == 0 ? ""
                           : absl::StrFormat("%d requests were repeated: there was no leader for a "
                                             "moment, as on a machine that is busy otherwise\n",
                                             result.repeated));
}

std::string Json(const ServicesOptions& options, const ServicesResult& result) {
  const auto registering = [](absl::string_view name, const ServicesResult::Registering& measured) {
    return absl::StrFormat("\"%s_per_second\":%.0f,\"%s_processor_us\":%.0f,", name,
                           measured.per_second, name, measured.processor_us);
  };
  const auto times = [](absl::string_view name, const Samples& samples) {
    return absl::StrFormat("\"%s_p50_ms\":%.3f,\"%s_p99_ms\":%.3f,\"%s_max_ms\":%.3f,", name,
                           ToMilliseconds(Percentile(samples, 50)), name,
                           ToMilliseconds(Percentile(samples, 99)), name,
                           ToMilliseconds(Percentile(samples, 100)));
  };
  return absl::StrCat(
      absl::StrFormat("{\"instances\":%d,\"services\":%d,\"nodes\":%d,\"waiting\":%d,",
                      options.instances, options.services, options.nodes, options.waiting),
      registering("with_node", result.with_node), registering("one_by_one", result.one_by_one),
      registering("in_transactions", result.in_transactions),
      absl::StrFormat("\"resident\":%d,\"idle_percent\":%.1f,\"waiting_percent\":%.1f,",
                      result.resident, result.idle, result.waiting),
      times("health", result.health), times("names", result.names),
      times("registered", result.registered), times("visible", result.visible),
      absl::StrFormat("\"concerned\":%d,\"needless\":%d,\"servers_answers\":%d,"
                      "\"servers_percent\":%.1f,\"agent_answers\":%d,\"agent_percent\":%.1f,"
                      "\"repeated\":%d}\n",
                      result.concerned, result.needless, result.servers.answers,
                      result.servers.busy, result.agent.answers, result.agent.busy,
                      result.repeated));
}

absl::StatusOr<int> RunCommand(const flags::Parsed& parsed) {
  ServicesOptions options;
  KONSUL_ASSIGN_OR_RETURN(options.instances, Number(parsed, "instances", 100'000, 1, 10'000'000));
  KONSUL_ASSIGN_OR_RETURN(options.nodes, Number(parsed, "nodes", 5000, 1, 50'000));
  KONSUL_ASSIGN_OR_RETURN(options.services, Number(parsed, "services", 1000, 1, 1'000'000));
  KONSUL_ASSIGN_OR_RETURN(options.waiting, Number(parsed, "waiting", 10'000, 1, 1'000'000));
  KONSUL_ASSIGN_OR_RETURN(options.changes, Number(parsed, "changes", 60, 1, 100'000));
  KONSUL_ASSIGN_OR_RETURN(options.askers, Number(parsed, "askers", 10, 1, 10'000));
  KONSUL_ASSIGN_OR_RETURN(OwnCluster::Options cluster_options, OwnServers(parsed));
  cluster_options.agents = 1;
  ServicesResult result;
  Progress progress;
  KONSUL_RETURN_IF_ERROR(RunInterruptibly([&](const env::Env& env) {
    OwnCluster cluster(env, cluster_options);
    KONSUL_RETURN_IF_ERROR(cluster.Start());
    KONSUL_ASSIGN_OR_RETURN(
        result, RunServices(env, cluster, options,
                            [&](const std::string& phase, uint64_t done, uint64_t total) {
                              progress.Show(done, total, phase);
                            }));
    return absl::OkStatus();
  }));
  std::cout << (WantsJson(parsed) ? Json(options, result) : Text(options, result));
  return result.needless == 0 ? kExitOk : kExitFailure;
}

}  // namespace

Command ServicesCommand() {
  std::vector<flags::Flag> all = {
      {"instances", Kind::kString, "N", "Service instances, with one check each. Default: 100000."},
      {"nodes", Kind::kString, "N", "Number of nodes. Default: 5000."},
      {"services", Kind::kString, "N", "Number of services. Default: 1000."},
      {"waiting", Kind::kString, "N", "Blocking queries, spread across services. Default: 10000."},
      {"changes", Kind::kString, "N", "Registrations, one a second. Default: 60."},
      {"askers", Kind::kString, "N", "Clients that query 20 times a second. Default: 10."},
      FormatFlag(),
  };
  for (flags::Flag& flag : OwnServerFlags()) all.push_back(std::move(flag));
  return {"services",
          "Measure registrations and blocking queries on a large catalog.\n\n"
          "Starts a temporary cluster. Reports how soon a registration reaches its service's\n"
          "watchers, whether unrelated watchers wake (exit code 1), and how much server load the\n"
          "agent cache saves.",
          std::move(all), RunCommand};
}

}  // namespace konsul::bench
