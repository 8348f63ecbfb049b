#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/until_signal.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

using flags::Kind;

// A quiet log says nothing for long.
constexpr Duration kSilenceMax = std::chrono::hours(24 * 365);

absl::StatusOr<Outcome> RunMonitor(Api& api, client::Host& host, const flags::Parsed& parsed) {
  std::vector<http::QueryParameter> query;
  if (parsed.Has("log-level")) query.push_back({"loglevel", parsed.Get("log-level")});
  if (parsed.GetBool("log-json")) query.push_back({"logjson", "true"});
  KONSUL_RETURN_IF_ERROR(RunUntilSignal(api.env(), host, [&]() -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(http::Response reply,
                            api.Begin({.path = "/v1/agent/monitor", .query = std::move(query)}));
    std::string lines;
    while (true) {
      KONSUL_ASSIGN_OR_RETURN(const bool more, api.ReadBody(lines, kSilenceMax));
      if (!more) break;
      if (reply.status != 200) continue;
      host.Print(lines);
      lines.clear();
    }
    if (reply.status == 200) return absl::UnavailableError("Error! The agent has ended");
    reply.body = std::move(lines);
    return UnexpectedReply(reply);
  }));
  return Outcome::Ok("");
}

}  // namespace

Command MonitorCommand() {
  return {
      "monitor",
      "",
      "Stream the agent's log.\n\n"
      "Runs until SIGINT or SIGTERM, then exits with 0. The level is independent of the agent's\n"
      "own log level.",
      {{"log-level", Kind::kString, "LEVEL",
        "Minimum log level: trace, debug, info, warn or error. Default: info."},
       {"log-json", Kind::kBool, "", "Log in JSON format."}},
      0,
      0,
      RunMonitor};
}

}  // namespace konsul::ctl
