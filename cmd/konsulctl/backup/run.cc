// `konsulctl backup run`: takes backups on a schedule.
//
// The destination is the only state: a backup is due one interval after the newest one there. So
// a restart keeps the schedule, and instances need a lock only while they take a backup.
#include <algorithm>
#include <boost/json.hpp>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/backup/store.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/holder.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/snapshot_save.h"
#include "cmd/konsulctl/snapshot_text.h"
#include "cmd/konsulctl/until_signal.h"
#include "core/base/escape.h"
#include "core/base/hash.h"
#include "core/base/status.h"
#include "core/fiber/scheduler.h"
#include "core/record/text.h"

namespace konsul::ctl {
namespace {

using boost::json::object;
using flags::Kind;

constexpr Duration kIntervalMax = 24h * 366;
constexpr Duration kRetry = 60s;
constexpr Duration kLockRetry = 5s;
constexpr Duration kSessionTtl = 30s;

struct Settings {
  Duration interval{};
  uint64_t retain = 0;
  std::string lock_prefix;
  std::string service;
  std::string instance;  // distinguishes the checks of several destinations on one agent
  std::vector<http::QueryParameter> mode;
  bool json = false;
  keys::Source encryption;
};

std::string MessageOf(const absl::Status& status) {
  return absl::StrReplaceAll(absl::StripPrefix(status.message(), "Error! "), {{"\n", " "}});
}

class Runner {
 public:
  Runner(Api& api, client::Host& host, BackupStore& store, Settings settings)
      : api_(api), host_(host), store_(store), settings_(std::move(settings)) {}

  absl::Status Once() {
    KONSUL_RETURN_IF_ERROR(FindDatacenter());
    return Take();
  }

  // Returns only when it is cancelled.
  absl::Status Forever() {
    while (true) {
      absl::StatusOr<Duration> wait = Step();
      if (absl::IsCancelled(wait.status())) return wait.status();
      if (!wait.ok()) {
        Log("ERROR", MessageOf(wait.status()));
        Report("critical", MessageOf(wait.status()));
        wait = std::min(kRetry, settings_.interval);
      }
      KONSUL_RETURN_IF_ERROR(api_.env().Sleep(*wait));
    }
  }

  // Of the last backup that this process took.
  const absl::Status& retention() const { return retention_; }

 private:
  // Takes a backup if one is due, and returns the time until the next step.
  absl::StatusOr<Duration> Step() {
    KONSUL_RETURN_IF_ERROR(FindDatacenter());
    KONSUL_ASSIGN_OR_RETURN(const Duration wait, CheckSchedule());
    if (wait > 0s) return wait;
    if (settings_.lock_prefix.empty()) return TakeIfDue();

    const Instant began = api_.env().clock.Now();
    const absl::StatusOr<std::string> session =
        MakeSession(api_, {"konsulctl backup", kSessionTtl, 1ms, "release"});
    const absl::StatusOr<bool> locked =
        session.ok() ? ExclusiveClaim(settings_.lock_prefix, *session)->Take(api_)
                     : session.status();
    if (absl::IsCancelled(locked.status())) return locked.status();
    // A duplicate is better than no backup: a standby or a cluster without a leader has no locks.
    if (!locked.ok()) Log("WARN", "continuing without the lock: " + MessageOf(locked.status()));
    absl::StatusOr<Duration> result = std::min(kLockRetry, settings_.interval);
    if (locked.value_or(true)) {
      fiber::Group renewal(api_.env().scheduler);
      renewal.Spawn("renew", [&] {
        if (locked.ok()) KeepSession(*api_.Clone(), *session, kSessionTtl, began).IgnoreError();
      });
      result = TakeIfDue();
    }
    if (session.ok()) api_.Call("PUT", "/v1/session/destroy/" + *session).IgnoreError();
    return result;
  }

  absl::StatusOr<Duration> TakeIfDue() {
    KONSUL_ASSIGN_OR_RETURN(const Duration wait, CheckSchedule());
    if (wait > 0s) return wait;
    KONSUL_RETURN_IF_ERROR(Take());
    if (!retention_.ok()) Log("ERROR", MessageOf(retention_));
    // Even a backup that takes longer than the interval is followed by a pause.
    KONSUL_ASSIGN_OR_RETURN(const Duration next, CheckSchedule(/*just_taken=*/true));
    return next > 0s ? next : std::min(kRetry, settings_.interval);
  }

