// The destination of scheduled backups: a directory, or a prefix in an S3 bucket.
#ifndef KONSUL_CMD_KONSULCTL_BACKUP_STORE_H_
#define KONSUL_CMD_KONSULCTL_BACKUP_STORE_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cmd/flags/flags.h"
#include "core/env/env.h"

namespace konsul::ctl {

// The name of a backup is its only metadata: konsul-dc1-20260102T030405.678Z-42.snap.
struct Backup {
  std::string datacenter;
  WallTime time;  // of its start, in whole milliseconds
  uint64_t index = 0;
  uint64_t bytes = 0;

  std::string Name() const;
  // Nothing unless Name() yields exactly this name.
  static std::optional<Backup> Parse(const std::string& name);
};

// A path for a temporary file, which is removed with this object.
class ScratchFile {
 public:
  // Also removes the scratch files that killed processes left in `directory` over an hour ago.
  ScratchFile(const env::Env& env, const std::string& directory);
  ~ScratchFile();
  ScratchFile(const ScratchFile&) = delete;
  ScratchFile& operator=(const ScratchFile&) = delete;

  const std::string& path() const { return path_; }

 private:
  std::string path_;
};

// Used by one fiber. Calls block or suspend.
class BackupStore {
 public:
  // The flags that Open reads, after `own`.
  static std::vector<flags::Flag> WithFlags(std::vector<flags::Flag> own);
  // Opens the destination in the first argument, without connecting. InvalidArgument if it is
  // malformed, NotFound if the directory is missing.
  static absl::StatusOr<std::unique_ptr<BackupStore>> Open(const env::Env& env,
                                                           const flags::Parsed& parsed);
  virtual ~BackupStore() = default;

  // The backups of `datacenter`, or of all if it is empty, oldest first. Ignores other files.
  absl::StatusOr<std::vector<Backup>> List(const std::string& datacenter);
  // The backup `name`, or else the newest. Fails rather than choose between datacenters.
  absl::StatusOr<Backup> Find(const std::string& datacenter, const std::string& name);

  // Where to write a file that is to be passed to Put.
  virtual std::string staging_directory() const = 0;
  // Makes the file at `path` appear as `name`, whole or not at all. May move the file.
  virtual absl::Status Put(const std::string& name, const std::string& path) = 0;
  // The path of a local file with the backup's bytes, valid until the next call.
  virtual absl::StatusOr<std::string> Fetch(const std::string& name) = 0;
  virtual absl::Status Remove(const std::string& name) = 0;

 protected:
  struct File {
    std::string name;
    uint64_t bytes = 0;
  };
  virtual absl::StatusOr<std::vector<File>> Files() = 0;
};

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_BACKUP_STORE_H_
