#include "cmd/results/directory.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <cerrno>
#include <filesystem>
#include <set>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "cmd/flags/read_file.h"
#include "core/base/status.h"
#include "core/base/utf8.h"

namespace konsul::results {
namespace {

namespace fs = std::filesystem;
namespace json = boost::json;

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

// Replaces bytes that are not UTF-8 with U+FFFD.
json::value Text(absl::string_view bytes) {
  std::string text;
  while (!bytes.empty()) {
    const Rune rune = FirstRune(bytes);
    AppendRune(rune.valid ? rune.value : 0xFFFD, text);
    bytes.remove_prefix(rune.size);
  }
  return json::value(text);
}

}  // namespace

// A claim is a shared lock, the only kind that a directory can have. Unlike flock, this kind can be
// tested without taking it.
bool ClaimedByOthers(int fd) {
  struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
  return fcntl(fd, F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
}

int OpenDirectory(const std::string& directory) {
  return open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

bool IsRegular(const std::string& path) {
  std::error_code error;
  return fs::is_regular_file(fs::symlink_status(path, error));
}

std::vector<std::string> ResultFiles(const std::string& directory) {
  std::vector<std::string> names = {"report.html",   "junit.xml",     kResultFile, "metrics.prom",
                                    "journal.jsonl", "history.jsonl", kShrunkFile};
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

absl::StatusOr<json::object> ReadResult(const std::string& directory) {
  // Before reading: a runner finishes result.json before it releases its claim.
  const int fd = OpenDirectory(directory);
  const bool claimed = fd >= 0 && ClaimedByOthers(fd);
  if (fd >= 0) close(fd);
  const std::string path = fs::path(directory) / kResultFile;
  KONSUL_ASSIGN_OR_RETURN(const std::string text, flags::ReadFile(path, kResultBytesMax));
  boost::system::error_code error;
  json::value value = json::parse(text, error);
  if (error || !value.is_object()) {
    return absl::DataLossError(
        absl::StrCat(path, " is not a chaos result: ",
                     error ? "invalid JSON: " + error.message() : "not a JSON object"));
  }
  json::object& result = value.get_object();
  const json::value* verdict = result.if_contains("verdict");
  if (!claimed && verdict != nullptr && *verdict == "running") {
    result["reason"] = Text("the runner died; run `konsulctl chaos recover " + directory + "`");
  }
  return std::move(result);
}

void AddLocation(const std::string& directory, json::object& result) {
  result["directory"] = Text(directory);
  json::array& files = result["files"].emplace_array();
  for (const std::string& name : ResultFiles(directory)) files.push_back(Text(name));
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

}  // namespace konsul::results