  // The time until a backup is due. Reports success while none is.
  absl::StatusOr<Duration> CheckSchedule(bool just_taken = false) {
    KONSUL_ASSIGN_OR_RETURN(std::vector<Backup> backups, store_.List(datacenter_));
    const auto age = [now = api_.env().clock.WallNow()](const Backup& backup) {
      return Duration(now.ns - backup.time.ns);
    };
    // One wrong clock must not suspend backups until its date has come.
    std::erase_if(backups, [&](const Backup& each) { return age(each) < -settings_.interval; });
    if (backups.empty()) return 0s;
    const Duration wait = settings_.interval - age(backups.back());
    if (wait > 0s || just_taken) {
      Report(retention_.ok() ? "passing" : "warning",
             retention_.ok() ? "The newest backup is on schedule." : MessageOf(retention_));
    }
    return wait;
  }

  absl::Status FindDatacenter() {
    if (datacenter_.empty()) datacenter_ = api_.options().datacenter;
    if (!datacenter_.empty()) return absl::OkStatus();
    // The agent's own comes first, and this endpoint needs no permission.
    KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                            api_.Call("GET", "/v1/catalog/datacenters"));
    KONSUL_ASSIGN_OR_RETURN(const std::vector<std::string> names, ParseStrings(reply.body));
    if (names.empty()) return NotUnderstood();
    datacenter_ = names.front();
    return absl::OkStatus();
  }

  absl::Status Take() {
    Backup backup{datacenter_, {api_.env().clock.WallNow().ns / 1'000'000 * 1'000'000}};
    if (!Backup::Parse(backup.Name())) {
      return absl::FailedPreconditionError(
          absl::StrCat("invalid datacenter \"", datacenter_, "\""));
    }
    // For each backup, since keys and tokens are rotated.
    KONSUL_ASSIGN_OR_RETURN(const auto key, KeyForArchive(api_.env(), settings_.encryption));
    const ScratchFile file(api_.env(), store_.staging_directory());
    KONSUL_ASSIGN_OR_RETURN(const archive::Meta meta,
                            SaveSnapshot(api_, file.path(), settings_.mode, nullptr, key));
    backup.index = meta.index;
    KONSUL_RETURN_IF_ERROR(store_.Put(backup.Name(), file.path()));
    host_.Print(settings_.json
                    ? serialize(object{{"Name", backup.Name()}, {"Index", backup.index}}) + "\n"
                    : absl::StrCat("Saved and verified ", backup.Name(), "\n"));
    retention_ = Annotate(Prune(backup), "the backup was saved, but old ones were not deleted");
    return absl::OkStatus();
  }

  absl::Status Prune(const Backup& newest) {
    if (settings_.retain == 0) return absl::OkStatus();
    KONSUL_ASSIGN_OR_RETURN(std::vector<Backup> older, store_.List(datacenter_));
    std::erase_if(older, [&](const Backup& each) { return each.time >= newest.time; });
    // Backups of a cluster that was wiped and is empty now must not displace those of its data.
    if (std::erase_if(older, [&](const Backup& each) { return each.index > newest.index; }) > 0) {
      Log("WARN", "keeping earlier backups that have a higher index; was the cluster rebuilt?");
    }
    absl::Status status;
    for (size_t i = 0; i + settings_.retain <= older.size(); ++i) {
      status.Update(store_.Remove(older[i].Name()));
    }
    return status;
  }

