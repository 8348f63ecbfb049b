#include <signal.h>

#include <algorithm>
#include <boost/json.hpp>
#include <memory>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/child.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/pretty_json.h"
#include "cmd/konsulctl/until_signal.h"
#include "cmd/konsulctl/visibility.h"
#include "core/agent/watch/view.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

using flags::Kind;

constexpr Duration kWait = 5min;
constexpr Duration kRetryMin = 1s;
constexpr Duration kRetryMax = 30s;
// A revoked token never recovers, but an agent may deny requests briefly while it has no servers.
constexpr int kDenialsMax = 5;

class Watcher {
 public:
  Watcher(Api& api, client::Host& host, const flags::Parsed& parsed, watch::View view)
      : api_(api),
        host_(host),
        parsed_(parsed),
        view_(std::move(view)),
        follower_(api.env(),
                  {.wait = kWait, .backoff = {kRetryMin, kRetryMax}, .by_hash = view_.by_hash()}) {}

  // Returns when the handler fails or, without a handler, when the first change was printed.
  // Suspends.
  absl::Status Follow() {
    int denials = 0;  // consecutive
    while (true) {
      const absl::StatusOr<http::Response> reply =
          api_.Poll(follower_, view_.path(), view_.query());
      denials = absl::IsPermissionDenied(reply.status()) ? denials + 1 : 0;
      if (denials == kDenialsMax) return reply.status();
      if (reply.ok()) {
        WarnIfIncomplete(api_, host_);
        KONSUL_ASSIGN_OR_RETURN(const bool done, Report(*reply));
        if (done) return absl::OkStatus();
        continue;
      }
      // An error of the first request is probably the user's mistake; later ones are the server's
      // and pass.
      if (!told_ || absl::IsCancelled(reply.status())) return reply.status();
      host_.PrintError(reply.status().message());
      follower_.Fail();
    }
  }

  // After Follow was cancelled: ends the handler that it had started.
  void StopHandler() {
    if (handler_ != nullptr) StopChild(api_.env(), *handler_, SIGTERM).IgnoreError();
  }

 private:
  absl::StatusOr<bool> Report(const http::Response& reply) {
    KONSUL_ASSIGN_OR_RETURN(const auto news, view_.Update(reply));
    if (!news) return false;
    told_ = true;
    if (!parsed_.positional.empty()) {
      const std::string position(follower_.PositionOf(reply));
      KONSUL_RETURN_IF_ERROR(RunHandler(*news, position.empty() ? "0" : position));
      return false;
    }
    const bool follow = parsed_.GetBool("follow");
    host_.Print(follow || WantsJson(parsed_) ? absl::StrCat(boost::json::serialize(*news), "\n")
                                             : PrettyJson(*news));
    return !follow;
  }

  absl::Status RunHandler(const boost::json::value& news, const std::string& number) {
    KONSUL_ASSIGN_OR_RETURN(
        handler_, host_.Start({.words = ProgramOf(parsed_, parsed_.positional),
                               .environment = {{"CONSUL_INDEX", number}, {"KONSUL_INDEX", number}},
                               .input = absl::StrCat(boost::json::serialize(news), "\n")}));
    KONSUL_ASSIGN_OR_RETURN(const int code, handler_->Wait(Instant::Never()));
    handler_.reset();
    if (code == 0) return absl::OkStatus();
    return absl::UnknownError(absl::StrCat("Error! The command failed with exit code ", code));
  }

  Api& api_;
  client::Host& host_;
  const flags::Parsed& parsed_;
  watch::View view_;
  client::Follower follower_;
  bool told_ = false;
  std::unique_ptr<client::Child> handler_;
};

absl::StatusOr<Outcome> RunWatch(Api& api, client::Host& host, const flags::Parsed& parsed) {
  watch::Parameters parameters{.dash = "-"};
  KONSUL_ASSIGN_OR_RETURN(parameters.query, WithMode(parsed, {}));
  if (parsed.GetBool("passingonly")) parameters.query.push_back({"passing", ""});
  for (const auto& [name, values] : parsed.values) {
    for (const std::string& value : values) parameters.values.emplace(name, value);
  }
  KONSUL_ASSIGN_OR_RETURN(watch::View view, watch::View::Of(parameters));
  Watcher watcher(api, host, parsed, std::move(view));
  const absl::Status status = RunUntilSignal(api.env(), host, [&] { return watcher.Follow(); });
  watcher.StopHandler();
  KONSUL_RETURN_IF_ERROR(status);
  return Outcome::Ok("");
}

}  // namespace

Command WatchCommand() {
  return {
      "watch",
      "[COMMAND...]",
      "Watch for changes and run a command or print them.\n\n"
      "COMMAND gets the current state as JSON on standard input and the index in KONSUL_INDEX\n"
      "and CONSUL_INDEX. It runs at startup and after changes, never concurrently; changes\n"
      "during a run are coalesced. The watch exits with 1 if COMMAND fails, or with 0 on SIGINT\n"
      "or SIGTERM, which is forwarded to COMMAND. Lost connections are reported and retried.\n"
      "Five consecutive 403 responses, as after the token is revoked, end the watch with 1.\n\n"
      "Without COMMAND, prints the state once, or one line per change with -follow. A missing\n"
      "key is null. Flags precede COMMAND:\n\n"
      "  konsulctl watch -type=keyprefix -prefix=config/ 'jq length'\n"
      "  konsulctl watch -type=service -service=web -passingonly ./new-backends\n"
      "  konsulctl watch -type=event -name=deploy -shell=false /usr/local/bin/deploy --now",
      WithReadFlags(
          {{"type", Kind::kString, "TYPE",
            "Watch type: key (with -key), keyprefix (with -prefix), services, service (with "
            "-service), nodes, checks, event, connect_roots, connect_leaf (with -service) or "
            "agent_service (with -service_id). Required.",
            watch::View::Types()},
           {"key", Kind::kString, "KEY", "Key for -type=key."},
           {"prefix", Kind::kString, "PREFIX", "Prefix for -type=keyprefix; may be empty."},
           {"service", Kind::kString, "NAME", "Service for -type=service, checks or connect_leaf."},
           {"service_id", Kind::kString, "ID", "Local service for -type=agent_service."},
           {"passingonly", Kind::kBool, "", "With -type=service: only healthy instances."},
           {"tag", Kind::kList, "TAG",
            "With -type=service: only instances with this tag; may be repeated."},
           {"state",
            Kind::kString,
            "STATE",
            "With -type=checks: filter by state (passing, warning or critical).",
            {"passing", "warning", "critical", "any"}},
           {"filter", Kind::kString, "EXPRESSION",
            "Filter expression for services, instances, nodes and checks."},
           {"name", Kind::kString, "NAME", "With -type=event: only events with this name."},
           {"follow", Kind::kBool, "", "Without COMMAND: keep printing changes."},
           ShellFlag()}),
      0,
      kAnyNumber,
      RunWatch,
      flags::Order::kFlagsFirst};
}

}  // namespace konsul::ctl
