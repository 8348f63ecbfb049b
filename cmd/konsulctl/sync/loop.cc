#include "cmd/konsulctl/sync/loop.h"

#include <boost/json.hpp>
#include <optional>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/holder.h"
#include "cmd/konsulctl/until_signal.h"
#include "core/agent/external_meta.h"
#include "core/base/escape.h"
#include "core/base/hash.h"
#include "core/base/status.h"
#include "core/record/text.h"
#include "net/http/server.h"

namespace konsul::ctl::sync {
namespace {

constexpr Duration kSessionTtl = 15s, kRoundTimeout = 10min;
constexpr uint64_t kFailuresTolerated = 3;  // of listings, before the results count as stale

struct Loop {
  absl::Status Once() {
    round.deadline = round.api.env().After(kRoundTimeout);
    round.incomplete = absl::OkStatus();
    round.is_listed = false;
    absl::Status status = run(round);
    status.Update(round.incomplete);
    ++(status.ok() ? successes : failures);
    if (status.ok()) last_success = round.api.env().clock.WallNow();
    return status;
  }

  // The leader then marks this sync's nodes as stale.
  absl::Status ReportInLock(bool is_failing) {
    return round.api
        .Call("PUT", "/v1/kv/" + round.lock_key,
              {{"acquire", round.session}, {"flags", absl::StrCat(kLockFlags)}},
              is_failing ? agent::kSyncFailing : "")
        .status();
  }

  // Returns when the lock may be lost.
  absl::Status WhileLocked() {
    const env::Env& env = round.api.env();
    const std::string prefix = "konsul-sync/" + round.owner;
    const absl::Status ready = schedule.is_ready ? schedule.is_ready() : absl::OkStatus();
    // The source's token may get its rights back.
    if (absl::IsPermissionDenied(ready)) return absl::UnavailableError(ready.message());
    KONSUL_RETURN_IF_ERROR(ready);
    const Instant began = env.clock.Now();
    KONSUL_ASSIGN_OR_RETURN(round.session,
                            MakeSession(round.api, {"konsulctl sync", kSessionTtl, 1s, "delete"}));
    round.lock_key = prefix + "/.lock";
    absl::Status status;
    fiber::WaitList ended(env.scheduler);
    fiber::Group fibers(env.scheduler);
    const auto spawn = [&](auto work) {
      fibers.Spawn("sync", [&, work] {
        status.Update(work());
        ended.WakeAll();
      });
    };
    spawn([&] { return KeepSession(*round.api.Clone(), round.session, kSessionTtl, began); });
    spawn([&]() -> absl::Status {
      const std::unique_ptr<Claim> claim = ExclusiveClaim(prefix, round.session);
      KONSUL_RETURN_IF_ERROR(Obtain(round.api, *claim));
      Log(env, round.host, "INFO", "holding the lock " + round.lock_key);
      active = true;
      bool was_failing = false;
      // Writes are fenced by the lock, so its loss shows as a failed round.
      while (true) {
        const absl::Status done = Once();
        if (absl::IsAborted(done) || absl::IsCancelled(done)) return done;
        if (!done.ok()) Log(env, round.host, "ERROR", done.message());
        failures_in_a_row = round.is_listed || done.ok() ? 0 : failures_in_a_row + 1;
        const bool is_failing = failures_in_a_row >= kFailuresTolerated;
        if (is_failing && schedule.is_ready) return absl::UnavailableError("rounds keep failing");
        if (is_failing != was_failing && ReportInLock(is_failing).ok()) was_failing = is_failing;
        KONSUL_RETURN_IF_ERROR(
            env.Sleep(done.ok() ? schedule.after_success : schedule.after_failure));
      }
    });
    status.Update(ended.Wait());
    fibers.Cancel();
    fibers.Join();
    active = false;
    return status;
  }

  void Unlock() {
    if (round.session.empty()) return;
    round.api.Call("PUT", "/v1/session/destroy/" + std::exchange(round.session, ""), {}, "", 5s)
        .IgnoreError();
  }

  absl::Status Forever() {
    while (true) {
      const absl::Status status = WhileLocked();
      if (absl::IsCancelled(status) || absl::IsPermissionDenied(status)) return status;
      Log(round.api.env(), round.host, "WARN", absl::StrCat("no lock: ", status.message()));
      Unlock();
      KONSUL_RETURN_IF_ERROR(round.api.env().Sleep(2s));
    }
  }

