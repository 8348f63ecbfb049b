#include "storage/snapshot/spool.h"

#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "core/state/table.h"
#include "core/state/table_info.h"
#include "storage/snapshot/file_reader.h"
#include "storage/snapshot/held_file.h"

namespace konsul::snapshot {
namespace {

constexpr uint64_t kSyncStep = 8 << 20;

}  // namespace

FileSpool::FileSpool(Directory& directory, std::string name, std::unique_ptr<env::File> file,
                     uint64_t reserve_bytes)
    : directory_(directory),
      name_(std::move(name)),
      file_(std::move(file)),
      reserve_bytes_(reserve_bytes) {}

FileSpool::~FileSpool() {
  if (owns_file_) directory_.Discard(name_);
}

absl::Status FileSpool::Fail(absl::Status error) {
  error_ = std::move(error);
  file_.reset();
  owns_file_ = false;
  directory_.Discard(name_);
  // Cancelled once more, or logged.
  directory_.Sweep().IgnoreError();
  return error_;
}

absl::Status FileSpool::Append(absl::string_view bytes) {
  KONSUL_RETURN_IF_ERROR(file_->WriteAt(offset_, bytes));
  offset_ += bytes.size();
  unsynced_ += bytes.size();
  if (unsynced_ < kSyncStep) return absl::OkStatus();
  unsynced_ = 0;
  KONSUL_RETURN_IF_ERROR(file_->Sync());
  KONSUL_ASSIGN_OR_RETURN(const uint64_t free, directory_.disk().FreeBytes());
  if (free >= reserve_bytes_) return absl::OkStatus();
  return absl::ResourceExhaustedError(absl::StrCat(
      "No space left on the server's disk for this snapshot: ", offset_ >> 20,
      " MiB of it came, and the last ", reserve_bytes_ >> 20, " MiB are kept for the log"));
}

absl::Status FileSpool::Write(absl::string_view bytes) {
  KONSUL_RETURN_IF_ERROR(error_);
  const absl::Status status = Append(bytes);
  return status.ok() ? status : Fail(status);
}

absl::StatusOr<server::SnapshotMeta> FileSpool::ReadAll() {
  FileRows rows(directory_.place(), directory_.Path(name_), directory_.codec());
  state::Row row;
  while (true) {
    KONSUL_ASSIGN_OR_RETURN(const bool more, rows.Next(row));
    if (!more) return rows.meta();
    const size_t bytes = row.key.size() + row.value.size();
    if (state::InfoOf(row.table).restored && bytes > server::kUploadedRowBytesMax) {
      return absl::OutOfRangeError(absl::StrCat(
          "the snapshot has a row of ", bytes, " bytes, which is more than fits into a write (",
          server::kUploadedRowBytesMax, "): \"", absl::CHexEscape(row.key), "\""));
    }
  }
}

absl::StatusOr<std::unique_ptr<server::SnapshotFile>> FileSpool::Finish() {
  KONSUL_RETURN_IF_ERROR(error_);
  const absl::StatusOr<server::SnapshotMeta> meta = ReadAll();
  if (!meta.ok()) {
    // The client knows nothing of where its bytes are, and it is not this server's loss.
    const std::string path =
        absl::StrCat(directory_.disk().root(), "/", directory_.Path(name_), ": ");
    const absl::string_view why = absl::StripPrefix(meta.status().message(), path);
    if (absl::IsDataLoss(meta.status())) return Fail(absl::InvalidArgumentError(why));
    return Fail(absl::Status(meta.status().code(), why));
  }
  file_.reset();
  owns_file_ = false;
  error_ = absl::FailedPreconditionError("the snapshot has been handed out already");
  return std::make_unique<HeldFile>(directory_, *meta, name_, OnRelease::kDelete);
}

}  // namespace konsul::snapshot
