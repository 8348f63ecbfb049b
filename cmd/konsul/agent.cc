#include "cmd/konsul/agent.h"

#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <functional>
#include <iostream>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "cmd/agent/advice.h"
#include "cmd/agent/debug_config.h"
#include "cmd/agent/followed_log.h"
#include "cmd/agent/log_file.h"
#include "cmd/agent/machine.h"
#include "cmd/agent/pid_file.h"
#include "cmd/agent/security_settings.h"
#include "cmd/agent/tables_seal.h"
#include "cmd/agent/watched_files.h"
#include "cmd/flags/read_file.h"
#include "cmd/konsul/agent_limit.h"
#include "cmd/konsul/chaos.h"
#include "cmd/konsul/identity.h"
#include "cmd/konsul/security.h"
#include "cmd/konsul/server_search.h"
#include "cmd/konsul/service_manager.h"
#include "cmd/node/agent.h"
#include "cmd/node/node.h"
#include "core/base/status.h"
#include "core/catalog/alive.h"
#include "core/env/named_network.h"
#include "core/fiber/scheduler.h"
#include "net/egress/proxies.h"
#include "net/reactor/io_threads.h"
#include "net/reactor/names.h"
#include "net/reactor/programs.h"
#include "net/reactor/real_world.h"
#include "net/tls/client.h"

