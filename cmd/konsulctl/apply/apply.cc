#include "cmd/konsulctl/apply/apply.h"

#include <filesystem>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/apply/git.h"
#include "cmd/konsulctl/apply/plan.h"
#include "cmd/konsulctl/apply/source.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/kv_secret.h"
#include "cmd/konsulctl/pretty_json.h"
#include "cmd/konsulctl/until_signal.h"
#include "core/base/escape.h"
#include "core/base/status.h"
#include "core/base/utf8.h"
#include "core/portal/model/profile.h"
#include "core/record/text.h"

namespace konsul::ctl {
namespace apply {
namespace {

namespace fs = std::filesystem;
using flags::Kind;

constexpr int kExitChanges = 3;
constexpr size_t kOwnerBytesMax = 128;
constexpr size_t kDriftListedMax = 100, kErrorBytesMax = 8192;  // in the status

absl::StatusOr<Duration> DurationOf(const flags::Parsed& parsed, const std::string& flag,
                                    const char* fallback) {
  const std::optional<Duration> time = flags::ParseDuration(parsed.Get(flag, fallback));
  if (time && *time > Duration() && *time <= 24h) return *time;
  return absl::InvalidArgumentError("-" + flag + " must be a duration of at most 24h, such as 30s");
}

// The last component of a path or URL, in the characters of an owner's name.
std::string BaseName(std::string path) {
  while (path.ends_with('/') || path.ends_with("/.")) path.pop_back();
  std::string name(absl::StripSuffix(path.substr(path.find_last_of("/:") + 1), ".git"));
  for (char& c : name) {
    if (!absl::ascii_isalnum(c) && c != '.' && c != '_') c = '-';
  }
  return name.substr(0, kOwnerBytesMax);
}

// An error for the stored status. It must be UTF-8, or the next process cannot parse the status.
std::string StatusText(const absl::Status& status) {
  const absl::string_view all = absl::StripPrefix(status.message(), "Error! ");
  const std::string text = IsUtf8(all) ? std::string(all) : absl::CHexEscape(all);
  absl::string_view head = absl::string_view(text).substr(0, kErrorBytesMax);
  while (!IsUtf8(head)) head.remove_suffix(1);
  return std::string(head);
}

// One invocation of apply or diff.
class Session {
 public:
  Session(Api& api, client::Host& host, const flags::Parsed& parsed)
      : api_(api), host_(host), parsed_(parsed) {}

  absl::Status ReadFlags() {
    const auto misuse = [](const std::string& text) { return absl::InvalidArgumentError(text); };
    for (const std::string flag : {"f", "env", "git", "ref", "owner"}) {
      if (parsed_.Has(flag) && parsed_.Get(flag).empty()) return misuse("-" + flag + " is empty");
    }
    for (const std::string flag : {"ref", "git-timeout", "follow"}) {
      if (parsed_.Has(flag) && !parsed_.Has("git")) return misuse("-" + flag + " needs -git");
    }
    for (const std::string flag : {"interval", "drift"}) {
      if (parsed_.Has(flag) && !parsed_.GetBool("follow")) {
        return misuse("-" + flag + " needs -follow");
      }
    }
    if (!parsed_.Has("f") && !parsed_.Has("git")) return misuse("-f or -git is required");
    if (ValuesOf(parsed_, "f").size() > 1) return misuse("-f can be given only once");
    if (api_.options().name_space == "*") return misuse("-namespace must name one namespace");
    const std::string drift = parsed_.Get("drift", "correct"), ref = parsed_.Get("ref", "HEAD");
    if (drift != "correct" && drift != "report") return misuse("-drift is correct or report");
    if (ref.find_first_of(":*") != ref.npos) return misuse("-ref must be a branch or a tag");
    source_ = {parsed_.Get("f", "."), parsed_.Get("env"), "", parsed_.GetBool("mirror-namespaces")};
    owner_ = {.named = parsed_.Has("owner"), .adopts = parsed_.GetBool("adopt")};
    if (parsed_.Has("git")) {
      KONSUL_ASSIGN_OR_RETURN(const Duration timeout, DurationOf(parsed_, "git-timeout", "60s"));
      checkout_.emplace(api_.env(), host_, parsed_.Get("git"), ref, timeout);
      owner_.source = checkout_->Redacted(parsed_.Get("git"));
      const std::string inside = (fs::path(source_.path) / "").lexically_normal().parent_path();
      if (!inside.empty() && inside != ".") absl::StrAppend(&owner_.source, "//", inside);
    } else {
      std::error_code ignored;  // reported when the files are read
      owner_.source = (fs::absolute(source_.path, ignored) / "").lexically_normal().parent_path();
    }
    owner_.name = parsed_.Get("owner", BaseName(owner_.source));
    if (owner_.name.empty() || owner_.name != BaseName(owner_.name) || owner_.name[0] == '.') {
      return misuse("-owner needs a name of up to 128 letters, digits, dots, - and _");
    }
    if (parsed_.Has("ref")) absl::StrAppend(&owner_.source, " at ", ref);
    if (parsed_.Has("env")) absl::StrAppend(&owner_.source, " for ", source_.environment);
    return absl::OkStatus();
  }

