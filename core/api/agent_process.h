// The process that a server is part of and the machine under it, as far as clients may ask
// (https://developer.hashicorp.com/consul/api-docs/agent, host, reload and monitor). The
// composition root makes it; node logic never looks for itself, so that the simulator can answer as
// well.
#ifndef KONSUL_CORE_API_AGENT_PROCESS_H_
#define KONSUL_CORE_API_AGENT_PROCESS_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/base/log.h"
#include "core/base/time.h"
#include "core/fiber/scheduler.h"

namespace konsul::agent {
struct Definitions;
}
namespace konsul::dns {
struct Options;
}

namespace konsul::api {

// In bytes, but for `fields` that count pages of some kind. The names of `fields` are those of the
// answer.
struct HostMemory {
  uint64_t total = 0, used = 0;
  std::vector<std::pair<std::string, uint64_t>> fields;
};

// One logical processor.
struct HostCpu {
  uint64_t cpu = 0, stepping = 0, cores = 0;
  uint64_t cache_kib = 0;
  double mhz = 0;
  std::string vendor, family, model, model_name, physical_id, core_id, microcode;
  std::vector<std::string> flags;
};

struct HostSystem {
  std::string hostname;
  uint64_t uptime_seconds = 0, boot_time = 0;  // the latter since the epoch
  uint64_t processes = 0;
  std::string os, platform, platform_family, platform_version, kernel_version, kernel_arch, id;
};

// The file system that the data directory is in.
struct HostDisk {
  std::string path, fstype;
  uint64_t total = 0, used = 0, free = 0;  // bytes; `free` for users without privileges
  uint64_t inodes_total = 0, inodes_used = 0;
};

struct HostInfo {
  std::optional<HostMemory> memory;
  std::vector<HostCpu> cpus;
  std::optional<HostSystem> system;
  std::optional<HostDisk> disk;
  WallTime collected;
  std::vector<std::string> errors;  // why something is missing
};

// What the process takes of the machine.
struct ProcessUse {
  Duration cpu{};  // user and system time since it began
  WallTime began;
  uint64_t resident_bytes = 0, virtual_bytes = 0;
  uint64_t descriptors = 0, descriptors_max = 0;  // open, and how many may be
};

// The log from a moment on, for one reader. Fibers of the server's scheduler only.
class LogReader {
 public:
  virtual ~LogReader() = default;
  // Moves the lines that there are to the end of `out`; false: none yet. Whoever reads too slowly
  // is told how many he has missed, and nobody waits for him.
  virtual bool Take(std::string& out) = 0;
  // Woken when there are some.
  virtual fiber::WaitList& written() = 0;
};

// Owned by the composition root, outlives the node. Fibers of the server's scheduler only.
class AgentProcess {
 public:
  virtual ~AgentProcess() = default;
  // May suspend. What cannot be found out is missing and in `errors`.
  virtual HostInfo Host() = 0;
  // May suspend. Nothing when the machine does not tell.
  virtual std::optional<ProcessUse> Use() { return std::nullopt; }
  // Reads the configuration anew and applies what may change while the process runs; may suspend.
  // The error is fit to be sent to the client; nothing was changed then.
  virtual absl::Status Reload() = 0;
  // From now on, as text or, with `json`, an object a line; also of levels that the log itself does
  // not keep. ResourceExhausted when there are too many readers.
  virtual absl::StatusOr<std::unique_ptr<LogReader>> FollowLog(fiber::Scheduler&, LogLevel,
                                                               bool /*json*/) {
    return absl::UnimplementedError("this node has no log of its own");
  }
  // The services and checks of the configuration, as it was read last; null: there are none.
  virtual const agent::Definitions* definitions() const { return nullptr; }
};

// For a node without a process of its own, as in the simulator.
class NoProcess final : public AgentProcess {
 public:
  HostInfo Host() override {
    HostInfo host;
    host.errors.emplace_back("this server knows nothing of the machine that it runs on");
    return host;
  }
  absl::Status Reload() override {
    return absl::UnimplementedError("this server was started without a configuration to reload");
  }
};

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_AGENT_PROCESS_H_
