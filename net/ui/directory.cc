#include "net/ui/directory.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <string>
#include <system_error>

#include "absl/cleanup/cleanup.h"
#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"

namespace konsul::ui {

absl::StatusOr<std::string> ReadBelow(const std::string& root, absl::string_view name) {
  namespace fs = std::filesystem;
  const auto missing = [] { return absl::NotFoundError("no such file"); };
  if (absl::StartsWith(name, ".") || absl::StrContains(name, "/.") ||
      absl::StrContains(name, '\0')) {
    return missing();
  }
  // Resolved for each request: a deployment may switch `root` to another release.
  std::error_code error;
  const fs::path top = fs::canonical(root, error);
  if (error) return missing();
  const fs::path path = fs::canonical(absl::StrCat(top.native(), "/", name), error);
  if (error || std::ranges::mismatch(top, path).in1 != top.end()) return missing();

  // Without O_NONBLOCK, opening a FIFO would wait for its writer.
  const int fd = open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
  if (fd < 0) return absl::ErrnoToStatus(errno, "cannot open the file");
  const absl::Cleanup closer = [fd] { close(fd); };
  struct stat info{};
  if (fstat(fd, &info) != 0 || !S_ISREG(info.st_mode)) return missing();
  if (static_cast<size_t>(info.st_size) > kFileBytesMax) {
    return absl::OutOfRangeError(
        absl::StrCat("the file exceeds the limit of ", kFileBytesMax >> 20, " MiB"));
  }
  std::string bytes(static_cast<size_t>(info.st_size), '\0');
  size_t size = 0;
  while (size < bytes.size()) {
    const ssize_t got = read(fd, bytes.data() + size, bytes.size() - size);
    if (got < 0) return absl::ErrnoToStatus(errno, "cannot read the file");
    if (got == 0) break;
    size += static_cast<size_t>(got);
  }
  bytes.resize(size);
  return bytes;
}

}  // namespace konsul::ui
