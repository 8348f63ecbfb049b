#include "net/reactor/direct_writer.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "absl/strings/str_cat.h"

namespace konsul::reactor {

// Reopens the descriptor, since the file may have been renamed.
DirectWriter::DirectWriter(int fd)
    : fd_(fd),
      direct_(open(absl::StrCat("/proc/self/fd/", fd).c_str(), O_WRONLY | O_DIRECT | O_CLOEXEC)) {}

DirectWriter::~DirectWriter() {
  if (direct_ >= 0) close(direct_);
}

int DirectWriter::Write(uint64_t offset, absl::string_view data) {
  const bool continues = std::exchange(end_, std::nullopt) == offset;
  if (direct_ < 0 || data.empty() || data.size() > kBytesMax) return EINVAL;
  const size_t head = offset % kBlockBytes;
  const size_t used = head + data.size();
  const size_t count = (used + kBlockBytes - 1) / kBlockBytes;
  const size_t size = count * kBlockBytes;
  const auto begin = static_cast<off_t>(offset - head);
  // Not fstat: once its times were read, Linux 6.13 updates the inode on the next write.
  if (std::cmp_greater(offset - head + size, lseek(direct_, 0, SEEK_END))) return EINVAL;

  if (blocks_.size() < count) blocks_.resize(count);
  char* const buffer = reinterpret_cast<char*>(blocks_.data());
  if (!continues && std::cmp_not_equal(pread(fd_, buffer, head, begin), head)) return EINVAL;
  std::memcpy(buffer + head, data.data(), data.size());
  std::memset(buffer + used, 0, size - used);
  const ssize_t written = pwrite(direct_, buffer, size, begin);
  if (written < 0 && errno != EINTR) return errno;
  if (std::cmp_not_equal(written, size)) return EINVAL;
  if (count > 1) blocks_.front() = blocks_[count - 1];
  end_ = offset + data.size();
  return 0;
}

}  // namespace konsul::reactor
