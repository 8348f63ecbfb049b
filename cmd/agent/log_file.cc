#include "cmd/agent/log_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <system_error>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"

namespace konsul::agent {
namespace {

namespace fs = std::filesystem;

// "agent-" and ".log" of "agent.log": older ones have a time in between.
std::pair<std::string, std::string> AroundTime(const fs::path& path) {
  const std::string suffix = path.extension();
  return {absl::StrCat(path.stem().string(), "-"), suffix.empty() ? ".log" : suffix};
}

// When a file was made, or nothing where the file system does not know.
WallTime MadeAt(int fd, WallTime otherwise) {
  struct statx info;
  const int got = statx(fd, "", AT_EMPTY_PATH, STATX_BTIME, &info);
  if (got != 0 || (info.stx_mask & STATX_BTIME) == 0) return otherwise;
  return {info.stx_btime.tv_sec * 1'000'000'000 + info.stx_btime.tv_nsec};
}

}  // namespace

absl::StatusOr<std::unique_ptr<LogFile>> LogFile::Open(const env::Clock& clock,
                                                       LogFileOptions options) {
  std::error_code ignored;
  if (options.path.ends_with('/') || fs::is_directory(options.path, ignored)) {
    options.path = fs::path(options.path) / "consul.log";
  }
  std::unique_ptr<LogFile> file(new LogFile(clock, std::move(options)));
  KONSUL_RETURN_IF_ERROR(file->Begin(clock.WallNow()));
  file->writer_ = std::thread([&log = *file] { log.Run(); });
  return file;
}

LogFile::~LogFile() {
  {
    const std::lock_guard lock(mutex_);
    ends_ = true;
  }
  changed_.notify_one();
  if (writer_.joinable()) writer_.join();
  if (fd_ >= 0) close(fd_);
}

bool LogFile::Write(absl::string_view line) {
  {
    const std::lock_guard lock(mutex_);
    if (waiting_bytes_ + line.size() > options_.waiting_max) return false;
    waiting_bytes_ += line.size();
    waiting_.push_back({clock_.WallNow(), std::string(line)});
  }
  changed_.notify_one();
  return true;
}

void LogFile::Run() {
  std::vector<Line> lines;
  while (true) {
    {
      std::unique_lock lock(mutex_);
      changed_.wait(lock, [this] { return ends_ || !waiting_.empty(); });
      if (waiting_.empty()) return;
      lines.swap(waiting_);
      waiting_bytes_ = 0;
    }
    for (const Line& line : lines) failed_ += !WriteNow(line);
    lines.clear();
  }
}

absl::Status LogFile::Begin(WallTime now) {
  fd_ = open(options_.path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, options_.mode);
  struct stat info;
  if (fd_ < 0 || fstat(fd_, &info) != 0) {
    return absl::ErrnoToStatus(errno, absl::StrCat("the log file ", options_.path,
                                                   " cannot be written (", options_.setting, ")"));
  }
  bytes_ = static_cast<uint64_t>(info.st_size);
  begun_ = bytes_ == 0 ? now : MadeAt(fd_, now);
  return absl::OkStatus();
}

bool LogFile::WriteNow(const Line& line) {
  const bool is_large = options_.rotate_bytes > 0 && bytes_ >= options_.rotate_bytes;
  const bool is_old = line.time.ns - begun_.ns >= options_.rotate_after.count();
  if (fd_ >= 0 && bytes_ > 0 && (is_large || is_old)) Rotate(line.time);
  if (fd_ < 0 && !Begin(line.time).ok()) return false;
  absl::string_view text = line.text;
  while (!text.empty()) {
    const ssize_t put = write(fd_, text.data(), text.size());
    if (put < 0 && errno == EINTR) continue;
    if (put <= 0) return false;
    bytes_ += static_cast<uint64_t>(put);
    text.remove_prefix(static_cast<size_t>(put));
  }
  return true;
}

void LogFile::Rotate(WallTime now) {
  close(fd_);
  fd_ = -1;
  const fs::path path(options_.path);
  const auto [before, after] = AroundTime(path);
  const fs::path directory = path.has_parent_path() ? path.parent_path() : ".";
  std::error_code error;
  fs::rename(path, directory / absl::StrCat(before, now.ns, after), error);
  if (error || options_.files_max == 0) return;
  std::vector<std::string> old;
  for (fs::directory_iterator it(directory, error), end; !error && it != end; it.increment(error)) {
    const std::string name = it->path().filename();
    absl::string_view time = name;
    if (absl::ConsumePrefix(&time, before) && absl::ConsumeSuffix(&time, after) && !time.empty() &&
        std::all_of(time.begin(), time.end(), absl::ascii_isdigit)) {
      old.push_back(name);
    }
  }
  std::sort(old.begin(), old.end());
  const auto keep = static_cast<size_t>(std::max(options_.files_max, 0));
  for (size_t i = 0; i + keep < old.size(); ++i) fs::remove(directory / old[i], error);
}

}  // namespace konsul::agent
