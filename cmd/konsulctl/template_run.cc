#include "cmd/konsulctl/template_run.h"

#include <signal.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cmd/konsulctl/child.h"
#include "cmd/konsulctl/visibility.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/env/backoff.h"

namespace konsul::ctl {
namespace {

// After a failure that no change may cure: a program that was to be told does not run yet.
constexpr Duration kRetryMin = 10s;
constexpr Duration kRetryMax = 5min;
// How often files that templates read are looked at.
constexpr Duration kLookAtFiles = 2s;

}  // namespace

TemplateRun::TemplateRun(const Api& api, client::Host& host, TemplateSettings settings,
                         TemplateAnswers::Options options)
    : api_(api.env(), api.server(), api.options()),
      host_(host),
      settings_(std::move(settings)),
      random_(api.env().random.Fork("splay")),
      vault_(api.env(), host, settings_.vault),
      answers_(api_, host, vault_, std::move(options)),
      exec_(api_, host, settings_) {}

absl::Status TemplateRun::Parse() {
  for (const TemplateSpec& spec : settings_.templates) {
    auto parsed = templates::Template::Parse(
        spec.text, WorldFunctions(answers_, api_.env().clock, sight_), spec.delimiters);
    if (!parsed.ok()) return Annotate(parsed.status(), absl::StrCat("Error! ", spec.name));
    Target& target = targets_.emplace_back();
    target.spec = &spec;
    target.text = *std::move(parsed);
    if (!spec.destination.empty()) {
      target.file = std::make_unique<ReplacedFile>(spec.destination, spec.mode);
    }
  }
  return absl::OkStatus();
}

absl::Status TemplateRun::Follow() {
  vault_.Start();
  bool written = false;
  env::Backoff backoff(kRetryMin, kRetryMax);
  while (true) {
    const Pass pass = WriteAll();
    if (api_.env().scheduler.cancelled()) return absl::CancelledError();
    if (settings_.once && !pass.failed.ok()) return pass.failed;
    KONSUL_RETURN_IF_ERROR(exec_.Update(pass.complete && pass.failed.ok(), pass.changed));
    if (settings_.once && pass.complete) return absl::OkStatus();
    written = written || pass.complete;
    Instant deadline = pass.read_files ? api_.env().After(kLookAtFiles) : Instant::Never();
    if (!pass.failed.ok()) {
      deadline = std::min(deadline, api_.env().After(backoff.Next()));
    } else {
      backoff.Reset();
    }
    const absl::Status changed = answers_.AwaitChange(deadline);
    if (absl::IsDeadlineExceeded(changed)) continue;
    KONSUL_RETURN_IF_ERROR(changed);
    if (written) KONSUL_RETURN_IF_ERROR(AwaitQuiet());
  }
}

absl::Status TemplateRun::AwaitQuiet() {
  const Instant latest = api_.env().After(settings_.quiet_max);
  absl::Status changed;
  while (changed.ok() && settings_.quiet_min > 0s) {
    changed = answers_.AwaitChange(std::min(latest, api_.env().After(settings_.quiet_min)));
  }
  if (!changed.ok() && !absl::IsDeadlineExceeded(changed)) return changed;
  if (settings_.splay == 0s) return absl::OkStatus();
  return api_.env().Sleep(Duration(random_.Below(static_cast<uint64_t>(settings_.splay.count()))));
}

TemplateRun::Pass TemplateRun::WriteAll() {
  Pass pass;
  std::set<std::string> absent;
  std::vector<std::vector<Target*>> groups;  // by command
  for (Target& target : targets_) {
    sight_ = {};
    const absl::StatusOr<std::string> content = target.text->Render(
        {.strict_keys = target.spec->strict_keys, .confidential = &sight_.read_secrets});
    pass.read_files = pass.read_files || sight_.read_files;
    absent.insert(sight_.absent.begin(), sight_.absent.end());
    // A failure may come from what is missing.
    if (!sight_.complete() && !mutation::On(Mutation::kTemplateBeforeAnswers)) {
      pass.complete = false;
      continue;
    }
    if (content.ok() && target.printed && target.printed != *content) pass.changed = true;
    const absl::StatusOr<bool> changed =
        content.ok() ? Prepare(target, *content) : absl::StatusOr<bool>(content.status());
    if (!changed.ok()) {
      Fail(pass, target, changed.status());
    } else if (*changed) {
      const auto same = std::find_if(groups.begin(), groups.end(), [&](const auto& group) {
        return group[0]->spec->command == target.spec->command &&
               group[0]->spec->exec.custom == target.spec->exec.custom;
      });
      if (same == groups.end()) {
        groups.push_back({&target});
      } else {
        same->push_back(&target);
      }
    }
  }
  answers_.ForgetUnused(!pass.complete || !pass.failed.ok());
  TellAbsent(absent);
  WarnIfIncomplete(api_, host_);
  for (const std::vector<Target*>& group : groups) {
    std::vector<Target*> published;
    for (Target* target : group) {
      const absl::Status status = Publish(*target);
      if (status.ok()) published.push_back(target);
      if (!status.ok()) Fail(pass, *target, status);
    }
    if (published.empty()) continue;
    const absl::Status status =
        group[0]->spec->command.empty() ? absl::OkStatus() : RunCommand(published);
    pass.changed = pass.changed || status.ok();
    if (!status.ok()) Fail(pass, *group[0], status);
  }
  if (pass.failed.ok()) failure_.clear();
  return pass;
}

void TemplateRun::Fail(Pass& pass, const Target& target, const absl::Status& status) {
  if (absl::IsCancelled(status)) return;
  const absl::Status failed =
      absl::UnknownError(absl::StrCat("Error! ", target.spec->name, ": ", status.message()));
  if (pass.failed.ok()) pass.failed = failed;
  // What ends the program is told at its end.
  if (settings_.once || failure_ == failed.message()) return;
  failure_ = std::string(failed.message());
  host_.PrintError(failure_);
}

absl::StatusOr<bool> TemplateRun::Prepare(Target& target, const std::string& content) {
  if (settings_.dry || target.file == nullptr) {
    Print(target, content);
    return false;
  }
  ReplacedFile& file = *target.file;
  KONSUL_ASSIGN_OR_RETURN(const std::optional<std::string> present, file.Read());
  if (present == content) return target.owes_command || file.IsUndecided();
  std::error_code error;
  const auto directory = std::filesystem::absolute(file.path(), error).parent_path();
  if (!target.spec->create_dest_dirs && !std::filesystem::exists(directory, error)) {
    return absl::NotFoundError(directory.string() + " is missing, and create_dest_dirs is false");
  }
  if (target.spec->backup && present &&
      !std::filesystem::copy_file(file.path(), file.path() + ".bak",
                                  std::filesystem::copy_options::overwrite_existing, error)) {
    return absl::UnavailableError(
        absl::StrCat("cannot write ", file.path(), ".bak: ", error.message()));
  }
  KONSUL_RETURN_IF_ERROR(file.Prepare(content));
  if (target.spec->check.empty()) return true;
  const absl::Status good = RunProgram(*target.spec, target.spec->check, file);
  if (good.ok()) return true;
  file.Discard();
  return Annotate(good,
                  absl::StrCat("the check refuses what is new, ", file.path(), " stays as it is"));
}

void TemplateRun::Print(Target& target, const std::string& content) {
  if (target.printed == content) return;
  target.printed = content;
  const std::string& path = target.spec->destination;
  host_.Print(path.empty() ? content : absl::StrCat("> ", path, "\n", content));
}

absl::Status TemplateRun::Publish(Target& target) {
  const bool has_command = !target.spec->command.empty();
  KONSUL_RETURN_IF_ERROR(target.file->Publish(has_command));
  return has_command ? absl::OkStatus() : target.file->Keep();
}

absl::Status TemplateRun::RunCommand(const std::vector<Target*>& targets) {
  const TemplateSpec& spec = *targets[0]->spec;
  const absl::Status done = RunProgram(spec, spec.command, *targets[0]->file);
  // Who ended this did not say that the files are bad: the command is run at the next start.
  if (absl::IsCancelled(done)) return done;
  for (Target* target : targets) {
    target->owes_command = !done.ok();
    KONSUL_RETURN_IF_ERROR(done.ok() ? target->file->Keep() : target->file->Restore());
  }
  return done.ok() ? done : Annotate(done, "the command failed, what was there before is back");
}

absl::Status TemplateRun::RunProgram(const TemplateSpec& spec,
                                     const std::vector<std::string>& words,
                                     const ReplacedFile& file) {
  const client::ChildSpec program{.words = words,
                                  .environment = {{"KONSUL_TEMPLATE_FILE", file.path()},
                                                  {"KONSUL_TEMPLATE_NEXT", file.next_path()}}};
  KONSUL_ASSIGN_OR_RETURN(child_,
                          host_.Start(WithEnvironment(program, spec.exec, settings_.vault)));
  child_options_ = &spec.exec;
  const absl::StatusOr<int> code = child_->Wait(
      spec.command_timeout > 0s ? api_.env().After(spec.command_timeout) : Instant::Never());
  if (absl::IsCancelled(code.status())) return code.status();
  if (absl::IsDeadlineExceeded(code.status())) {
    StopCommand();
    return absl::DeadlineExceededError(absl::StrCat("`", absl::StrJoin(words, " "),
                                                    "` took longer than ",
                                                    ToSeconds(spec.command_timeout), " s"));
  }
  child_.reset();
  KONSUL_RETURN_IF_ERROR(code.status());
  if (*code == 0) return absl::OkStatus();
  return absl::UnknownError(
      absl::StrCat("`", absl::StrJoin(words, " "), "` ended with exit code ", *code));
}

void TemplateRun::StopCommand() {
  if (child_ == nullptr) return;
  StopChild(api_.env(), *child_, child_options_->kill_signal.value_or(SIGKILL),
            child_options_->kill_timeout)
      .IgnoreError();
  child_.reset();
}

void TemplateRun::TellAbsent(const std::set<std::string>& absent) {
  if (absent != absent_ && !absent.empty()) {
    host_.PrintError(absl::StrCat("Waiting for what is not there: ",
                                  answers_.WithoutSecrets(absl::StrJoin(absent, ", "))));
  }
  absent_ = absent;
}

}  // namespace konsul::ctl