  absl::StatusOr<Outcome> Once(bool applies) {
    owner_.previews = !applies;
    const absl::Status status = Interruptibly([&] {
      KONSUL_RETURN_IF_ERROR(Fetch());
      return Prepare();
    });
    for (const std::string& line : skipped_.notes) Log(line);
    return status.ok() ? Conclude([&] { return applies; }) : Failure(status);
  }

  absl::StatusOr<Outcome> Generated(const std::string& owner, Desired desired,
                                    absl::FunctionRef<bool()> approve) {
    owner_ = {.name = owner, .named = true, .source = owner, .adopts = parsed_.GetBool("adopt")};
    desired_ = std::move(desired);
    KONSUL_ASSIGN_OR_RETURN(cluster_, Cluster::OpenOwn(api_));
    KONSUL_ASSIGN_OR_RETURN(plan_, MakePlan(*cluster_, owner_, desired_));
    return Conclude([&] { return !plan_.changes.empty() && approve(); });
  }

  absl::StatusOr<Outcome> Conclude(absl::FunctionRef<bool()> applies) {
    for (const std::string& line : plan_.warnings)
      Log("Warning: apply would refuse this plan: " + line);
    const bool none = plan_.changes.empty();
    KONSUL_ASSIGN_OR_RETURN(const std::vector<Change> shown, WithoutSecrets());
    if (WantsJson(parsed_)) {
      json::object out = {{"Owner", owner_.name}, {"Changes", PlanJson(shown)}};
      if (checkout_) out["Commit"] = commit_;
      host_.Print(EscapeControls(PrettyJson(out), "\n"));
    } else {
      host_.Print(none ? "No changes.\n"
                       : absl::StrCat(EscapeControls(PlanText(shown, true), "\n"),
                                      "\nPlan for owner ", owner_.name, ": ",
                                      Summary(plan_.changes), ".\n"));
    }
    if (!applies()) return Outcome{.code = none ? kExitOk : kExitChanges};
    bool rolled_back = false;
    const absl::Status applied = Write(true, rolled_back);
    if (!applied.ok()) return Failure(applied);
    return Outcome::Ok(none || WantsJson(parsed_) ? "" : "Applied.\n");
  }

  absl::StatusOr<Outcome> Follow() {
    KONSUL_ASSIGN_OR_RETURN(const Duration interval, DurationOf(parsed_, "interval", "30s"));
    do {
      const absl::Status synced = Sync();
      if (!synced.ok()) {
        const bool held = !commit_.empty() && commit_ == Text(status_, "RolledBackCommit");
        status_["State"] = held ? "rolled-back" : "error";
        status_["Error"] = StatusText(synced);
      }
      if (absl::IsCancelled(synced)) {
        Log(std::string(synced.message()));
        break;
      }
      Publish();
    } while (Pause(api_.env(), host_, interval).ok());
    return Outcome();
  }

 private:
  static Outcome Failure(const absl::Status& status) {
    return Outcome::Failed(absl::StrCat("Error! ", absl::StripPrefix(status.message(), "Error! ")));
  }

  static void Conceal(Change& change, const char* member) {
    Value &before = change.live.value, &after = change.value;
    const bool differs = before && after && At(*before, member) != At(*after, member);
    if (before) (*before)[member] = "(secret)";
    if (after) (*after)[member] = differs ? "(another secret)" : "(secret)";
  }

