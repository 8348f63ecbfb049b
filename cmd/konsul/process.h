// The running process as its node sees it: what machine it is on, and how its configuration is read
// anew.
#ifndef KONSUL_CMD_KONSUL_PROCESS_H_
#define KONSUL_CMD_KONSUL_PROCESS_H_

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "cmd/agent/config.h"
#include "cmd/agent/followed_log.h"
#include "core/api/agent_process.h"
#include "core/env/fault_control.h"
#include "net/http/access_log.h"
#include "net/reactor/io_pool.h"

namespace konsul::agent {

// Reads flags, files and environment as at the start. Blocks.
using ConfigLoader = std::function<absl::StatusOr<Config>()>;

// Outlives the node. Fibers only; what blocks is done by the I/O threads.
class Process final : public api::AgentProcess, public env::FaultTarget {
 public:
  Process(reactor::IoPool& pool, FollowedLog& log, const Config& config, ConfigLoader load,
          std::string data_dir, env::FaultControl* faults);

  api::HostInfo Host() override;
  std::optional<api::ProcessUse> Use() override;
  absl::Status Reload() override;
  absl::StatusOr<std::unique_ptr<api::LogReader>> FollowLog(fiber::Scheduler& scheduler,
                                                            LogLevel level, bool json) override {
    return log_.Follow(scheduler, {.level = level, .json = json});
  }
  const Definitions* definitions() const override { return &config_.definitions; }
  env::FaultControl* faults() override { return faults_; }
  const Config& config() const { return config_; }
  // Loads the files that a new configuration names, before it is taken over. May suspend.
  std::function<absl::Status(const Config&)> prepare;

  const http::AccessLogOptions& access_log() const { return access_log_; }

 private:
  void Apply();

  reactor::IoPool& pool_;
  FollowedLog& log_;
  Config config_;  // what is in force
  const ConfigLoader load_;
  const std::string data_dir_;
  env::FaultControl* const faults_;
  http::AccessLogOptions access_log_;
};

}  // namespace konsul::agent

#endif  // KONSUL_CMD_KONSUL_PROCESS_H_
