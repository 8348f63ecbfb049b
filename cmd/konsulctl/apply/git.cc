#include "cmd/konsulctl/apply/git.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "cmd/flags/read_file.h"
#include "core/base/status.h"
#include "core/record/text.h"
#include "re2/re2.h"

namespace konsul::ctl::apply {
namespace {

namespace fs = std::filesystem;

// A child inherits standard error, which would show what git says about the URL unredacted.
// Start does not suspend, so nothing else is printed meanwhile.
absl::StatusOr<std::unique_ptr<client::Child>> StartLogged(client::Host& host,
                                                           const client::ChildSpec& spec,
                                                           const std::string& log) {
  const int file = open(log.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
  if (file < 0) return absl::ErrnoToStatus(errno, log);
  const int saved = fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 3);
  dup2(file, STDERR_FILENO);
  close(file);
  auto child = host.Start(spec);
  dup2(saved, STDERR_FILENO);
  close(saved);
  return child;
}

}  // namespace

std::string Checkout::Redacted(const std::string& text) const {
  std::string out = text, user, query;
  if (RE2::PartialMatch(url_, "^[^/]*://(.+)@", &user)) {
    absl::StrReplaceAll({{user + "@", ""}}, &out);
    const std::pair<std::string, std::string> parts = absl::StrSplit(user, absl::MaxSplits(':', 1));
    if (!parts.second.empty()) absl::StrReplaceAll({{parts.second, "hidden"}}, &out);
  }
  if (RE2::PartialMatch(url_, "://[^?]*(\\?.+)", &query)) absl::StrReplaceAll({{query, ""}}, &out);
  // Git also prints the user name alone, or decoded, and that may be a token.
  RE2::GlobalReplace(&out, "://[^\\s']*@", "://");
  return out;
}

void Checkout::Remove() {
  std::error_code ignored;
  if (!directory_.empty()) fs::remove_all(std::exchange(directory_, ""), ignored);
}

absl::Status Checkout::Git(const std::vector<std::string>& arguments, Instant deadline) {
  client::ChildSpec spec = {
      .words = {"git", "-c", "core.hooksPath=/dev/null", "-c", "core.autocrlf=false", "-c",
                "gc.autoDetach=false", "-c", "protocol.ext.allow=never"},
      // Also overrides the variables with which a Git hook runs konsulctl.
      .environment = {{"GIT_DIR", directory_ + "/git"},
                      {"GIT_WORK_TREE", tree()},
                      {"GIT_INDEX_FILE", directory_ + "/git/index"},
                      {"GIT_OBJECT_DIRECTORY", directory_ + "/git/objects"},
                      {"GIT_DEFAULT_REF_FORMAT", "files"},  // Fetch reads HEAD
                      {"GIT_TERMINAL_PROMPT", "0"}}};
  spec.words.insert(spec.words.end(), arguments.begin(), arguments.end());
  const std::string log = directory_ + "/log";
  KONSUL_ASSIGN_OR_RETURN(const auto child, StartLogged(host_, spec, log));
  const absl::StatusOr<int> code = child->Wait(deadline);
  if (absl::IsDeadlineExceeded(code.status())) {
    return absl::UnavailableError(
        absl::StrCat("git ", arguments[0], " timed out after ", record::FormatDuration(timeout_)));
  }
  if (!code.ok() || *code == 0) return code.status();
  const std::string said = Redacted(flags::ReadFile(log, 64 << 10).value_or(""));
  return absl::UnavailableError(
      absl::StrCat("git ", arguments[0], " failed: ", absl::StripAsciiWhitespace(said)));
}

absl::StatusOr<std::string> Checkout::Fetch() {
  const Instant deadline = env_.After(timeout_);
  if (directory_.empty()) {
    std::error_code error;
    const fs::path temporary = fs::temp_directory_path(error);
    std::string path = (error ? temporary : fs::canonical(temporary, error)) / "konsulctl-XXXXXX";
    if (error || mkdtemp(path.data()) == nullptr) {
      return absl::ErrnoToStatus(error ? error.value() : errno,
                                 "cannot create a directory in TMPDIR");
    }
    directory_ = path;
    fs::create_directory(tree(), error);
    KONSUL_RETURN_IF_ERROR(Git({"init", "--quiet"}, deadline));
  }
  KONSUL_RETURN_IF_ERROR(
      Git({"fetch", "--quiet", "--depth=1", "--no-tags", "--", url_, ref_}, deadline));
  KONSUL_RETURN_IF_ERROR(
      Git({"checkout", "--quiet", "--force", "--detach", "FETCH_HEAD"}, deadline));
  KONSUL_ASSIGN_OR_RETURN(const std::string head, flags::ReadFile(directory_ + "/git/HEAD"));
  return std::string(absl::StripAsciiWhitespace(head));
}

absl::StatusOr<std::string> Checkout::Update() {
  absl::StatusOr<std::string> commit = Fetch();
  // A git that was killed leaves lock files.
  if (!commit.ok()) Remove();
  return commit;
}

}  // namespace konsul::ctl::apply