  // The plan's changes, with placeholders for private keys and the values below secret prefixes.
  absl::StatusOr<std::vector<Change>> WithoutSecrets() {
    std::vector<Change> changes = plan_.changes;
    std::map<Scope, kv::SecretPrefixes> secrets;
    std::vector<Id> planned;  // marks that this plan changes
    for (const Change& change : changes) {
      if (change.id.type == Type::kKey && change.id.name.starts_with(kv::kSecretMarks))
        planned.push_back(change.id);
    }
    for (Change& change : changes) {
      if (change.id.type == Type::kConfig && change.id.name.starts_with("inline-certificate/")) {
        Conceal(change, "PrivateKey");
      }
      if (change.id.type != Type::kKey || parsed_.GetBool("reveal")) continue;
      const auto [marks, is_new] = secrets.try_emplace(change.id.scope);
      if (is_new) {
        KONSUL_ASSIGN_OR_RETURN(
            marks->second,
            SecretsIn(cluster_->Send(change.id.scope, {.path = kv::kSecretPrefixesPath})));
      }
      const auto covers = [&, name = kv::kSecretMarks + change.id.name](const Id& mark) {
        return mark.scope == change.id.scope && name.starts_with(mark.name);
      };
      if (!marks->second.Hides(change.id.name) && std::ranges::none_of(planned, covers)) continue;
      Conceal(change, "Value");
    }
    return changes;
  }

  void Log(const std::string& text) { host_.PrintError(EscapeControls(text, "\n")); }

  // For work that only reads. Writes are not cancelled in flight, so that a rollback sees them.
  absl::Status Interruptibly(absl::FunctionRef<absl::Status()> work) {
    int signal = 0;
    const absl::Status status = RunUntilSignal(api_.env(), host_, work, &signal);
    return signal != 0 ? absl::CancelledError("interrupted by a signal") : status;
  }

  absl::Status Fetch() {
    if (!checkout_) return absl::OkStatus();
    KONSUL_ASSIGN_OR_RETURN(commit_, checkout_->Update());
    source_.checkout = checkout_->tree();
    return absl::OkStatus();
  }

  absl::Status Connect() {
    if (cluster_) return absl::OkStatus();
    KONSUL_ASSIGN_OR_RETURN(cluster_, Cluster::Open(api_));
    return absl::OkStatus();
  }

  // Files that are tried in a preview must not change the namespace that it copies.
  absl::StatusOr<bool> InPreview() {
    if (!cluster_ || cluster_->home().name_space == kDefault) return false;
    const Scope& home = cluster_->home();
    KONSUL_ASSIGN_OR_RETURN(const json::value space,
                            cluster_->Call(home, {.path = "/v1/namespace/" + home.name_space}));
    return !record::JsonView(space)["Meta"][portal::kPreviewMeta].IsEmpty();
  }

  absl::Status Prepare() {
    Lines problems;
    skipped_ = {};
    std::vector<Document> documents = LoadDocuments(source_, problems, skipped_);
    // Mistakes in the files are reported even if no agent responds.
    const absl::Status connected = Connect();
    const std::string& name_space = api_.options().name_space;
    const Scope offline = {"", name_space.empty() ? kDefault : name_space};
    KONSUL_ASSIGN_OR_RETURN(const bool in_preview, InPreview());
    if (in_preview) PlaceInNamespace(documents, cluster_->home().name_space);
    desired_ = ObjectsOf(documents, cluster_ ? cluster_->home() : offline, problems);
    for (const auto& [id, wanted] : desired_.objects) {
      if (in_preview && id.scope.name_space != cluster_->home().name_space)
        problems.push_back(
            absl::StrCat(wanted.where, ": ", Describe(id), " is outside the preview namespace"));
    }
    KONSUL_RETURN_IF_ERROR(Refusal(problems));
    KONSUL_RETURN_IF_ERROR(connected);
    KONSUL_ASSIGN_OR_RETURN(plan_, MakePlan(*cluster_, owner_, desired_));
    const auto prunes = [](const Change& change) { return change.record.empty(); };
    return absl::c_any_of(plan_.changes, prunes) ? Refusal(skipped_.suspect) : absl::OkStatus();
  }