  std::string Metrics() const {
    std::string text;
    const auto add = [&](absl::string_view name, uint64_t value) {
      absl::StrAppend(&text, "# TYPE konsul_sync_", name,
                      absl::EndsWith(name, "_total") ? " counter" : " gauge", "\nkonsul_sync_",
                      name, "{owner=\"", round.owner, "\"} ", value, "\n");
    };
    add("active", active ? 1 : 0);
    add("instances", round.instances);
    add("changes_total", round.changes);
    add("rounds_total", successes + failures);
    add("failed_rounds_total", failures);
    add("last_success_timestamp_seconds", static_cast<uint64_t>(last_success.ns / 1'000'000'000));
    return text;
  }

  Round& round;
  const absl::FunctionRef<absl::Status(Round&)> run;
  const Schedule& schedule;
  bool active = false;
  uint64_t successes = 0, failures = 0, failures_in_a_row = 0;
  WallTime last_success = {};
};

}  // namespace

absl::StatusOr<std::string> EffectiveNamespace(Api& api) {
  const std::string& given = api.options().name_space;
  if (given == "*") return absl::InvalidArgumentError("-namespace must name one namespace");
  if (!given.empty()) return absl::AsciiStrToLower(given);
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                          api.Call("GET", "/v1/health/checks/konsul-sync", {{"stale", ""}}));
  return std::string(reply.headers.Get("X-Consul-Namespace").value_or("default"));
}

std::string LabelOf(absl::string_view text) {
  std::string label;
  for (const char c : text) {
    if (absl::ascii_isalnum(c)) {
      label += absl::ascii_tolower(c);
    } else if (!label.empty() && label.back() != '-') {
      label += '-';
    }
  }
  return std::string(absl::StripSuffix(label, "-"));
}

void Log(const env::Env& env, client::Host& host, absl::string_view level, absl::string_view text) {
  host.PrintError(absl::StrCat(record::FormatRfc3339(env.clock.WallNow()), " [", level, "] ",
                               EscapeControls(absl::StripPrefix(text, "Error! "))));
}

void Round::Warn(absl::string_view text) const { Log(api.env(), host, "WARN", text); }

void Round::Note(absl::string_view action, absl::string_view service, absl::string_view instance) {
  ++changes;
  host.Print(WantsJson(parsed) ? serialize(boost::json::object{{"Action", std::string(action)},
                                                               {"Service", std::string(service)},
                                                               {"Instance", std::string(instance)},
                                                               {"DryRun", dry_run}}) +
                                     "\n"
                               : EscapeControls(absl::StrCat(dry_run ? "would " : "", action, " ",
                                                             service, " ", instance)) +
                                     "\n");
}

std::vector<flags::Flag> WithLoopFlags(std::vector<flags::Flag> own) {
  using flags::Kind;
  own.insert(
      own.end(),
      {{"dry-run", Kind::kBool, "", "Print the changes without making them."},
       {"follow", Kind::kBool, "", "Keep syncing. Several instances share a lock."},
       {"purge", Kind::kBool, "", "Remove everything that this sync has registered."},
       {"interval", Kind::kString, "DURATION",
        "Pause between the rounds of -follow. Default: 30s."},
       {"owner", Kind::kString, "NAME",
        "Marks what this sync may change or remove. Default: derived from the source."},
       {"metrics-addr", Kind::kString, "IP:PORT", "Serve Prometheus metrics during -follow."},
       {"source-ca-file", Kind::kString, "FILE",
        "CA of the other system. Default: the system's."}});
  return own;
}

absl::StatusOr<Outcome> RunRounds(Api& api, client::Host& host, const flags::Parsed& parsed,
                                  absl::string_view kind, absl::string_view source,
                                  absl::FunctionRef<absl::Status(Round&)> run) {
  const bool follows = parsed.GetBool("follow");
  const std::optional<Duration> interval = flags::ParseDuration(parsed.Get("interval", "30s"));
  if (!interval || *interval < 1s || *interval > 24h) {
    return absl::InvalidArgumentError("-interval must be a duration from 1s to 24h");
  }
  if (follows ? parsed.GetBool("dry-run") || parsed.GetBool("purge")
              : parsed.Has("interval") || parsed.Has("metrics-addr")) {
    return absl::InvalidArgumentError(
        "-interval and -metrics-addr need -follow; -dry-run and -purge exclude it");
  }
  KONSUL_ASSIGN_OR_RETURN(const std::string name_space, EffectiveNamespace(api));
  const uint64_t hash = HashContent(source, name_space == "default" ? 0 : HashContent(name_space));
  const std::string owner = parsed.Get("owner", absl::StrFormat("%s-%08x", kind, hash >> 32));
  if (owner.empty() || owner.size() > 32 || owner != LabelOf(owner)) {
    return absl::InvalidArgumentError(
        "-owner must be 1 to 32 lower-case letters, digits and hyphens");
  }
  Round round = {api, host, parsed, owner, name_space, parsed.GetBool("dry-run")};
  return RunLoop(round, {follows, *interval, *interval}, run);
}

absl::StatusOr<Outcome> RunLoop(Round& round, const Schedule& schedule,
                                absl::FunctionRef<absl::Status(Round&)> run) {
  const env::Env& env = round.api.env();
  const flags::Parsed& parsed = round.parsed;
  const bool follows = schedule.follows;
  Loop loop = {round, run, schedule};
  http::Server metrics(env, {.connections_max = 16}, [&](const http::Request&) {
    return http::Response::Text(200, loop.Metrics());
  });
  fiber::Group serving(env.scheduler);
  if (parsed.Has("metrics-addr")) {
    KONSUL_ASSIGN_OR_RETURN(const auto address, env::Endpoint::Parse(parsed.Get("metrics-addr")));
    KONSUL_ASSIGN_OR_RETURN(auto listener, env.network.Listen(address));
    serving.Spawn("metrics", [&, listener = std::move(listener)]() mutable {
      metrics.Serve(std::move(listener)).IgnoreError();
    });
  }
  int signal = 0;
  const absl::Status status = RunUntilSignal(
      env, round.host, [&] { return follows ? loop.Forever() : loop.Once(); }, &signal);
  loop.Unlock();
  metrics.Stop(Instant::Past()).IgnoreError();
  if (!follows && signal != 0) return Outcome::Failed("Error! The sync was interrupted.");
  if (!status.ok()) {
    return Outcome::Failed(absl::StrCat("Error! ", absl::StripPrefix(status.message(), "Error! ")));
  }
  if (follows || WantsJson(parsed)) return Outcome::Ok("");
  return Outcome::Ok(absl::StrCat(round.instances, " instances, ", round.changes,
                                  " changes (owner ", round.owner, ")\n"));
}

}  // namespace konsul::ctl::sync
