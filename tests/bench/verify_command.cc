// konsul-bench verify: reads back what `konsul-bench load` was told is written.
#include <algorithm>
#include <iostream>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "cmd/client/client_world.h"
#include "core/base/status.h"
#include "tests/bench/command.h"
#include "tests/bench/history.h"
#include "tests/bench/verify.h"

namespace konsul::bench {
namespace {

using flags::Kind;

constexpr size_t kLostShown = 5;

absl::StatusOr<int> RunCommand(const flags::Parsed& parsed) {
  if (!parsed.Has("history")) return absl::InvalidArgumentError("-history=FILE is needed");
  KONSUL_ASSIGN_OR_RETURN(const std::vector<env::Endpoint> servers, Servers(parsed));
  KONSUL_ASSIGN_OR_RETURN(const History history, History::Read(parsed.Get("history")));
  absl::StatusOr<Verified> verified;
  client::ClientWorld world;
  world.Run([&](const env::Env& env) {
    verified = Verify(env, servers, history, parsed.GetBool("stale"));
  });
  KONSUL_RETURN_IF_ERROR(verified.status());
  const std::vector<std::string>& lost = verified->lost;
  for (size_t i = 0; i < std::min(lost.size(), kLostShown); ++i) {
    std::cerr << "lost: " << lost[i] << "\n";
  }
  // One of two layouts of the same fields; which is known at run time only.
  using Layout = absl::ParsedFormat<'d', 'd', 'd'>;
  static const Layout kJson("{\"acknowledged\":%d,\"keys\":%d,\"lost\":%d}\n");
  static const Layout kText("%d acknowledged writes to %d keys; %d are lost\n");
  std::cout << absl::StrFormat(WantsJson(parsed) ? kJson : kText, history.acknowledged(),
                               verified->keys, lost.size());
  return lost.empty() ? kExitOk : kExitFailure;
}

}  // namespace

Command VerifyCommand() {
  return {"verify",
          "Verify every key in a `konsul-bench load` history.\n\n"
          "Exits with 1 if an acknowledged write is missing.",
          {
              ServersFlag(),
              {"history", Kind::kString, "FILE", "History file of acknowledged writes."},
              {"stale", Kind::kBool, "", "Read each server's local state instead of the leader's."},
              FormatFlag(),
          },
          RunCommand};
}

}  // namespace konsul::bench
