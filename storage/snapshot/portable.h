// The portable form of a snapshot file (docs/internals/formats/snapshot.md): rows of tables that
// the first release does not know are wrapped in rows of one that it does.
#ifndef KONSUL_STORAGE_SNAPSHOT_PORTABLE_H_
#define KONSUL_STORAGE_SNAPSHOT_PORTABLE_H_

#include <cstdint>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "storage/snapshot/file_writer.h"

namespace konsul::snapshot {

// A malformed lock delay. It makes released servers reject the file, where they would otherwise
// restore it without the wrapped rows; their error quotes the key.
inline constexpr absl::string_view kPortableGuard = "! restore this archive with a newer Konsul";
// Begins the key of a wrapper in kStaged.
inline constexpr char kWrapperMark = '\xff';
inline constexpr size_t kWrapperKeyBytes = 17;

// Produces the bytes piece by piece, without a file. The same rows give the same bytes.
class PortableBytes {
 public:
  // `codec` outlives this.
  PortableBytes(std::unique_ptr<state::RowSource> rows, const server::SnapshotMeta& meta,
                Codec& codec)
      : rows_(std::move(rows)), writer_(nullptr, meta, kBlockBytes, codec) {}

  // Up to `size` bytes; none at the end. Suspends and fails as the rows do.
  absl::StatusOr<std::string> Next(size_t size);

 private:
  static constexpr size_t kBlockBytes = 64 << 10;

  absl::Status Add(const state::Row& row);

  std::unique_ptr<state::RowSource> rows_;
  FileWriter writer_;
  uint64_t wrapped_ = 0;
  bool guarded_ = false;
  bool more_ = true;
};

}  // namespace konsul::snapshot

#endif  // KONSUL_STORAGE_SNAPSHOT_PORTABLE_H_