  absl::Status Write(bool staged, bool& rolled_back) {
    staged = staged && desired_.rollout && !parsed_.GetBool("skip-rollout");
    const absl::Status status =
        Apply(*cluster_, host_, owner_, plan_, staged ? &*desired_.rollout : nullptr, rolled_back);
    for (const std::string& each : std::exchange(api_.options().observed->warnings, {}))
      Log("Warning: " + each);
    if (status.ok() || staged) return status;
    return {
        status.code(),
        absl::StrCat(status.message(), "\nThe plan may be partly applied; apply again to finish.")};
  }

  std::string StatusKey() const { return absl::StrCat(kOwners, "status/", owner_.name); }

  // Continues from the status of an earlier process.
  absl::Status LoadStatus() {
    if (stored_) return absl::OkStatus();
    KONSUL_ASSIGN_OR_RETURN(const Live key, cluster_->ReadKey(cluster_->home(), StatusKey()));
    stored_ = ParseObject(key.value ? Text(*key.value, "Value") : "").value_or(json::object());
    stored_->stable_erase("Time");
    if (Text(*stored_, "Source") == owner_.source) status_ = *stored_;
    return absl::OkStatus();
  }

  // One round of following. Updates `status_`, except for the error.
  absl::Status Sync() {
    cluster_.reset();
    commit_.clear();
    const absl::Status prepared = Interruptibly([&] {
      KONSUL_RETURN_IF_ERROR(Connect());
      KONSUL_RETURN_IF_ERROR(LoadStatus());
      KONSUL_RETURN_IF_ERROR(Fetch());
      if (commit_ != Text(status_, "RolledBackCommit")) return Prepare();
      return absl::FailedPreconditionError(Text(status_, "RollbackReason"));
    });
    const bool is_new = !commit_.empty() && commit_ != Text(status_, "Commit");
    if (is_new) status_["Commit"] = commit_;
    status_["Drift"] = json::array();
    for (const std::string& line : is_new ? skipped_.notes : Lines()) Log(line);
    KONSUL_RETURN_IF_ERROR(prepared);
    const std::vector<Change>& changes = plan_.changes;
    const bool drifted = commit_ == Text(status_, "AppliedCommit") && !changes.empty();
    for (size_t i = 0; drifted && i < std::min(changes.size(), kDriftListedMax); ++i) {
      status_["Drift"].get_array().emplace_back(Describe(changes[i]));
    }
    status_["Error"] = "";
    if (drifted && parsed_.Get("drift") == "report") {
      status_["State"] = "drifted";
      return absl::OkStatus();
    }
    if (!changes.empty()) {
      // Values may be secret, so a log gets only the names.
      Log(absl::StrCat(drifted ? "Correcting drift from" : "Applying", " commit ", commit_, ":\n",
                       PlanText(changes, false), Summary(changes)));
    }
    bool rolled_back = false;
    // A correction is not staged: the drift may be why a service is unhealthy.
    const absl::Status written = Write(commit_ != Text(status_, "AppliedCommit"), rolled_back);
    if (rolled_back) {
      status_["RolledBackCommit"] = commit_;
      status_["RollbackReason"] = StatusText(written);
    }
    KONSUL_RETURN_IF_ERROR(written);
    status_["State"] = drifted ? "corrected" : "synced";
    status_["AppliedCommit"] = commit_;
    status_.stable_erase("RolledBackCommit");
    status_.stable_erase("RollbackReason");
    return absl::OkStatus();
  }

  // Prints and stores the status when it has changed.
  void Publish() {
    status_["Source"] = owner_.source;
    json::object timed = status_;
    timed["Time"] = record::FormatRfc3339(api_.env().clock.WallNow());
    if (status_ != printed_) {
      printed_ = status_;
      std::string line = absl::StrCat(Text(timed, "Time"), " ", Text(timed, "State"), " ",
                                      Text(timed, "Commit"), " ", Text(timed, "Error"));
      absl::StripTrailingAsciiWhitespace(&line);
      for (const json::value& each : ArrayAt(timed, "Drift")) line += "\n  " + TextOf(each);
      host_.Print(EscapeControls(WantsJson(parsed_) ? json::serialize(timed) : line, "\n") + "\n");
    }
    if (!cluster_ || !stored_ || *stored_ == status_) return;
    const absl::Status saved = cluster_->Commit(
        cluster_->home(), KeyOperation("set", StatusKey(), 0, PrettyJson(timed, 2)));
    if (saved.ok()) stored_ = status_;
    if (!saved.ok()) Log(absl::StrCat("Cannot store the status: ", saved.message()));
  }

