#include "sim/images/image_disk.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "core/base/check.h"
#include "core/base/status.h"

namespace konsul::images {
namespace {

absl::Status Missing(absl::string_view path) {
  return absl::NotFoundError(absl::StrCat(path, ": no such file or directory"));
}

}  // namespace

absl::string_view DiskCallName(DiskCall call) {
  constexpr absl::string_view kNames[] = {"write",  "sync",   "allocate",  "truncate", "rename",
                                          "remove", "create", "createdir", "syncdir",  "open",
                                          "read",   "size",   "list",      "exists",   "freebytes"};
  return kNames[static_cast<size_t>(call)];
}

class ImageFile final : public env::File {
 public:
  ImageFile(ImageDisk& disk, std::string path, size_t node)
      : disk_(disk), path_(std::move(path)), node_(node) {}

  absl::StatusOr<size_t> ReadAt(uint64_t offset, absl::Span<char> buffer) override {
    KONSUL_ASSIGN_OR_RETURN(const size_t size,
                            disk_.Enter({DiskCall::kRead, path_, offset, buffer.size()}));
    const std::string& bytes = disk_.state_.node(node_).current;
    if (offset >= bytes.size()) return size_t{0};
    return bytes.copy(buffer.data(), size, offset);
  }
  absl::Status WriteAt(uint64_t offset, absl::string_view data) override {
    KONSUL_RETURN_IF_ERROR(disk_.Yield());
    DiskRequest request{DiskCall::kWrite, path_, offset, data.size()};
    absl::Status status = disk_.Intercept(request);
    disk_.OnCall(DiskCall::kWrite, path_);
    disk_.state_.Write(node_, offset, data.substr(0, request.size));
    return status;
  }
  absl::Status Sync() override {
    absl::Status status = disk_.Begin(DiskCall::kSync, path_);
    if (status.ok()) {
      disk_.state_.Sync(node_);
    } else if (!absl::IsCancelled(status)) {
      disk_.state_.FailSync(node_);
    }
    return status;
  }
  absl::Status Allocate(uint64_t size) override {
    KONSUL_RETURN_IF_ERROR(disk_.Begin(DiskCall::kAllocate, path_, size));
    if (size > disk_.state_.node(node_).current.size()) disk_.state_.Resize(node_, size);
    disk_.OnCall(DiskCall::kAllocate, path_);
    disk_.state_.Sync(node_);
    return absl::OkStatus();
  }
  absl::Status Truncate(uint64_t size) override {
    KONSUL_RETURN_IF_ERROR(disk_.Begin(DiskCall::kTruncate, path_, size));
    disk_.state_.Resize(node_, size);
    return absl::OkStatus();
  }
  absl::StatusOr<uint64_t> Size() override {
    return disk_.Enter({DiskCall::kSize, path_, 0, disk_.state_.node(node_).current.size()});
  }

