#include "cmd/konsul-chaos/store.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "absl/strings/str_cat.h"
#include "chaos/describe.h"
#include "chaos/results/formats.h"
#include "cmd/flags/read_file.h"
#include "cmd/konsulctl/pretty_json.h"
#include "cmd/konsulctl/replaced_file.h"
#include "core/base/status.h"

namespace konsul::chaos::cli {
namespace {

namespace fs = std::filesystem;

constexpr char kResultFile[] = "result.json";

// A claim is a shared lock, the only kind that a directory can have. Unlike flock, this kind can be
// tested without taking it.
bool ClaimedByOthers(int fd) {
  struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
  return fcntl(fd, F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
}

int OpenDirectory(const std::string& directory) {
  return open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

bool IsRegular(const fs::path& path) {
  std::error_code error;
  return fs::is_regular_file(fs::symlink_status(path, error));
}

absl::Status Write(const std::string& directory, const char* name, absl::string_view content) {
  ctl::ReplacedFile file(fs::path(directory) / name, std::nullopt);
  KONSUL_RETURN_IF_ERROR(file.Prepare(content));
  return file.Publish(/*restorable=*/false);
}

bool Wants(const Outputs& outputs, const char* name) {
  return outputs.formats.empty() || std::ranges::count(outputs.formats, name) > 0;
}

absl::Status Find(const fs::path& directory, int depth, size_t& entries,
                  std::set<std::string>& found) {
  if (IsRegular(directory / kResultFile)) {
    found.insert(directory);
    if (found.size() <= kResultsMax) return absl::OkStatus();
    return absl::ResourceExhaustedError(absl::StrCat(
        "there are more than ", kResultsMax, " results; name a subdirectory or delete some"));
  }
  // Errors are ignored: a scheduled run may delete old results meanwhile.
  std::error_code error;
  for (fs::directory_iterator it(directory, error); depth < kDepthMax && it != fs::end(it);
       it.increment(error)) {
    if (++entries > kEntriesMax) {
      return absl::ResourceExhaustedError(absl::StrCat("there are more than ", kEntriesMax,
                                                       " files to search; name a subdirectory"));
    }
    if (it->is_symlink(error) || !it->is_directory(error)) continue;
    KONSUL_RETURN_IF_ERROR(Find(it->path(), depth + 1, entries, found));
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<std::unique_ptr<Claim>> Claim::Take(const std::string& directory) {
  std::error_code error;
  fs::create_directories(directory, error);
  if (error) return absl::UnknownError("cannot create " + directory + ": " + error.message());
  const int fd = OpenDirectory(directory);
  if (fd < 0) return absl::ErrnoToStatus(errno, "cannot open " + directory);
  auto claim = std::make_unique<Claim>(fd);
  struct flock lock = {.l_type = F_RDLCK, .l_whence = SEEK_SET};
  if (fcntl(fd, F_OFD_SETLK, &lock) != 0) {
    return absl::ErrnoToStatus(errno, "cannot lock " + directory);
  }
  if (ClaimedByOthers(fd)) return absl::UnavailableError(directory + " is in use by another run");
  return claim;
}

Claim::~Claim() { close(fd_); }

std::vector<std::string> ResultFiles(const std::string& directory) {
  std::vector<std::string> names = OutputFormats();
  names.emplace_back(kShrunkFile);
  const fs::path logs = fs::path(directory) / "logs";
  std::error_code error;
  if (!fs::is_symlink(logs, error)) {
    for (fs::directory_iterator it(logs, error); it != fs::end(it); it.increment(error)) {
      if (it->path().extension() == ".log") names.push_back("logs" / it->path().filename());
    }
  }
  std::erase_if(names,
                [&](const std::string& name) { return !IsRegular(directory / fs::path(name)); });
  std::ranges::sort(names);
  return names;
}

absl::Status RemoveResultFiles(const std::string& directory) {
  if (IsRegular(fs::path(directory) / kUndoFile)) {
    return absl::FailedPreconditionError(absl::StrCat(
        "an earlier run was not cleaned up; run `konsulctl chaos recover ", directory, "` first"));
  }
  for (const std::string& name : ResultFiles(directory)) {
    const std::string path = fs::path(directory) / name;
    if (unlink(path.c_str()) != 0) return absl::ErrnoToStatus(errno, "cannot remove " + path);
  }
  rmdir((directory + "/logs").c_str());
  return absl::OkStatus();
}

absl::Status WriteDetails(const std::string& directory, const Outputs& outputs,
                          const RunResult& result) {
  if (Wants(outputs, "report.html") && !result.page.empty()) {
    KONSUL_RETURN_IF_ERROR(Write(directory, "report.html", result.page));
  }
  if (Wants(outputs, "journal.jsonl")) {
    KONSUL_RETURN_IF_ERROR(Write(directory, "journal.jsonl", JournalLines(result)));
  }
  if (!Wants(outputs, "history.jsonl")) return absl::OkStatus();
  return Write(directory, "history.jsonl", HistoryLines(result));
}

absl::Status WriteSummary(const std::string& directory, const Outputs& outputs,
                          const Summary& summary) {
  if (summary.verdict.has_value() && Wants(outputs, "junit.xml")) {
    KONSUL_RETURN_IF_ERROR(Write(directory, "junit.xml", JunitXml(summary)));
  }
  if (summary.verdict.has_value() && Wants(outputs, "metrics.prom")) {
    KONSUL_RETURN_IF_ERROR(Write(directory, "metrics.prom", PrometheusText({summary})));
  }
  return Write(directory, kResultFile, ctl::PrettyJson(chaos::ToJson(summary), 2));
}

absl::StatusOr<Summary> ReadSummary(const std::string& directory) {
  // Before reading: a runner finishes result.json before it releases its claim.
  const int fd = OpenDirectory(directory);
  const bool claimed = fd >= 0 && ClaimedByOthers(fd);
  if (fd >= 0) close(fd);
  const std::string path = fs::path(directory) / kResultFile;
  KONSUL_ASSIGN_OR_RETURN(const std::string text, flags::ReadFile(path, kResultBytesMax));
  absl::StatusOr<Summary> summary = ParseSummary(text);
  if (!summary.ok()) {
    return absl::DataLossError(
        absl::StrCat(path, " is not a chaos result: ", summary.status().message()));
  }
  if (!summary->verdict.has_value() && !claimed) {
    summary->reason = "the runner died; run `konsulctl chaos recover " + directory + "`";
  }
  return summary;
}

absl::StatusOr<std::vector<std::string>> FindResults(const std::vector<std::string>& roots) {
  std::set<std::string> found;
  size_t entries = 0;
  for (const std::string& root : roots) {
    const int fd = OpenDirectory(root);
    if (fd < 0) return absl::ErrnoToStatus(errno, "cannot read the directory " + root);
    close(fd);
    fs::path path = fs::path(root).lexically_normal();
    if (!path.has_filename()) path = path.parent_path();
    KONSUL_RETURN_IF_ERROR(Find(path, 0, entries, found));
  }
  return std::vector<std::string>(found.begin(), found.end());
}

boost::json::object ToJson(const Stored& stored) {
  boost::json::object json = chaos::ToJson(stored.summary).as_object();
  json["directory"] = ValidUtf8(stored.directory);
  boost::json::array& files = json["files"].emplace_array();
  for (const std::string& name : ResultFiles(stored.directory)) files.emplace_back(ValidUtf8(name));
  return json;
}

}  // namespace konsul::chaos::cli
