#include <signal.h>

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/child.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/holder.h"
#include "core/base/status.h"
#include "core/fiber/channel.h"

namespace konsul::ctl {
namespace {

using flags::Kind;

// Exit codes of `konsulctl lock` itself, which the programs that it runs rarely use.
constexpr int kExitNotObtained = 75;
constexpr int kExitLost = 76;

constexpr Duration kTtlMin = 10s;
constexpr Duration kTtlMax = 24h;
constexpr Duration kLockDelayMax = 60s;
// A shorter lock delay leaves no time both to outlast a Raft election and to stop the command.
constexpr Duration kProtectingDelayMin = 5s;

struct Settings {
  std::string prefix;
  std::vector<std::string> words;
  uint64_t places = 1;
  uint64_t retries = 0;
  Duration timeout{};  // 0: without end
  SessionSpec session;
  Duration lease{};       // from sending the last successful renewal until SIGTERM
  Duration loss_grace{};  // from then until SIGKILL
};

// A holder that is cut off cannot see its session end, so its command must be dead before anyone
// else can acquire the lock, at worst:
//
//   renewal sent, session invalidated     SIGTERM         SIGKILL   next holder
//   |--------------- lease ------------------|-- loss_grace --|----------|
//   |------------------------------ exclusive ---------------------------|
//
// Only the lock delay follows an invalidation, and semaphores have none. Without it, the session
// must not depend on a health check, so that it lasts for its TTL.
void PlanForLoss(Settings& settings) {
  SessionSpec& session = settings.session;
  const Duration delay = settings.places == 1 ? session.lock_delay : Duration::zero();
  session.ends_with_node = delay >= kProtectingDelayMin;
  const Duration exclusive = session.ends_with_node ? delay : session.ttl + delay;
  settings.lease = std::min(session.ttl, exclusive * 3 / 5);
  settings.loss_grace = std::min(kChildGrace, exclusive / 3);
}

absl::StatusOr<Duration> DurationOf(const flags::Parsed& parsed, const std::string& flag,
                                    const std::string& fallback, Duration low, Duration high) {
  const auto value = flags::ParseDuration(parsed.Get(flag, fallback));
  if (value && *value >= low && *value <= high) return *value;
  return absl::InvalidArgumentError(absl::StrCat("-", flag, " is a duration like 15s, from ",
                                                 low / 1s, "s to ", high / 1s, "s; not \"",
                                                 parsed.Get(flag), "\""));
}

absl::StatusOr<uint64_t> CountOf(const flags::Parsed& parsed, const std::string& flag,
                                 const std::string& fallback, uint64_t low) {
  const auto value = flags::ParseNumber(parsed.Get(flag, fallback), low, 1'000'000);
  if (value) return *value;
  return absl::InvalidArgumentError(
      absl::StrCat("-", flag, " is a number, at least ", low, "; not \"", parsed.Get(flag), "\""));
}

absl::StatusOr<Settings> SettingsOf(const flags::Parsed& parsed) {
  Settings settings;
  absl::string_view prefix = parsed.positional[0];
  while (absl::ConsumePrefix(&prefix, "/") || absl::ConsumeSuffix(&prefix, "/")) {
  }
  if (prefix.empty()) return absl::InvalidArgumentError("the PREFIX is empty");
  settings.prefix = std::string(prefix);
  settings.words.assign(parsed.positional.begin() + 1, parsed.positional.end());
  KONSUL_ASSIGN_OR_RETURN(settings.places, CountOf(parsed, "n", "1", 1));
  KONSUL_ASSIGN_OR_RETURN(settings.retries, CountOf(parsed, "monitor-retry", "3", 0));
  KONSUL_ASSIGN_OR_RETURN(
      settings.timeout,
      DurationOf(parsed, parsed.Has("try") ? "try" : "timeout", "0", 0s, kTtlMax));
  KONSUL_ASSIGN_OR_RETURN(settings.session.ttl,
                          DurationOf(parsed, "session-ttl", "15s", kTtlMin, kTtlMax));
  KONSUL_ASSIGN_OR_RETURN(settings.session.lock_delay,
                          DurationOf(parsed, "lock-delay", "15s", 0s, kLockDelayMax));
  settings.session.name = parsed.Get(
      "name", absl::StrCat("konsulctl lock ", prefix, " ", absl::StrJoin(settings.words, " ")));
  PlanForLoss(settings);
  return settings;
}

// The signal that tells the command to end when this process got `number`. Programs have other uses
// for most of them, and would go on.
int SignalForCommand(int number) { return number == SIGINT ? SIGINT : SIGTERM; }

// One run of the command, from the session to its end.
class LockRun {
 public:
  LockRun(Api& api, client::Host& host, const flags::Parsed& parsed, Settings settings)
      : api_(api),
        host_(host),
        parsed_(parsed),
        settings_(std::move(settings)),
        events_(api.env().scheduler, 16) {}

