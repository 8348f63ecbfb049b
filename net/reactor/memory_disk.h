// env::Disk in memory: what `konsul agent -dev` keeps is gone with the process, however that ends.
#ifndef KONSUL_NET_REACTOR_MEMORY_DISK_H_
#define KONSUL_NET_REACTOR_MEMORY_DISK_H_

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/btree_map.h"
#include "core/env/disk.h"
#include "net/reactor/io_pool.h"

namespace konsul::reactor {

// Its files are the kernel's (memfd_create(2)) and have no names but those in here; as files of a
// RealDisk otherwise, errors included. Opening one needs /proc.
class MemoryDisk final : public env::Disk {
 public:
  // Both outlive the disk.
  MemoryDisk(Reactor& reactor, IoPool& pool) : reactor_(reactor), pool_(pool) {}
  ~MemoryDisk() override;

  absl::StatusOr<std::unique_ptr<env::File>> Open(absl::string_view path,
                                                  env::OpenMode mode) override;
  absl::Status Rename(absl::string_view from, absl::string_view to) override;
  absl::Status Remove(absl::string_view path) override;
  absl::StatusOr<std::vector<std::string>> List(absl::string_view directory) override;
  absl::StatusOr<bool> Exists(absl::string_view path) override;
  absl::Status CreateDir(absl::string_view directory) override;
  absl::Status SyncDir(absl::string_view directory) override;
  void Offload(absl::FunctionRef<void()> work) override;
  std::string root() const override { return "(memory)"; }

 private:
  static constexpr int kDirectory = -1;
  // By path; the root is "". The descriptor of each file, or kDirectory.
  using Entries = absl::btree_map<std::string, int>;

  // The path is one, and the fiber is not cancelled.
  absl::Status Check(absl::string_view path) const;
  // An errno when nothing can be at `path`: its directory is not there, or is none.
  int CheckParent(absl::string_view path) const;
  // Those below a directory.
  std::pair<Entries::iterator, Entries::iterator> Below(absl::string_view directory);
  // An errno; 0 when `from` may become `to`.
  int CheckRename(absl::string_view from, absl::string_view to);

  Reactor& reactor_;
  IoPool& pool_;
  Entries entries_ = {{"", kDirectory}};
};

}  // namespace konsul::reactor

#endif  // KONSUL_NET_REACTOR_MEMORY_DISK_H_
