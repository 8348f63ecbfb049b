#include "net/reactor/memory_disk.h"

#include <errno.h>
#include <sys/mman.h>
#include <unistd.h>

#include <iterator>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "core/base/status.h"
#include "net/reactor/errors.h"
#include "net/reactor/file.h"
#include "net/reactor/file_system.h"

namespace konsul::reactor {
namespace {

absl::string_view ParentOf(absl::string_view path) {
  const size_t slash = path.rfind('/');
  return slash == absl::string_view::npos ? "" : path.substr(0, slash);
}

}  // namespace

MemoryDisk::~MemoryDisk() {
  for (const auto& [path, fd] : entries_) {
    if (fd != kDirectory) close(fd);
  }
}

absl::Status MemoryDisk::Check(absl::string_view path) const {
  if (reactor_.scheduler().cancelled()) return absl::CancelledError("fiber cancelled");
  return CheckPath(path, root());
}

int MemoryDisk::CheckParent(absl::string_view path) const {
  const absl::string_view parent = ParentOf(path);
  const auto entry = entries_.find(parent);
  if (entry != entries_.end()) return entry->second == kDirectory ? 0 : ENOTDIR;
  const int error = CheckParent(parent);
  return error == 0 ? ENOENT : error;
}

std::pair<MemoryDisk::Entries::iterator, MemoryDisk::Entries::iterator> MemoryDisk::Below(
    absl::string_view directory) {
  if (directory.empty()) return {std::next(entries_.begin()), entries_.end()};
  // '0' follows '/'.
  return {entries_.lower_bound(absl::StrCat(directory, "/")),
          entries_.lower_bound(absl::StrCat(directory, "0"))};
}

absl::StatusOr<std::unique_ptr<env::File>> MemoryDisk::Open(absl::string_view path,
                                                            env::OpenMode mode) {
  KONSUL_RETURN_IF_ERROR(Check(path));
  auto entry = entries_.find(path);
  const bool is_there = entry != entries_.end();
  const bool creates = mode == env::OpenMode::kCreate || mode == env::OpenMode::kCreateNew;
  int error = CheckParent(path);
  if (error == 0 && !is_there && !creates) error = ENOENT;
  if (is_there && mode == env::OpenMode::kCreateNew) error = EEXIST;
  if (error == 0 && is_there && entry->second == kDirectory) error = EISDIR;
  if (error != 0) return FileError("open", path, error);
  if (!is_there) {
    const int fd = memfd_create("konsul", MFD_CLOEXEC);
    if (fd < 0) return FileError("open", path, errno);
    entry = entries_.emplace(path, fd).first;
  }
  // A descriptor of its own, with rights of its own.
  KONSUL_ASSIGN_OR_RETURN(
      const int fd, OpenFile(absl::StrCat("/proc/self/fd/", entry->second),
                             mode == env::OpenMode::kRead ? mode : env::OpenMode::kReadWrite));
  return std::unique_ptr<env::File>(new RealFile(reactor_, pool_, fd, std::string(path)));
}

int MemoryDisk::CheckRename(absl::string_view from, absl::string_view to) {
  for (const absl::string_view path : {from, to}) {
    if (const int error = CheckParent(path); error != 0) return error;
  }
  const auto entry = entries_.find(from);
  const auto replaced = entries_.find(to);
  if (entry == entries_.end()) return ENOENT;
  if (from == to) return 0;
  if (absl::StartsWith(to, absl::StrCat(from, "/"))) return EINVAL;
  if (replaced == entries_.end()) return 0;
  const bool is_directory = entry->second == kDirectory;
  if (is_directory != (replaced->second == kDirectory)) return is_directory ? ENOTDIR : EISDIR;
  const auto [begin, end] = Below(to);
  return is_directory && begin != end ? ENOTEMPTY : 0;
}

absl::Status MemoryDisk::Rename(absl::string_view from, absl::string_view to) {
  KONSUL_RETURN_IF_ERROR(Check(from));
  KONSUL_RETURN_IF_ERROR(Check(to));
  if (const int error = CheckRename(from, to); error != 0) {
    return FileError("rename", absl::StrCat(from, " to ", to), error);
  }
  if (from == to) return absl::OkStatus();
  Entries moved;
  const auto [begin, end] = Below(from);
  for (auto it = begin; it != end; ++it) {
    moved.emplace(absl::StrCat(to, it->first.substr(from.size())), it->second);
  }
  entries_.erase(begin, end);
  const int fd = entries_.extract(entries_.find(from)).mapped();
  if (const auto replaced = entries_.find(to); replaced != entries_.end()) {
    if (replaced->second != kDirectory) close(replaced->second);
    entries_.erase(replaced);
  }
  entries_.emplace(to, fd);
  entries_.merge(moved);
  return absl::OkStatus();
}

absl::Status MemoryDisk::Remove(absl::string_view path) {
  KONSUL_RETURN_IF_ERROR(Check(path));
  const auto entry = entries_.find(path);
  const auto [begin, end] = Below(path);
  int error = CheckParent(path);
  if (error == 0 && entry == entries_.end()) error = ENOENT;
  if (error == 0 && begin != end) error = ENOTEMPTY;
  if (error != 0) return FileError("remove", path, error);
  if (entry->second != kDirectory) close(entry->second);
  entries_.erase(entry);
  return absl::OkStatus();
}

absl::StatusOr<std::vector<std::string>> MemoryDisk::List(absl::string_view directory) {
  if (!directory.empty()) KONSUL_RETURN_IF_ERROR(Check(directory));
  const auto entry = entries_.find(directory);
  int error = directory.empty() ? 0 : CheckParent(directory);
  if (error == 0 && entry == entries_.end()) error = ENOENT;
  if (error == 0 && entry->second != kDirectory) error = ENOTDIR;
  if (error != 0) return FileError("list", directory, error);
  std::vector<std::string> names;
  const auto [begin, end] = Below(directory);
  for (auto it = begin; it != end; ++it) {
    if (ParentOf(it->first) != directory) continue;
    names.push_back(it->first.substr(directory.empty() ? 0 : directory.size() + 1));
  }
  return names;
}

absl::StatusOr<bool> MemoryDisk::Exists(absl::string_view path) {
  KONSUL_RETURN_IF_ERROR(Check(path));
  return entries_.contains(path);
}

absl::Status MemoryDisk::CreateDir(absl::string_view directory) {
  KONSUL_RETURN_IF_ERROR(Check(directory));
  std::string path;
  for (const absl::string_view part : absl::StrSplit(directory, '/')) {
    absl::StrAppend(&path, path.empty() ? "" : "/", part);
    if (entries_.emplace(path, kDirectory).first->second != kDirectory) {
      return FileError("create directory", path, ENOTDIR);
    }
  }
  return absl::OkStatus();
}

absl::Status MemoryDisk::SyncDir(absl::string_view directory) { return List(directory).status(); }

void MemoryDisk::Offload(absl::FunctionRef<void()> work) {
  pool_.Run([&] {
    work();
    return true;
  });
}

}  // namespace konsul::reactor
