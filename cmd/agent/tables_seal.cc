#include "cmd/agent/tables_seal.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fstream>

#include "absl/strings/str_cat.h"
#include "storage/lmdb/store.h"

namespace konsul::agent {
namespace {

std::string SealFile(const std::string& directory) { return directory + "/sealed"; }

// Changes with a reboot, and when the file is written, copied or replaced. Empty: unknown.
std::string Fingerprint(const std::string& directory) {
  std::string boot;
  std::ifstream("/proc/sys/kernel/random/boot_id") >> boot;
  struct stat file{};
  if (boot.empty() || stat(lmdb::DataFile(directory).c_str(), &file) != 0) return "";
  return absl::StrCat(boot, "/", file.st_ino, "/", file.st_size, "/", file.st_ctim.tv_sec, ".",
                      file.st_ctim.tv_nsec);
}

bool Sync(const std::string& path) {
  const int fd = open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (fd < 0) return false;
  const bool synced = fsync(fd) == 0;
  close(fd);
  return synced;
}

}  // namespace

std::string UnsealTables(const std::string& directory, env::Random random) {
  std::string id, fingerprint;
  std::ifstream(SealFile(directory)) >> id >> fingerprint;
  // The removal is durable before the first write to the tables.
  const bool removed = unlink(SealFile(directory).c_str()) == 0 && Sync(directory);
  const bool intact = removed && !fingerprint.empty() && fingerprint == Fingerprint(directory);
  return intact ? id : absl::StrCat(random.Next());
}

bool SealTables(const std::string& directory, const std::string& id) {
  if (!Sync(lmdb::DataFile(directory))) return false;
  std::ofstream seal(SealFile(directory));
  seal << id << " " << Fingerprint(directory) << "\n";
  return seal.flush().good();
}

}  // namespace konsul::agent
