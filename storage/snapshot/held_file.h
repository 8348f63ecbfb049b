// A complete snapshot file that somebody reads.
#ifndef KONSUL_STORAGE_SNAPSHOT_HELD_FILE_H_
#define KONSUL_STORAGE_SNAPSHOT_HELD_FILE_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/server/snapshot_store.h"
#include "storage/snapshot/directory.h"
#include "storage/snapshot/portable.h"

namespace konsul::snapshot {

enum class OnRelease : uint8_t {
  kKeep,  // until the directory has no more use for it
  kDelete,
};

// Holds the file's name, and opens it when it is read.
class HeldFile final : public server::SnapshotFile {
 public:
  // `directory` outlives the file.
  HeldFile(Directory& directory, const server::SnapshotMeta& meta, std::string name,
           OnRelease on_release)
      : directory_(directory), meta_(meta), name_(std::move(name)), on_release_(on_release) {
    directory_.Hold(name_);
  }
  ~HeldFile() override {
    directory_.Release(name_);
    if (on_release_ == OnRelease::kDelete) directory_.Discard(name_);
  }

  const server::SnapshotMeta& meta() const override { return meta_; }
  absl::StatusOr<std::string> ReadAt(uint64_t offset, uint64_t size) override;
  std::unique_ptr<state::RowSource> Rows() override;
  absl::Status MakePortable() override;

 private:
  Directory& directory_;
  server::SnapshotMeta meta_;
  const std::string name_;
  const OnRelease on_release_;
  std::unique_ptr<env::File> file_;
  std::optional<PortableBytes> portable_;
};

}  // namespace konsul::snapshot

#endif  // KONSUL_STORAGE_SNAPSHOT_HELD_FILE_H_
