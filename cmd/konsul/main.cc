// konsul: the agent. Everything of substance is in cmd/agent and cmd/node.
#include <malloc.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <initializer_list>
#include <iostream>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/time/clock.h"
#include "cmd/agent/config.h"
#include "cmd/agent/encryption.h"
#include "cmd/agent/secure.h"
#include "cmd/flags/flags.h"
#include "cmd/flags/nearest.h"
#include "cmd/flags/variables.h"
#include "cmd/konsul/agent.h"
#include "cmd/konsul/recover.h"
#include "cmd/konsul/security.h"
#include "core/base/status.h"
#include "net/tls/client.h"

namespace konsul {
namespace {

constexpr char kUsage[] =
    R"(Usage: konsul COMMAND [FLAGS]

  agent     run a server or client agent; try `konsul agent -dev`
  validate  check config files for errors and ignored settings
  recover   force a new Raft configuration after permanent quorum loss; dangerous
  version   print the version

`konsul agent -h` lists the flags. Use konsulctl to manage a running agent;
konsul also accepts its commands.
)";

constexpr char kAgentUsage[] =
    R"(Usage: konsul agent -dev
       konsul agent -server -data-dir=DIR -bootstrap-expect=N [FLAGS]
       konsul agent -data-dir=DIR -retry-join=ADDR [FLAGS]

Runs a Konsul server until SIGINT or SIGTERM. Without -server, runs a client
agent, which serves the same HTTP API and forwards requests to a server. Three
servers on one machine:

  konsul agent -server -node=n1 -bind=127.0.0.1 -client=127.0.0.1 \
      -bootstrap-expect=3 -data-dir=/tmp/n1
  konsul agent -server -node=n2 -bind=127.0.0.2 -client=127.0.0.2 \
      -bootstrap-expect=3 -retry-join=127.0.0.1 -data-dir=/tmp/n2
  konsul agent -server -node=n3 -bind=127.0.0.3 -client=127.0.0.3 \
      -bootstrap-expect=3 -retry-join=127.0.0.1 -data-dir=/tmp/n3

Write flags as -node n2, -node=n2 or --node=n2. Config files use Consul's key
names, e.g. {"node_name": "n2", "ports": {"http": 8501}}, as do environment
variables: KONSUL_NODE_NAME, KONSUL_PORTS_HTTP (lists are comma-separated).
Flags override files, which override the environment.

SIGHUP, PUT /v1/agent/reload and -auto-reload-config reread the files and apply
services, checks, watches, TLS files and settings, acl.tokens, DNS settings
(except port and address), log_level, node_meta, ca_file, check_output_max_size,
discard_check_output, raft_snapshot_threshold, raft_trailing_logs,
limits.http_max_conns_per_client and, in http_config, slow_request_ms,
block_endpoints, allow_write_http_from and response_headers. The agent logs each
changed setting that needs a restart.

Exit codes: 0 stopped by a signal, 1 startup or runtime failure, 2 usage error.

Flags:
)";

std::optional<std::string> Environment(const std::string& name) {
  const char* value = std::getenv(name.c_str());
  return value == nullptr ? std::nullopt : std::optional<std::string>(value);
}

std::string MachineName() {
  char name[129] = "";
  if (gethostname(name, sizeof(name) - 1) != 0 || name[0] == '\0') return "konsul";
  return name;
}

// Of the whole process, until its end.
void HoldBack(std::initializer_list<int> signals) {
  sigset_t set;
  sigemptyset(&set);
  for (const int number : signals) sigaddset(&set, number);
  pthread_sigmask(SIG_BLOCK, &set, nullptr);
}

int UsageError(absl::string_view message) {
  std::cerr << "konsul agent: " << message << "\n`konsul agent -h` lists all flags.\n";
  return agent::kExitUsage;
}

int Agent(const std::vector<std::string>& args) {
  absl::StatusOr<flags::Parsed> parsed = flags::Parse(agent::AgentFlags(), args);
  if (!parsed.ok()) return UsageError(parsed.status().message());
  if (parsed->help) {
    std::cout << kAgentUsage << flags::Help(agent::AgentFlags());
    return agent::kExitClean;
  }
  // Whoever starts an agent and changes its files may ask at once for a reload. That waits until
  // the agent can hear it, and does not end the process.
  HoldBack({SIGHUP});
  bool at_start = true;
  std::optional<absl::StatusOr<crypt::Keys>> encryption_keys;
  const auto load = [&]() -> absl::StatusOr<agent::Config> {
    KONSUL_ASSIGN_OR_RETURN(agent::Config config,
                            agent::LoadConfig(*parsed, Environment, MachineName()));
    // Once, and before anything writes to the data directory.
    if (!encryption_keys) encryption_keys = agent::LoadEncryptionKeys(config);
    KONSUL_ASSIGN_OR_RETURN(config.encryption_keys, *encryption_keys);
    KONSUL_RETURN_IF_ERROR(agent::PrepareSecure(config, {absl::GetCurrentTimeNanos()}, at_start));
    for (const auto& [flag, values] : parsed->values) {
      if (flag != "config-file" && flag != "config-dir") continue;
      config.config_paths.insert(config.config_paths.end(), values.begin(), values.end());
    }
    return config;
  };
  absl::StatusOr<agent::Config> config = load();
  at_start = false;
  if (encryption_keys && !encryption_keys->ok()) {
    // Not a usage error: a service manager should retry while Vault is unavailable.
    std::cerr << "konsul agent: " << config.status().message() << "\nNo file was changed.\n";
    return agent::kExitFailure;
  }
  if (!config.ok()) return UsageError(config.status().message());
  std::vector<std::string> variables = agent::AgentVariables();
  for (std::string& each : flags::ClientVariables()) variables.push_back(std::move(each));
  for (std::string& each : flags::Misspelt(flags::VariablesSet(), variables)) {
    config->warnings.push_back(std::move(each));
  }
  // The agent hears these, too. One that comes when it has stopped in good order changes nothing.
  HoldBack({SIGINT, SIGTERM});
  return agent::RunAgent(*config, load);
}