  Api& api_;
  client::Host& host_;
  const flags::Parsed& parsed_;
  Source source_;
  Owner owner_;
  std::optional<Checkout> checkout_;
  // Of the current round.
  std::string commit_;
  std::optional<Cluster> cluster_;
  Skipped skipped_;
  Desired desired_;
  Plan plan_;
  // Without the time: as it is, as last printed, and as the cluster has it.
  json::object status_, printed_;
  std::optional<json::object> stored_;
};

absl::StatusOr<Outcome> RunApply(Api& api, client::Host& host, const flags::Parsed& parsed) {
  Session session(api, host, parsed);
  KONSUL_RETURN_IF_ERROR(session.ReadFlags());
  if (!parsed.GetBool("dry-run"))
    return parsed.GetBool("follow") ? session.Follow() : session.Once(true);
  if (parsed.GetBool("follow")) return absl::InvalidArgumentError("use either -dry-run or -follow");
  KONSUL_ASSIGN_OR_RETURN(Outcome outcome, session.Once(false));
  if (outcome.code == kExitChanges) outcome = {.error = "Nothing was changed.", .code = kExitOk};
  return outcome;
}

absl::StatusOr<Outcome> RunDiff(Api& api, client::Host& host, const flags::Parsed& parsed) {
  Session session(api, host, parsed);
  KONSUL_RETURN_IF_ERROR(session.ReadFlags());
  return session.Once(false);
}

std::vector<flags::Flag> WithSourceFlags(const std::vector<flags::Flag>& own) {
  std::vector<flags::Flag> all = {
      {"f", Kind::kList, "PATH", "YAML file or directory. With -git, a path in the repository."},
      {"env", Kind::kString, "NAME", "Merge the overlay in PATH/overlays/NAME."},
      {"owner", Kind::kString, "NAME",
       "Name under which objects are owned. Default: the last part of the path or URL."},
      {"mirror-namespaces", Kind::kBool, "",
       "Put consul-k8s resources in the Konsul namespace that metadata.namespace names."},
      {"adopt", Kind::kBool, "",
       "Take over existing objects that have no owner, or that `konsulctl new` created."},
      {"git", Kind::kString, "URL", "Read the files from this Git repository."},
      {"ref", Kind::kString, "NAME", "Git branch or tag. Default: the repository's HEAD."},
      {"git-timeout", Kind::kString, "DURATION", "Time limit for one fetch. Default: 60s."},
      RevealFlag()};
  all.insert(all.end(), own.begin(), own.end());
  return all;
}

}  // namespace
}  // namespace apply

absl::StatusOr<Outcome> ApplyObjects(Api& api, client::Host& host, const flags::Parsed& parsed,
                                     const std::string& owner, apply::Desired desired,
                                     absl::FunctionRef<bool()> approve) {
  return apply::Session(api, host, parsed).Generated(owner, std::move(desired), approve);
}

Command ApplyCommand() {
  using flags::Kind;
  return {"apply",
          "",
          "Make the cluster match YAML files, or follow a Git repository.\n\n"
          "Prints the plan and carries it out. Deletes the objects of the same owner that the\n"
          "files no longer have. If any file is invalid, nothing is changed.",
          apply::WithSourceFlags(
              {{"dry-run", Kind::kBool, "", "Only print the plan."},
               {"skip-rollout", Kind::kBool, "",
                "Apply all stages of a Rollout at once, without watching services."},
               {"follow", Kind::kBool, "", "Keep applying new commits until interrupted."},
               {"interval", Kind::kString, "DURATION", "Time between fetches. Default: 30s."},
               {"drift",
                Kind::kString,
                "MODE",
                "Whether to correct (default) or only report changes made outside Git.",
                {"correct", "report"}}}),
          0,
          0,
          &apply::RunApply};
}

Command DiffCommand() {
  return {"diff",
          "",
          "Show what `apply` would change.\n\n"
          "Exit codes: 0 no changes, 1 error, 2 usage error, 3 changes.",
          apply::WithSourceFlags({}),
          0,
          0,
          &apply::RunDiff};
}

}  // namespace konsul::ctl