namespace konsul::agent {
namespace {

std::optional<std::string> Variable(const std::string& name) {
  const char* value = std::getenv(name.c_str());
  return value == nullptr ? std::nullopt : std::optional<std::string>(value);
}

raft::Options RaftOptions(const Config& config) {
  raft::Options options;
  if (config.election_timeout_ms > 0) {
    options.election_timeout = config.election_timeout_ms * 1ms;
    options.heartbeat_interval = options.election_timeout / 4;
    options.lease_promise = options.election_timeout / 2;
  }
  if (config.heartbeat_ms > 0) options.heartbeat_interval = config.heartbeat_ms * 1ms;
  options.clock_drift_max_ppm = config.clock_drift_max_ppm;
  return options.SlowedBy(config.raft_multiplier);
}

node::WanOptions WanOptions(const Config& config) {
  // Servers that share a machine may have 8302 as another port, from before there was a WAN.
  const auto is_sibling = [&](const env::Endpoint& each) {
    return (each.host == "127.0.0.1" || each.host == "localhost") &&
           each.port != config.server_port;
  };
  const bool shared = config.server_port != Config().server_port ||
                      std::ranges::any_of(config.retry_join, is_sibling) ||
                      (config.bootstrap_expect != 1 && config.retry_join.empty());
  const bool local = shared && config.bind_addr == "127.0.0.1" && config.serf_wan.empty() &&
                     config.retry_join_wan.empty() &&
                     AclOptionsOf(config).primary_datacenter.empty();
  return {.port = config.serf_wan_port,
          .any_port = local,
          .host = config.serf_wan,
          .retry_join = config.retry_join_wan,
          .retry_interval = config.retry_interval_wan,
          .reconnect_timeout = config.reconnect_timeout_wan,
          .gateway = config.wan_gateway.empty() || config.serf_wan_port < 0
                         ? std::nullopt
                         : std::optional(config.wan_gateway.back()),
          .primary_gateways = config.primary_gateways,
          .translates = config.translate_wan_addrs};
}

node::Options NodeOptions(const Config& config, const env::Env& env) {
  node::Options options;
  AddSecurityOptions(config, options);
  options.settings.Set(config.encryption_keys);
  options.settings.Set(config.telemetry);
  options.settings.Set(egress::Proxies::Read(std::getenv));
  options.name = config.node_name;
  options.node_id = config.node_id;
  options.watches = config.watches;
  options.http_policy = config.http_policy;
  options.value_bytes_max = config.kv_max_value_size;
  options.txn_bytes_max = config.txn_max_req_len;
  options.http_header_bytes_max = config.http_max_header_bytes;
  options.event_retention = config.event_retention;
  if (config.session_ttl_min > 0s) options.session_ttl_min = config.session_ttl_min;
  options.check_output_max = config.discard_check_output ? 0 : config.check_output_max_size;
  options.level_max = std::min(options.level_max, config.feature_level_max);
  options.docker_host = Variable("DOCKER_HOST").value_or("");
  options.debug_config = DebugConfig(config);
  options.runtime = RuntimeStats();
  options.server_address = config.ServerAddress();
  options.advertised_host = config.advertise_addr;
  options.advertised_wan = config.advertise_addr_wan;
  options.wan = WanOptions(config);
  options.mesh = config.mesh;
  options.mesh.ipv6 = absl::StrContains(config.advertise_addr + config.bind_addr, ':');
  options.http = config.HttpAddresses();
  options.dns_addresses = config.DnsAddresses();
  options.dns_port_chosen = config.dns_port != 0;
  options.dns = config.dns;
  options.http_hosts = config.http_allowed_hosts;
  options.http_max_conns_per_client = config.http_max_conns_per_client;
  options.datacenter = config.datacenter;
  options.meta = config.node_meta;
  if (!config.segment.empty()) options.meta[catalog::kSegmentMeta] = config.segment;
  options.external = {config.external_checks, config.external_targets,
                      SecurityValue(config, "acl.tokens.external_checks")};
  if (config.external_checks) options.meta[agent::kExternalRunnerMeta] = "true";
  options.disabled_features.assign(config.disabled_features.begin(),
                                   config.disabled_features.end());
  options.restart_commands = config.restart_commands;
  options.password_files = config.check_password_files;
  options.version = KONSUL_VERSION;
  options.bootstrap_expect = config.bootstrap_expect;
  options.read_replica = config.read_replica;
  options.retry_join = config.retry_join;
  options.retry_join.insert(options.retry_join.end(), config.retry_join_gossip.begin(),
                            config.retry_join_gossip.end());
  options.join_secret = config.join_secret;
  options.gossip_port = config.serf_lan_port;
  options.gossip_key = config.encrypt;
  options.reconnect_timeout = config.reconnect_timeout;
  options.prometheus_retention_time = config.prometheus_retention_time;
  options.autopilot = {.cleanup_dead_servers = config.cleanup_dead_servers,
                       .last_contact_threshold = config.last_contact_threshold,
                       .max_trailing_logs = config.max_trailing_logs,
                       .min_quorum = config.min_quorum,
                       .server_stabilization_time = config.server_stabilization_time,
                       .redundancy_zone_tag = config.redundancy_zone_tag};
  // An answer may take longer where all times are longer.
  const Duration usual = server::AutopilotConfig().last_contact_threshold;
  if (config.last_contact_threshold == usual) {
    options.autopilot.last_contact_threshold *= config.raft_multiplier;
  }
  options.raft = RaftOptions(config);
  if (config.raft_snapshot_threshold > 0) {
    options.snapshots.entries_max = config.raft_snapshot_threshold;
    options.snapshots.trailing_entries =
        std::min(options.snapshots.trailing_entries, config.raft_snapshot_threshold / 10);
  }
  if (config.raft_trailing_logs > 0) {
    options.snapshots.trailing_entries = config.raft_trailing_logs;
  }
  options.timeout_factor = config.raft_multiplier;
  // Twice an eighth of a small machine's memory, or container's, is for clients; the rest for the
  // tables' pages, the log, and other servers.
  if (const uint64_t memory = agent::MemoryLimit(""); memory > 0) {
    options.request_bytes_max = std::min<size_t>(options.request_bytes_max, memory / 8);
    options.reply_bytes_max = std::min<size_t>(options.reply_bytes_max, memory / 8);
  }
  if (config.http_reply_memory_mb > 0) {
    options.reply_bytes_max = size_t{config.http_reply_memory_mb} << 20;
  }
  if (config.data_dir.empty()) {
    // All of it is memory, which others want, too.
    options.wal_segment_bytes = 4 << 20;
    options.snapshots.bytes_max = 16 << 20;
    options.snapshots.trailing_bytes = 4 << 20;
  } else {
    options.tables_path = absl::StrCat(env.disk.root(), "/tables");
  }
  return options;
}

ServerSearch::Entries LanEntries(const Config& config) {
  return {.hosts = config.retry_join,
          .clouds = config.retry_join_clouds,
          .cloud_port = config.server_port,
          .own = {config.ServerAddress(), {config.advertise_addr, config.server_port}}};
}

// One wish to stop may come as several signals: Ctrl-C reaches all processes of a terminal, and
// those that started this one pass it on.
constexpr Duration kSameWish = 500ms;

// Has the node reload its configuration at SIGHUP, and stop at the first other signal; ends the
// process when it is told again.
void WatchSignals(reactor::RealWorld& world, Logger& logger, const Config& config,
                  node::Signal& reload, node::Stop& stop, const std::function<void()>& on_stop) {
  absl::StatusOr<int> signal = world.NextSignal();
  for (; signal.ok() && *signal == SIGHUP; signal = world.NextSignal()) reload.Request();
  if (!signal.ok()) return;
  const Instant told = world.clock().Now();
  logger.Info("agent", "stopping", {{"signal", *signal == SIGINT ? "SIGINT" : "SIGTERM"}});
  on_stop();
  const bool leaves =
      *signal == SIGINT ? config.leaves_on_interrupt() : config.leaves_on_terminate();
  leaves ? stop.Request() : stop.RequestPause();
  do signal = world.NextSignal();
  while (signal.ok() && (*signal == SIGHUP || world.clock().Now() < told + kSameWish));
  if (signal.ok()) {
    logger.Warn("agent", "second signal; exiting immediately");
    _exit(kExitFailure);
  }
}

// Requests a reload once changed files have been stable for an interval: a certificate and its key
// are written one after the other.
void WatchFiles(reactor::RealWorld& world, const env::Env& env, const Process& process,
                node::Signal& reload) {
  const auto version = [&] {
    const std::vector<std::string> paths = WatchedPaths(process.config());
    return world.io_pool().Run([&] { return VersionOfFiles(paths); });
  };
  std::string loaded = version(), last = loaded;
  while (env.Sleep(1s).ok()) {
    const std::string before = std::exchange(last, version());
    if (last != before || last == loaded) continue;
    loaded = last;
    env.logger.Info("agent", "files have changed; reloading (auto_reload_config)");
    reload.Request();
  }
}

// Without them, a machine in maintenance would get traffic.
void WarnOfConsulState(const env::Env& env) {
  const auto has_files = [&](const char* folder) {
    return !env.disk.List(folder).value_or(std::vector<std::string>()).empty();
  };
  if (has_files("agent") || !(has_files("services") || has_files("checks"))) return;
  env.logger.Warn("agent",
                  "Consul's API registrations and maintenance mode are not imported; run "
                  "`konsulctl migrate services` with the data directory");
}

// On a fiber.
absl::Status RunNode(reactor::RealWorld& world, const env::Env& env, Process& process,
                     node::Options options, const Config& config, faults::FaultyEnv* faulty) {
  node::Signal reload(world.scheduler());
  node::Stop stop(world.scheduler());
  options.reload = &reload;
  options.stop = &stop;
  options.process = &process;
  options.access_log = &process.access_log();
  options.descriptors = world.descriptors();
  if (config.server) {
    KONSUL_ASSIGN_OR_RETURN(options.max_agents, AgentLimit(config.max_agents, options.descriptors));
  } else if (config.max_agents > 0) {
    env.logger.Warn("config", "limits.max_agents applies only to servers");
  }
  WarnOfConsulState(env);
  const ServiceManager manager;
  options.on_serving = [&] { manager.Tell("READY=1"); };
  fiber::Group signals(world.scheduler());
  signals.Spawn("signals", [&] {
    WatchSignals(world, env.logger, config, reload, stop, [&] {
      manager.Tell("STOPPING=1");
      // A frozen clock or a stalled disk would hold up the shutdown.
      if (faulty != nullptr) faulty->HealAll();
    });
  });
  if (config.auto_reload_config) {
    signals.Spawn("watch-files", [&] { WatchFiles(world, env, process, reload); });
  }
  signals.Spawn("watchdog", [&] { manager.KeepAlive(env); });
  return config.server ? node::Run(env, options) : node::RunAgent(env, options);
}

absl::Status Start(const Config& config, const ConfigLoader& reload, reactor::RealWorld& world,
                   FollowedLog& logger, const faults::FaultPtr& killed_by) {
  const absl::StatusOr<env::Env> made = config.data_dir.empty()
                                            ? world.MakeMemoryEnv(logger)
                                            : world.MakeEnv(config.data_dir, logger);
  KONSUL_RETURN_IF_ERROR(made.status());
  std::optional<Chaos> chaos;
  faults::FaultyEnv* const faulty =
      config.enable_chaos ? &chaos.emplace(*made, world.reactor(), killed_by).faults() : nullptr;
  const env::Env& machine = faulty == nullptr ? *made : faulty->env();
  // Behind the data directory, which many have it in.
  std::unique_ptr<PidFile> pid_file;
  if (!config.pid_file.empty()) {
    KONSUL_ASSIGN_OR_RETURN(pid_file, PidFile::Create(config.pid_file));
  }
  reactor::RealNames names(world.reactor());
  env::NamedNetwork network(machine.clock, machine.network, names);
  const env::Env env{machine.clock,   network,           machine.disk,  machine.random,
                     machine.secrets, machine.scheduler, machine.logger};
  for (const std::string& warning : config.warnings) logger.Warn("config", warning);
  logger.Info("agent", "starting",
              {{"version", KONSUL_VERSION},
               {"node", config.node_name},
               {"data_dir", env.disk.root()},
               {"io_threads", config.io_threads},
               {"pid", getpid()}});
  node::Options options = NodeOptions(config, env);
  options.names = &names;
  const auto run_aside = [&](const std::function<void()>& work) {
    world.io_pool().Run([&] { return work(), true; });
  };
  KONSUL_ASSIGN_OR_RETURN(const std::unique_ptr<Security> security,
                          Security::Open(env, config, run_aside));
  security->Attach(config, options);
  const auto read = [&](const std::string& path) {
    return world.io_pool().Run([&]() -> std::optional<std::string> {
      const absl::StatusOr<std::string> text = flags::ReadFile(path);
      return text.ok() ? std::optional(*text) : std::nullopt;
    });
  };
  options.read_password = [&](const std::string& path) {
    return world.io_pool().Run([&] { return flags::ReadFile(path, 4096); });
  };
  const cloud::Web web = {
      env, security->client(), {Variable, read, options.settings.Get<egress::Proxies>()}};
  reactor::RealPrograms programs(world.reactor(), world.io_pool());
  if (config.enable_script_checks || config.enable_local_script_checks) {
    options.programs = &programs;
    options.programs_of_clients = config.enable_script_checks;
  }
  Process process(world.scheduler(), world.io_pool(), logger, config, reload,
                  config.data_dir.empty() ? "/" : env.disk.root(), faulty);
  process.prepare = [&](const Config& next) { return security->Reload(next); };
  options.reloaded = [&] { return NodeOptions(process.config(), env); };
  options.watch_programs = &programs;
  IdentityProgram identity(env, programs);
  options.identity_helper = &identity;
  options.ui = [&](const http::Request& request) { return process.Ui(request); };
  options.sample_memory = [&] { return world.io_pool().Run([] { return ReadResidentBytes(""); }); };
  absl::Status result;
  const bool has_tables = config.server && !options.tables_path.empty();
  if (has_tables) options.boot_id = UnsealTables(options.tables_path, env.random.Fork("tables"));
  world.Run([&] {
    ServerSearch lan(web, names, LanEntries(config));
    ServerSearch wan(web, names, {config.retry_join_wan, config.retry_join_wan_clouds, 8302});
    options.find_servers = lan.Finder();
    options.wan.find = wan.Finder();
    result = RunNode(world, env, process, options, config, faulty);
    if (faulty != nullptr) faulty->Stop();
  });
  if (has_tables && result.ok() && !config.encryption_keys.current &&
      !SealTables(options.tables_path, options.boot_id)) {
    logger.Warn("tables", "cannot sync the tables; the next start rebuilds them from the log");
  }
  return result;
}

// Null: there is to be none.
absl::StatusOr<std::unique_ptr<LogFile>> OpenLogFile(const env::Clock& clock,
                                                     const Config& config) {
  if (config.log_file.empty()) return nullptr;
  return LogFile::Open(clock, {.path = config.log_file,
                               .rotate_bytes = config.log_rotate_bytes,
                               .rotate_after = config.log_rotate_duration,
                               .files_max = config.log_rotate_max_files});
}

}  // namespace

int RunAgent(const Config& config, const ConfigLoader& reload) {
  const faults::FaultPtr killed_by = config.enable_chaos ? AwaitRestart() : nullptr;
  reactor::RealWorld world(
      {.signals = {SIGINT, SIGTERM, SIGHUP},
       .socket_files = {
           .user = config.socket_user, .group = config.socket_group, .mode = config.socket_mode}});
  world.reactor().io_threads().Start(config.io_threads);
  const LogOptions log_options{.level = config.log_level, .json = config.log_json};
  const absl::StatusOr<std::unique_ptr<LogFile>> file = OpenLogFile(world.clock(), config);
  LogOutput output;
  if (file.ok() && *file != nullptr) {
    output = [&file = **file](absl::string_view line) {
      std::cerr << line;
      file.Write(line);
    };
  }
  FollowedLog logger(world.clock(), MakeLogger(world.clock(), log_options, output));
  const absl::Status status =
      file.ok() ? Start(config, reload, world, logger, killed_by) : file.status();
  if (!status.ok()) {
    std::string advice = Advice(status, config);
    logger.Error("agent", advice.empty() ? std::string(status.message())
                                         : absl::StrCat(status.message(), ": ", advice));
    return kExitFailure;
  }
  logger.Info("agent", "stopped");
  return kExitClean;
}

}  // namespace konsul::agent
