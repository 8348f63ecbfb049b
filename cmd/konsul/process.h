// The running process as its node sees it: what machine it is on, and how its configuration is read
// anew.
#ifndef KONSUL_CMD_KONSUL_PROCESS_H_
#define KONSUL_CMD_KONSUL_PROCESS_H_

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "cmd/agent/config.h"
#include "cmd/agent/followed_log.h"
#include "core/api/agent_process.h"
#include "core/cluster/ui_host.h"
#include "core/env/fault_control.h"
#include "core/fiber/mutex.h"
#include "net/http/access_log.h"
#include "net/reactor/io_pool.h"
#include "net/ui/site.h"

namespace konsul::agent {

// Reads flags, files and environment as at the start. Blocks.
using ConfigLoader = std::function<absl::StatusOr<Config>()>;

// Outlives the node. Fibers only; what blocks is done by the I/O threads.
class Process final : public api::AgentProcess, public env::FaultTarget, public cluster::UiHost {
 public:
  Process(fiber::Scheduler& scheduler, reactor::IoPool& pool, FollowedLog& log,
          const Config& config, ConfigLoader load, std::string data_dir, env::FaultControl* faults);

  api::HostInfo Host() override;
  std::optional<api::ProcessUse> Use() override;
  absl::Status Reload() override;
  absl::StatusOr<std::unique_ptr<api::LogReader>> FollowLog(fiber::Scheduler& scheduler,
                                                            LogLevel level, bool json) override {
    return log_.Follow(scheduler, {.level = level, .json = json});
  }
  const Definitions* definitions() const override { return &config_.definitions; }
  env::FaultControl* faults() override { return faults_; }
  const record::Texts& dashboard_url_templates() const override {
    return config_.ui_dashboard_url_templates;
  }
  bool has_chaos_results() const override { return !config_.chaos_results_dir.empty(); }
  http::Response ChaosResults(const http::Request& request) override;
  // As node::Options::ui.
  std::optional<http::Response> Ui(const http::Request& request);
  const Config& config() const { return config_; }
  // Loads the files that a new configuration names, before it is taken over. May suspend.
  std::function<absl::Status(const Config&)> prepare;

  const http::AccessLogOptions& access_log() const { return access_log_; }

 private:
  void Apply();
  // Runs `work` on an I/O thread while holding `turn`. Requests thus cannot occupy all the threads,
  // which also write the Raft log.
  http::Response FromDisk(fiber::Mutex& turn, absl::FunctionRef<http::Response()> work);

  reactor::IoPool& pool_;
  FollowedLog& log_;
  Config config_;  // what is in force
  const ConfigLoader load_;
  const std::string data_dir_;
  env::FaultControl* const faults_;
  http::AccessLogOptions access_log_;
  const ui::Site site_;
  fiber::Mutex ui_turn_, results_turn_;
};

}  // namespace konsul::agent

#endif  // KONSUL_CMD_KONSUL_PROCESS_H_