  absl::StatusOr<Outcome> Run() {
    settings_.session.behavior = settings_.places == 1 ? "release" : "delete";
    const Instant since = api_.env().clock.Now();
    KONSUL_ASSIGN_OR_RETURN(session_, MakeSession(api_, settings_.session));
    claim_ = NewClaim();
    Say(absl::StrCat("Waiting for ", settings_.prefix, " with session ", session_));
    absl::StatusOr<Outcome> outcome;
    {
      fiber::Group fibers(api_.env().scheduler);
      Spawn(fibers, "session", Event::kLost,
            [this, since](Api& api) { return KeepSession(api, session_, settings_.lease, since); });
      fibers.Spawn("signals", [this] {
        while (true) {
          const absl::StatusOr<int> number = host_.NextSignal(Instant::Never());
          if (!number.ok()) return;
          events_.TryPush({Event::kSignal, absl::OkStatus(), *number});
        }
      });
      outcome = UnderClaim(fibers);
    }
    GiveBack();
    return outcome;
  }

 private:
  struct Event {
    enum Kind { kSignal, kObtained, kLost, kExited };
    Kind kind;
    absl::Status status;
    int number = 0;  // of the signal; the exit code
  };

  std::unique_ptr<Claim> NewClaim() const {
    return settings_.places == 1 ? ExclusiveClaim(settings_.prefix, session_)
                                 : SemaphoreClaim(settings_.prefix, session_, settings_.places);
  }

  template <typename Body>
  void Spawn(fiber::Group& group, absl::string_view name, typename Event::Kind kind, Body body) {
    group.Spawn(name, [this, kind, body] {
      const std::unique_ptr<Api> api = api_.Clone();
      const absl::Status status = body(*api);
      if (!absl::IsCancelled(status)) events_.TryPush({kind, status});
    });
  }

  absl::StatusOr<Outcome> UnderClaim(fiber::Group& fibers) {
    Spawn(fibers, "obtain", Event::kObtained, [this](Api& api) { return Obtain(api, *claim_); });
    const Instant deadline =
        settings_.timeout == 0s ? Instant::Never() : api_.env().After(settings_.timeout);
    const absl::StatusOr<Event> event = events_.Pop(deadline);
    if (absl::IsDeadlineExceeded(event.status())) {
      return Outcome{"", "Error! The lock was not to be had within -timeout", kExitNotObtained};
    }
    KONSUL_RETURN_IF_ERROR(event.status());
    KONSUL_RETURN_IF_ERROR(event->status);
    if (event->kind == Event::kSignal) {
      return Outcome{"", "Error! Interrupted while waiting for the lock", 128 + event->number};
    }
    Say("The lock is ours");
    return RunChild(fibers);
  }

  absl::StatusOr<Outcome> RunChild(fiber::Group& fibers) {
    KONSUL_ASSIGN_OR_RETURN(child_, host_.Start({.words = ProgramOf(parsed_, settings_.words),
                                                 .environment = ChildEnvironment(),
                                                 .pass_stdin = parsed_.GetBool("pass-stdin")}));
    watched_claim_ = NewClaim();
    Spawn(fibers, "watch", Event::kLost,
          [this](Api& api) { return WatchClaim(api, *watched_claim_, settings_.retries); });
    Event event{};
    {
      fiber::Group waiting(api_.env().scheduler);
      waiting.Spawn("child", [this] {
        const absl::StatusOr<int> code = child_->Wait(Instant::Never());
        if (!absl::IsCancelled(code.status())) {
          events_.TryPush({Event::kExited, code.status(), code.value_or(0)});
        }
      });
      KONSUL_ASSIGN_OR_RETURN(event, events_.Pop());
    }
    if (event.kind == Event::kExited) {
      KONSUL_RETURN_IF_ERROR(event.status);
      return Exited(event.number);
    }
    const bool lost = event.kind == Event::kLost;
    lost_ = lost;
    if (lost)
      host_.PrintError(absl::StrCat("Lock lost, ending the command: ", event.status.message()));
    fiber::Group stopping(api_.env().scheduler);
    stopping.Spawn("kill", [this, lost] { KillAfterLoss(lost); });
    KONSUL_ASSIGN_OR_RETURN(const int code,
                            StopChild(api_.env(), *child_, SignalForCommand(event.number)));
    if (!lost) return Exited(code);
    return Outcome{"", "Error! The lock was lost while the command ran", kExitLost};
  }

  // The lock can also be lost while the command is being stopped for a signal.
  void KillAfterLoss(bool lost) {
    while (!lost) {
      const absl::StatusOr<Event> event = events_.Pop();
      if (!event.ok()) return;
      lost = event->kind == Event::kLost;
    }
    const bool shortened = settings_.loss_grace < kChildGrace;
    if (shortened && api_.env().Sleep(settings_.loss_grace).ok()) child_->Signal(SIGKILL);
  }

