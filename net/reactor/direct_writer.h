// Appends to a preallocated file with O_DIRECT, which costs about half the CPU time of a write
// through the page cache and its write-back.
#ifndef KONSUL_NET_REACTOR_DIRECT_WRITER_H_
#define KONSUL_NET_REACTOR_DIRECT_WRITER_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "absl/strings/string_view.h"

namespace konsul::reactor {

// Owned by a RealFile. Blocks, so it is for I/O threads, one at a time.
class DirectWriter {
 public:
  static constexpr size_t kBlockBytes = 4096;
  static constexpr size_t kBytesMax = 1 << 20;

  // `fd` is open for reading and writing, and outlives it.
  explicit DirectWriter(int fd);
  ~DirectWriter();
  DirectWriter(const DirectWriter&) = delete;
  DirectWriter& operator=(const DirectWriter&) = delete;

  // Writes `data` and fills the rest of its last block with zeros; does not sync. Returns 0 or an
  // errno. EINVAL means that the caller should use an ordinary write: the file system has no direct
  // I/O, `data` is longer than kBytesMax, or the last block extends beyond the file.
  int Write(uint64_t offset, absl::string_view data);
  // The file was changed by other means.
  void Invalidate() { end_.reset(); }

 private:
  struct alignas(kBlockBytes) Block {
    char bytes[kBlockBytes];
  };

  const int fd_;
  int direct_ = -1;
  std::vector<Block> blocks_;
  // Where the last write ended. The first block holds the bytes before it in its block.
  std::optional<uint64_t> end_;
};

}  // namespace konsul::reactor

#endif  // KONSUL_NET_REACTOR_DIRECT_WRITER_H_
