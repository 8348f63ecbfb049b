#include "cmd/konsulctl/replaced_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <system_error>
#include <utility>

#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/output_file.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

constexpr mode_t kNewMode = 0644;

absl::Status Failed(absl::string_view what, const std::string& path) {
  return absl::ErrnoToStatus(errno, absl::StrCat("cannot ", what, " ", path));
}

bool Exists(const std::string& path) { return access(path.c_str(), F_OK) == 0; }

absl::Status WriteAll(int fd, absl::string_view bytes, const std::string& path) {
  while (!bytes.empty()) {
    const ssize_t written = write(fd, bytes.data(), bytes.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return Failed("write", path);
    bytes.remove_prefix(static_cast<size_t>(written));
  }
  return fsync(fd) == 0 ? absl::OkStatus() : Failed("sync", path);
}

}  // namespace

ReplacedFile::ReplacedFile(const std::string& path, std::optional<mode_t> mode) : mode_(mode) {
  std::error_code error;
  path_ = std::filesystem::weakly_canonical(path, error).string();
  if (error) path_ = path;
  const std::filesystem::path whole(path_);
  const std::string name = whole.filename().string();
  next_ = (whole.parent_path() / absl::StrCat(".", name, ".next")).string();
  old_ = (whole.parent_path() / absl::StrCat(".", name, ".old")).string();
}

void ReplacedFile::Discard() {
  if (std::exchange(prepared_, false)) unlink(next_.c_str());
}

absl::StatusOr<std::optional<std::string>> ReplacedFile::Read() const {
  if (!Exists(path_)) return std::nullopt;
  if (IsStream(path_)) {
    return absl::InvalidArgumentError(absl::StrCat("Error! ", path_, " is no regular file"));
  }
  KONSUL_ASSIGN_OR_RETURN(std::string content, ReadBytes(path_));
  return std::optional<std::string>(std::move(content));
}

bool ReplacedFile::IsUndecided() const { return Exists(old_); }

absl::Status ReplacedFile::Write(const std::string& path, absl::string_view content) const {
  // Whoever may not read the file must not read its next version either.
  unlink(path.c_str());
  const int fd = open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0600);
  if (fd < 0) return Failed("write", path);
  struct stat present;
  const bool replaces = stat(path_.c_str(), &present) == 0;
  const mode_t mode = mode_.value_or(replaces ? present.st_mode & 07777 : kNewMode);
  absl::Status status = WriteAll(fd, content, path);
  const bool same_owner = !replaces ||
                          (present.st_uid == geteuid() && present.st_gid == getegid()) ||
                          fchown(fd, present.st_uid, present.st_gid) == 0;
  if (status.ok() && !same_owner) status = Failed("give its owner and group to", path);
  if (status.ok() && fchmod(fd, mode) != 0) status = Failed("set the mode of", path);
  close(fd);
  if (!status.ok()) unlink(path.c_str());
  return status;
}

absl::Status ReplacedFile::Prepare(absl::string_view content) {
  const std::filesystem::path directory = std::filesystem::path(path_).parent_path();
  std::error_code error;
  if (!directory.empty()) std::filesystem::create_directories(directory, error);
  if (error)
    return absl::UnknownError(
        absl::StrCat("cannot make ", directory.string(), ": ", error.message()));
  KONSUL_RETURN_IF_ERROR(Write(next_, content));
  prepared_ = true;
  return absl::OkStatus();
}

absl::Status ReplacedFile::Publish(bool restorable) {
  if (!prepared_) return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(const std::optional<std::string> present, Read());
  // An old version that is still there is the last one that was good.
  if (restorable && present && !IsUndecided()) KONSUL_RETURN_IF_ERROR(Write(old_, *present));
  if (std::rename(next_.c_str(), path_.c_str()) != 0) {
    const bool mounted = errno == EBUSY;
    const absl::Status status = Failed("replace", path_);
    return mounted ? Annotate(status, "a file that is mounted alone (mount its directory instead)")
                   : status;
  }
  prepared_ = false;
  return SyncDirectoryOf(path_);
}

absl::Status ReplacedFile::Keep() {
  if (unlink(old_.c_str()) != 0 && errno != ENOENT) return Failed("remove", old_);
  return absl::OkStatus();
}

absl::Status ReplacedFile::Restore() {
  if (!IsUndecided()) return absl::OkStatus();
  if (std::rename(old_.c_str(), path_.c_str()) != 0) return Failed("restore", path_);
  return SyncDirectoryOf(path_);
}

}  // namespace konsul::ctl
