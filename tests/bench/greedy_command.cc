// konsul-bench greedy: one kind of the clients that a siege consists of.
#include <iostream>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "cmd/client/client_world.h"
#include "core/base/status.h"
#include "core/fiber/scheduler.h"
#include "tests/bench/command.h"
#include "tests/bench/greedy.h"

namespace konsul::bench {
namespace {

using flags::Kind;

std::string KindTable() {
  std::string table;
  for (const GreedyKind& kind : GreedyKinds()) {
    absl::StrAppend(&table, absl::StrFormat("\n  %-13s%s", kind.name, kind.what));
  }
  return table;
}

absl::StatusOr<int> RunGreedyCommand(const flags::Parsed& parsed) {
  GreedyTarget target;
  KONSUL_ASSIGN_OR_RETURN(target.servers, Servers(parsed));
  KONSUL_ASSIGN_OR_RETURN(const GreedyKind* const kind, FindGreedyKind(parsed.Get("kind")));
  target.tree = parsed.Get("tree");
  target.precious = parsed.Get("precious", "ordinary/");
  GreedyResult result;
  client::ClientWorld world(true, parsed.Get("from"));
  world.Run([&](const env::Env& env) {
    fiber::Group clients(env.scheduler);
    clients.Spawn("greedy", [&] { kind->run(env, target, result); });
    world.host().NextSignal(Instant::Never()).IgnoreError();
    clients.Cancel();
    clients.Join();
  });
  std::cout << ToText(result);
  return result.wrong.empty() ? kExitOk : kExitFailure;
}

}  // namespace

Command GreedyCommand() {
  return {
      "greedy",
      "Run one greedy or hostile workload against running servers until interrupted.\n\n"
      "Prints counts by HTTP status (0: no response). Workloads:" +
          KindTable(),
      {ServersFlag(),
       {"kind", Kind::kString, "KIND", "Workload to run."},
       {"from", Kind::kString, "ADDR", "Local source address."},
       {"tree", Kind::kString, "PREFIX", "Prefix of a large key tree to query. Default: all keys."},
       {"precious", Kind::kString, "PREFIX",
        "Prefix that cross-origin requests try to delete. Default: ordinary/."}},
      RunGreedyCommand};
}

}  // namespace konsul::bench
