// An env::Disk with the active disk faults applied, also to files opened before the fault.
//
// A call is stalled, then delayed, then failed; a failed call does not reach the plain disk.
// Healing releases the calls that the fault holds.
#ifndef KONSUL_NET_FAULTS_FAULTY_DISK_H_
#define KONSUL_NET_FAULTS_FAULTY_DISK_H_

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "core/env/disk.h"
#include "net/faults/leases.h"

namespace konsul::faults {

// Both references outlive it and its files.
class FaultyDisk final : public env::Disk {
 public:
  FaultyDisk(env::Disk& plain, Leases& leases) : plain_(plain), leases_(leases) {}

  absl::StatusOr<std::unique_ptr<env::File>> Open(absl::string_view path,
                                                  env::OpenMode mode) override;
  absl::Status Rename(absl::string_view from, absl::string_view to) override;
  absl::Status Remove(absl::string_view path) override;
  absl::StatusOr<std::vector<std::string>> List(absl::string_view directory) override;
  absl::StatusOr<bool> Exists(absl::string_view path) override;
  absl::Status CreateDir(absl::string_view directory) override;
  absl::Status SyncDir(absl::string_view directory) override;
  absl::StatusOr<uint64_t> FreeBytes() override { return plain_.FreeBytes(); }
  // Counts as a write to the table file. It can be stalled and delayed, but not failed.
  void Offload(absl::FunctionRef<void()> work) override;
  std::string root() const override { return plain_.root(); }

 private:
  env::Disk& plain_;
  Leases& leases_;
};

}  // namespace konsul::faults

#endif  // KONSUL_NET_FAULTS_FAULTY_DISK_H_