// Of files and directories, as `konsul agent` would read them.
int Validate(const std::vector<std::string>& args) {
  const std::vector<flags::Flag> flags = {
      {"quiet", flags::Kind::kBool, "", "Print only errors, not warnings.", {}},
      {"config-format",
       flags::Kind::kString,
       "FORMAT",
       "Format of all config files, regardless of extension.",
       {"hcl", "json"}}};
  absl::StatusOr<flags::Parsed> parsed = flags::Parse(flags, args);
  if (parsed.ok() && parsed->help) {
    std::cout << "Usage: konsul validate [FLAGS] FILE|DIR...\n\nFlags:\n" << flags::Help(flags);
    return agent::kExitClean;
  }
  if (!parsed.ok() || parsed->positional.empty()) {
    std::cerr << "konsul validate: "
              << (parsed.ok() ? "name a config file or a directory of them"
                              : parsed.status().message())
              << "\n";
    return agent::kExitUsage;
  }
  flags::Parsed files;
  files.values["config-file"] = parsed->positional;
  if (parsed->Has("config-format")) {
    files.values["config-format"] = {parsed->Get("config-format")};
  }
  absl::Status incomplete;
  absl::StatusOr<agent::Config> config =
      agent::LoadConfig(files, Environment, MachineName(), &incomplete);
  if (const absl::Status tls =
          config.ok() ? agent::CheckSecurityFiles(*config, {absl::GetCurrentTimeNanos()})
                      : config.status();
      !tls.ok())
    config = tls;
  if (config.ok()) {
    const auto keyring = keys::Keyring::Open(config->encryption);
    // Validation contacts no Vault.
    const absl::Status key_files =
        keyring.ok() && config->server && config->encryption.vault.address.empty()
            ? agent::FindDirectoryKey(*keyring, config->data_dir).status()
            : keyring.status();
    if (!key_files.ok()) config = key_files;
  }
  if (!config.ok()) {
    std::cerr << "Config validation failed: " << config.status().message() << "\n";
    return agent::kExitFailure;
  }
  if (parsed->GetBool("quiet")) return agent::kExitClean;
  for (const std::string& warning : config->warnings) std::cerr << "Warning: " << warning << "\n";
  if (!incomplete.ok()) {
    std::cerr << "Warning: this alone does not start an agent: " << incomplete.message() << "\n";
  }
  std::cout << "Configuration is valid!\n";
  return agent::kExitClean;
}

int Version(const std::vector<std::string>& args) {
  absl::StatusOr<flags::Parsed> parsed = flags::Parse(
      {{"format", flags::Kind::kString, "FORMAT", "pretty or json", {"pretty", "json"}}}, args);
  if (!parsed.ok()) {
    std::cerr << "konsul version: " << parsed.status().message() << "\n";
    return agent::kExitUsage;
  }
  if (parsed->Get("format") == "json") {
    std::cout << R"({"Version":")" << KONSUL_VERSION << R"("})" << "\n";
  } else {
    std::cout << "Konsul v" << KONSUL_VERSION << "\n";
  }
  return agent::kExitClean;
}

// All other commands, for those who are used to one program: in its place, when it is installed
// beside this one. Returns when it is not.
void RunKonsulctl(const std::vector<std::string>& args) {
  std::error_code error;
  const std::filesystem::path self = std::filesystem::read_symlink("/proc/self/exe", error);
  if (error) return;
  const std::string program = self.parent_path() / "konsulctl";
  std::vector<char*> words = {const_cast<char*>("konsulctl")};
  for (const std::string& each : args) words.push_back(const_cast<char*>(each.c_str()));
  words.push_back(nullptr);
  execv(program.c_str(), words.data());
}

int Main(const std::vector<std::string>& args) {
  std::string command = args.empty() ? "" : args[0];
  if (command == "agent") return Agent({args.begin() + 1, args.end()});
  if (command == "recover") return agent::RunRecover({args.begin() + 1, args.end()});
  if (command == "validate") return Validate({args.begin() + 1, args.end()});
  if (command == "version") return Version({args.begin() + 1, args.end()});
  if (command == "-v" || command == "-version" || command == "--version") return Version({});
  if (command == "-h" || command == "-help" || command == "--help" || command == "help") {
    std::cout << kUsage;
    return agent::kExitClean;
  }
  // Without `recover`: no typing error may become the advice to do that.
  const std::vector<std::string> own = {"agent", "validate", "version"};
  const bool is_own =
      command.empty() || command[0] == '-' || !flags::Nearest(command, own, 1).empty();
  if (!is_own) RunKonsulctl(args);
  if (command.empty()) {
    std::cerr << kUsage;
    return agent::kExitUsage;
  }
  std::cerr << "konsul: unknown command \"" << command << "\"" << flags::DidYouMean(command, own)
            << "\nRun `konsul -h` to list the commands"
            << (is_own ? "" : "; konsulctl, which has more, is not beside this program") << ".\n";
  return agent::kExitUsage;
}

}  // namespace
}  // namespace konsul

int main(int argc, char** argv) {
#ifdef M_MXFAST
  // glibc merges its fast bins all at once, in some later call. After a large request, that held
  // the event loop for 50 ms. Its per-thread cache still serves small blocks.
  mallopt(M_MXFAST, 0);
#endif
  return konsul::Main(std::vector<std::string>(argv + 1, argv + argc));
}