  Outcome Exited(int code) const {
    if (parsed_.GetBool("child-exit-code") && code != 0) code = kExitUsage;
    return Outcome{"", "", code};
  }

  std::vector<std::pair<std::string, std::string>> ChildEnvironment() const {
    std::vector<std::pair<std::string, std::string>> variables = {
        {"CONSUL_LOCK_HELD", "true"},
        {"KONSUL_LOCK_HELD", "true"},
        {"KONSUL_LOCK_PREFIX", settings_.prefix},
        {"KONSUL_LOCK_SESSION", session_}};
    if (claim_->lock_index()) {
      variables.emplace_back("KONSUL_LOCK_INDEX", absl::StrCat(*claim_->lock_index()));
    }
    return variables;
  }

  // Releases the lock and destroys the session. If no server answers, the session ends with its
  // TTL.
  void GiveBack() {
    // Also when it was not obtained as far as we know: destroying the session would start the lock
    // delay if it was.
    if (!lost_) {
      const absl::Status released = claim_->Release(api_);
      if (!released.ok()) host_.PrintError(released.message());
    }
    const absl::StatusOr<http::Response> destroyed =
        api_.Call("PUT", absl::StrCat("/v1/session/destroy/", session_), {}, "", 5s);
    if (!destroyed.ok()) return host_.PrintError(destroyed.status().message());
    Say("Done, the session is destroyed");
  }

  void Say(absl::string_view text) {
    if (parsed_.GetBool("verbose")) host_.PrintError(text);
  }

  Api& api_;
  client::Host& host_;
  const flags::Parsed& parsed_;
  Settings settings_;
  std::string session_;
  std::unique_ptr<Claim> claim_;
  std::unique_ptr<Claim> watched_claim_;  // the same, for the fiber that watches over it
  std::unique_ptr<client::Child> child_;
  bool lost_ = false;
  fiber::Channel<Event> events_;
};

absl::StatusOr<Outcome> RunLock(Api& api, client::Host& host, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(Settings settings, SettingsOf(parsed));
  return LockRun(api, host, parsed, std::move(settings)).Run();
}

}  // namespace

Command LockCommand() {
  return {
      "lock",
      "PREFIX COMMAND...",
      "Run a command while holding a lock.\n\n"
      "Waits for the lock at PREFIX/.lock, runs COMMAND and releases the lock. With -n=N, uses\n"
      "a semaphore with N slots. Both interoperate with Consul's clients. Flags precede PREFIX.\n\n"
      "COMMAND gets KONSUL_LOCK_HELD and CONSUL_LOCK_HELD set to true, the session ID in\n"
      "KONSUL_LOCK_SESSION and, except with -n, a fencing token in KONSUL_LOCK_INDEX. The token\n"
      "increases with each holder; the protected resource should reject older tokens.\n\n"
      "If the lock is lost or not renewed in time, COMMAND and its descendants get SIGTERM,\n"
      "then SIGKILL after at most 5 s, before the lock delay ends. A renewal counts for 9 s by\n"
      "default; to extend that, raise -lock-delay and -session-ttl. A signal that stops\n"
      "konsulctl also stops COMMAND before the lock is released (SIGINT is forwarded unchanged).\n"
      "Killing konsulctl kills them all, or only COMMAND with -pass-stdin.\n\n"
      "Exit code: COMMAND's own, or 128+N if signal N ended it; 1 and 2 as for other commands;\n"
      "75 if -timeout expired; 76 if the lock was lost.",
      {{"n", Kind::kString, "N", "Maximum concurrent holders. Default: 1."},
       {"timeout", Kind::kString, "DURATION", "Maximum wait for the lock. Default: no limit."},
       {"try", Kind::kString, "DURATION", "Alias for -timeout."},
       {"name", Kind::kString, "NAME", "Human-readable session name."},
       {"session-ttl", Kind::kString, "DURATION", "Session TTL, 10s to 24h. Default: 15s."},
       {"lock-delay", Kind::kString, "DURATION",
        "Time before a lost lock can be reacquired, 0s to 60s. Default: 15s."},
       {"monitor-retry", Kind::kString, "N",
        "Consecutive monitoring errors, a second apart, to tolerate before the lock counts as "
        "lost. Default: 3."},
       {"child-exit-code", Kind::kBool, "", "Exit with 2 if COMMAND fails, as Consul does."},
       {"pass-stdin", Kind::kBool, "", "Pass standard input to COMMAND."},
       ShellFlag(),
       {"verbose", Kind::kBool, "", "Log progress to standard error."}},
      2,
      kAnyNumber,
      RunLock,
      flags::Order::kFlagsFirst};
}

}  // namespace konsul::ctl