  // Updates the TTL check. It belongs to a service, since a failing node check would take all of
  // the node's services out of use.
  void Report(const char* state, const std::string& output) {
    if (settings_.service.empty()) return;
    const std::string id = absl::StrCat(settings_.service, "-", settings_.instance);
    const auto update = [&]() -> absl::Status {
      KONSUL_ASSIGN_OR_RETURN(
          const http::Response reply,
          api_.Send({"PUT",
                     "/v1/agent/check/update/service:" + id,
                     {},
                     serialize(object{{"Status", state}, {"Output", JsonText(output)}})}));
      return reply.status == 200 ? absl::OkStatus() : UnexpectedReply(reply);
    };
    if (registered_ && update().ok()) return;
    const object service = {
        {"ID", id},
        {"Name", settings_.service},
        {"Check", object{{"TTL", record::FormatDuration(2 * settings_.interval + kRetry)},
                         {"Status", state}}}};
    absl::Status status =
        api_.Call("PUT", "/v1/agent/service/register", {}, serialize(service)).status();
    if (status.ok()) status = update();
    registered_ = status.ok();
    if (!status.ok() && !absl::IsCancelled(status)) {
      Log("WARN", "cannot update the health check: " + MessageOf(status));
    }
  }

  void Log(const char* level, const std::string& text) {
    host_.PrintError(absl::StrCat(record::FormatRfc3339(api_.env().clock.WallNow()), " [", level,
                                  "] ", EscapeControls(text, "")));
  }

  Api& api_;
  client::Host& host_;
  BackupStore& store_;
  const Settings settings_;
  std::string datacenter_;
  bool registered_ = false;
  absl::Status retention_;
};

absl::StatusOr<Outcome> Run(Api& api, client::Host& host, const flags::Parsed& parsed) {
  const std::optional<Duration> interval = flags::ParseDuration(parsed.Get("interval", "1h"));
  if (!interval || (*interval > 0s && *interval < 1s) || *interval > kIntervalMax) {
    return absl::InvalidArgumentError(
        absl::StrCat("-interval must be 0 or a duration from 1s to a year, such as 30m; not \"",
                     parsed.Get("interval"), "\""));
  }
  Settings settings = {.interval = *interval,
                       .lock_prefix = parsed.Get("lock-prefix", "konsul-backup"),
                       .service = parsed.Get("service", "konsul-backup"),
                       .instance = absl::StrCat(absl::Hex(static_cast<uint32_t>(
                           HashContent(parsed.positional[0] + api.options().datacenter)))),
                       .json = WantsJson(parsed),
                       .encryption = keys::SourceOf(parsed)};
  // Wrong flags stop the command now; an unavailable Vault is retried.
  const absl::Status usable = KeyForArchive(api.env(), settings.encryption).status();
  if (absl::IsInvalidArgument(usable)) return usable;
  KONSUL_ASSIGN_OR_RETURN(settings.retain, CountOf(parsed, "retain", 30, 1'000'000));
  KONSUL_ASSIGN_OR_RETURN(settings.mode, WithMode(parsed, {}));
  KONSUL_ASSIGN_OR_RETURN(const auto store, BackupStore::Open(api.env(), parsed));
  Runner runner(api, host, *store, std::move(settings));
  const bool once = *interval == 0s;
  int signal = 0;
  absl::Status status = RunUntilSignal(
      api.env(), host, [&] { return once ? runner.Once() : runner.Forever(); }, &signal);
  if (once && signal != 0) return Outcome::Failed("Error! The backup was interrupted.");
  if (once) status.Update(runner.retention());
  return status.ok() ? Outcome::Ok("") : Outcome::Failed("Error! " + MessageOf(status));
}

}  // namespace

Command BackupRun() {
  return {
      "backup run",
      "DESTINATION",
      "Save verified snapshots on a schedule, and delete old ones.\n\n"
      "DESTINATION is an existing directory or s3://BUCKET/PREFIX. A backup is due one interval\n"
      "after the newest one there, so restarts keep the schedule and several instances share\n"
      "the work. Failures are logged, shown in a health check, and retried within a minute.",
      WithReadFlags(keys::WithKeyFlags(BackupStore::WithFlags(
          {{"interval", Kind::kString, "DURATION",
            "Time between backups; 0 takes one now and exits. Default: 1h."},
           {"retain", Kind::kString, "N", "Backups to keep; 0 keeps all. Default: 30."},
           {"lock-prefix", Kind::kString, "PREFIX",
            "Hold PREFIX/.lock during a backup; empty for no lock. Default: konsul-backup."},
           {"service", Kind::kString, "NAME",
            "Service whose TTL check shows the result; empty for none. Default: "
            "konsul-backup."}}))),
      1,
      1,
      Run};
}

}  // namespace konsul::ctl