 private:
  ImageDisk& disk_;
  const std::string path_;
  const size_t node_;
};

absl::Status ImageDisk::Yield() {
  return scheduler_ == nullptr ? absl::OkStatus() : scheduler_->Yield();
}

absl::Status ImageDisk::Intercept(DiskRequest& request) const {
  return intercept ? intercept(request) : absl::OkStatus();
}

absl::StatusOr<uint64_t> ImageDisk::Enter(DiskRequest request) {
  KONSUL_RETURN_IF_ERROR(Yield());
  KONSUL_RETURN_IF_ERROR(Intercept(request));
  return request.size;
}

void ImageDisk::OnCall(DiskCall call, const std::string& path) {
  if (before) before(call, path);
}

absl::Status ImageDisk::Begin(DiskCall call, const std::string& path, uint64_t size) {
  KONSUL_RETURN_IF_ERROR(Enter({call, path, 0, size}).status());
  OnCall(call, path);
  return absl::OkStatus();
}

absl::StatusOr<ImageDisk::Place> ImageDisk::Locate(absl::string_view path) const {
  const size_t slash = path.rfind('/');
  const bool nested = slash != absl::string_view::npos;
  const std::optional<size_t> parent = state_.Find(nested ? path.substr(0, slash) : "");
  if (!parent) return Missing(path);
  return Place{*parent, std::string(nested ? path.substr(slash + 1) : path)};
}

absl::StatusOr<std::unique_ptr<env::File>> ImageDisk::Open(absl::string_view path,
                                                           env::OpenMode mode) {
  KONSUL_RETURN_IF_ERROR(Enter({DiskCall::kOpen, path}).status());
  std::optional<size_t> number = state_.Find(path);
  if (number && mode == env::OpenMode::kCreateNew) {
    return absl::AlreadyExistsError(absl::StrCat(path, ": already exists"));
  }
  if (!number) {
    if (mode == env::OpenMode::kRead || mode == env::OpenMode::kReadWrite) return Missing(path);
    KONSUL_ASSIGN_OR_RETURN(const Place place, Locate(path));
    OnCall(DiskCall::kCreate, std::string(path));
    number = state_.Add({});
    state_.Rename(place.directory, {{place.name, number}});
  }
  return std::make_unique<ImageFile>(*this, std::string(path), *number);
}

absl::Status ImageDisk::Rename(absl::string_view from, absl::string_view to) {
  KONSUL_RETURN_IF_ERROR(Enter({DiskCall::kRename, from}).status());
  const std::optional<size_t> number = state_.Find(from);
  if (!number) return Missing(from);
  KONSUL_ASSIGN_OR_RETURN(const Place source, Locate(from));
  KONSUL_ASSIGN_OR_RETURN(const Place target, Locate(to));
  KONSUL_CHECK(source.directory == target.directory, "a rename between directories: ", from);
  OnCall(DiskCall::kRename, std::string(from));
  state_.Rename(source.directory, {{target.name, number}, {source.name, std::nullopt}});
  return absl::OkStatus();
}

absl::Status ImageDisk::Remove(absl::string_view path) {
  KONSUL_RETURN_IF_ERROR(Enter({DiskCall::kRemove, path}).status());
  if (!state_.Find(path)) return Missing(path);
  KONSUL_ASSIGN_OR_RETURN(const Place place, Locate(path));
  OnCall(DiskCall::kRemove, std::string(path));
  state_.Rename(place.directory, {{place.name, std::nullopt}});
  return absl::OkStatus();
}

absl::StatusOr<std::vector<std::string>> ImageDisk::List(absl::string_view directory) {
  KONSUL_RETURN_IF_ERROR(Enter({DiskCall::kList, directory}).status());
  const std::optional<size_t> number = state_.Find(directory);
  if (!number) return Missing(directory);
  std::vector<std::string> names;
  for (const auto& [name, node] : state_.node(*number).names) names.push_back(name);
  return names;
}

absl::StatusOr<bool> ImageDisk::Exists(absl::string_view path) {
  KONSUL_RETURN_IF_ERROR(Enter({DiskCall::kExists, path}).status());
  return state_.Find(path).has_value();
}

absl::Status ImageDisk::CreateDir(absl::string_view directory) {
  KONSUL_RETURN_IF_ERROR(Enter({DiskCall::kCreateDir, directory}).status());
  size_t at = 0;
  for (const absl::string_view part : absl::StrSplit(directory, '/', absl::SkipEmpty())) {
    const auto& names = state_.node(at).names;
    const auto it = names.find(std::string(part));
    if (it != names.end()) {
      at = it->second;
      continue;
    }
    OnCall(DiskCall::kCreateDir, std::string(directory));
    const size_t child = state_.Add({.directory = true});
    state_.Rename(at, {{std::string(part), child}});
    at = child;
  }
  return absl::OkStatus();
}

absl::Status ImageDisk::SyncDir(absl::string_view directory) {
  KONSUL_RETURN_IF_ERROR(Begin(DiskCall::kSyncDir, std::string(directory)));
  const std::optional<size_t> number = state_.Find(directory);
  if (!number) return Missing(directory);
  state_.SyncDir(*number);
  return absl::OkStatus();
}

absl::StatusOr<uint64_t> ImageDisk::FreeBytes() {
  // Does not yield.
  DiskRequest request{DiskCall::kFreeBytes, "", 0, UINT64_MAX};
  KONSUL_RETURN_IF_ERROR(Intercept(request));
  return request.size;
}

}  // namespace konsul::images
