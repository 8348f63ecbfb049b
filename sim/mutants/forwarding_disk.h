// A disk and a file that pass every call on, for decorators that change some of them.
#ifndef KONSUL_SIM_MUTANTS_FORWARDING_DISK_H_
#define KONSUL_SIM_MUTANTS_FORWARDING_DISK_H_

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/env/disk.h"

namespace konsul::mutants {

class ForwardingFile : public env::File {
 public:
  explicit ForwardingFile(std::unique_ptr<env::File> file) : file_(std::move(file)) {}

  absl::StatusOr<size_t> ReadAt(uint64_t offset, absl::Span<char> buffer) override {
    return file_->ReadAt(offset, buffer);
  }
  absl::Status WriteAt(uint64_t offset, absl::string_view data) override {
    return file_->WriteAt(offset, data);
  }
  absl::Status Sync() override { return file_->Sync(); }
  absl::Status Allocate(uint64_t size) override { return file_->Allocate(size); }
  absl::Status Truncate(uint64_t size) override { return file_->Truncate(size); }
  absl::StatusOr<uint64_t> Size() override { return file_->Size(); }

 private:
  const std::unique_ptr<env::File> file_;
};

class ForwardingDisk : public env::Disk {
 public:
  explicit ForwardingDisk(env::Disk& disk) : disk_(disk) {}

  absl::StatusOr<std::unique_ptr<env::File>> Open(absl::string_view path,
                                                  env::OpenMode mode) override {
    return disk_.Open(path, mode);
  }
  absl::Status Rename(absl::string_view from, absl::string_view to) override {
    return disk_.Rename(from, to);
  }
  absl::Status Remove(absl::string_view path) override { return disk_.Remove(path); }
  absl::StatusOr<std::vector<std::string>> List(absl::string_view directory) override {
    return disk_.List(directory);
  }
  absl::StatusOr<bool> Exists(absl::string_view path) override { return disk_.Exists(path); }
  absl::Status CreateDir(absl::string_view directory) override {
    return disk_.CreateDir(directory);
  }
  absl::Status SyncDir(absl::string_view directory) override { return disk_.SyncDir(directory); }
  absl::StatusOr<uint64_t> FreeBytes() override { return disk_.FreeBytes(); }
  void Offload(absl::FunctionRef<void()> work) override { disk_.Offload(work); }
  std::string root() const override { return disk_.root(); }

 private:
  env::Disk& disk_;
};

}  // namespace konsul::mutants

#endif  // KONSUL_SIM_MUTANTS_FORWARDING_DISK_H_
