#include "cmd/konsul/process.h"

#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "cmd/agent/machine.h"
#include "cmd/agent/reload.h"
#include "cmd/agent/ui_settings.h"
#include "cmd/results/runs.h"

namespace konsul::agent {

Process::Process(fiber::Scheduler& scheduler, reactor::IoPool& pool, FollowedLog& log,
                 const Config& config, ConfigLoader load, std::string data_dir,
                 env::FaultControl* faults)
    : pool_(pool),
      log_(log),
      config_(config),
      load_(std::move(load)),
      data_dir_(std::move(data_dir)),
      faults_(faults),
      site_(UiOptionsOf(config), ui::Bundle()),
      ui_turn_(scheduler),
      results_turn_(scheduler) {
  Apply();
}

void Process::Apply() {
  log_.SetLevel(config_.log_level);
  access_log_.slow = std::chrono::milliseconds(config_.http_slow_request_ms);
}

api::HostInfo Process::Host() {
  return pool_.Run([&] { return ReadMachine("", data_dir_); });
}

std::optional<api::ProcessUse> Process::Use() {
  return pool_.Run([&] { return ReadProcess(""); });
}

http::Response Process::FromDisk(fiber::Mutex& turn, absl::FunctionRef<http::Response()> work) {
  if (!turn.Lock().ok()) return http::Response::Text(503, "The agent is shutting down");
  const fiber::MutexLock lock(turn);
  return pool_.Run(work);
}

http::Response Process::ChaosResults(const http::Request& request) {
  const std::string root = config_.chaos_results_dir;  // a reload may change it meanwhile
  return FromDisk(results_turn_, [&] { return results::RespondFrom(root, request); });
}

std::optional<http::Response> Process::Ui(const http::Request& request) {
  if (!site_.Serves(request.path)) return std::nullopt;
  const auto respond = [&] { return site_.Respond(request); };
  http::Response response = site_.reads_disk() ? FromDisk(ui_turn_, respond) : respond();
  // The operator's policy replaces ours, which a third-party UI may not run under.
  for (const auto& [name, value] : config_.http_policy.response_headers) {
    if (absl::EqualsIgnoreCase(name, ui::kPolicyHeader)) response.headers.Remove(name);
  }
  return response;
}

absl::Status Process::Reload() {
  absl::StatusOr<Config> wanted = pool_.Run([&] { return load_(); });
  if (const absl::Status ready = wanted.ok() ? prepare(*wanted) : wanted.status(); !ready.ok())
    wanted = ready;
  if (!wanted.ok()) {
    log_.Error("agent", "the configuration cannot be reloaded; nothing was changed",
               {{"error", wanted.status().message()}});
    return wanted.status();
  }
  const Changes changes = Adopt(*wanted, config_);
  config_.definitions = wanted->definitions;
  config_.watches = wanted->watches;
  for (const std::string& warning : wanted->warnings) {
    if (!absl::c_linear_search(config_.warnings, warning)) log_.Warn("config", warning);
  }
  config_.warnings = wanted->warnings;
  Apply();
  log_.Info("agent", "configuration reloaded");
  for (const std::string& change : changes.adopted) {
    log_.Info("agent", "a setting has changed", {{"setting", change}});
  }
  for (const std::string& change : changes.at_restart) {
    log_.Warn("agent", "a setting takes effect only after a restart", {{"setting", change}});
  }
  return absl::OkStatus();
}

}  // namespace konsul::agent
