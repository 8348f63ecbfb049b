#include "cmd/agent/settings.h"

#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "cmd/agent/access.h"
#include "cmd/agent/dns_settings.h"
#include "cmd/agent/encryption.h"
#include "cmd/agent/http_settings.h"
#include "cmd/agent/mesh_settings.h"
#include "cmd/agent/security_settings.h"
#include "cmd/agent/telemetry_settings.h"
#include "cmd/agent/ui_settings.h"
#include "core/api/node.h"
#include "net/reactor/io_threads.h"

namespace konsul::agent {
namespace {

using flags::Kind;

Setting Of(flags::Flag flag, std::string key, Access access) {
  return {std::move(flag), std::move(key), std::move(access.apply), std::move(access.show)};
}

// A setting that may change while the agent runs.
template <typename Member>
Setting Live(Member Config::* member, flags::Flag flag, std::string key, Access access) {
  Setting setting = Of(std::move(flag), std::move(key), std::move(access));
  setting.adopt = [member](const Config& from, Config& to) { to.*member = from.*member; };
  return setting;
}

std::vector<Setting> MakeSettings() {
  return {
      Of({"dev", Kind::kBool, "",
          "Development mode: a single server on loopback, ready immediately. Data is kept in "
          "memory unless -data-dir is set."},
         "", Bool(&Config::dev)),
      Of({"server", Kind::kBool, "",
          "Run as a server, which replicates data and votes. Default: a client agent that forwards "
          "to the -retry-join servers."},
         "server", Bool(&Config::server)),
      Of({"node", Kind::kString, "NAME", "Node name. Default: the hostname."}, "node_name",
         NodeName()),
      Of({"node-id", Kind::kString, "UUID",
          "Unique catalog ID of this server or client agent. Default: generated and stored in "
          "-data-dir."},
         "node_id", NodeUuid()),
      Live(&Config::node_meta,
           {"node-meta", Kind::kList, "KEY:VALUE",
            "Node metadata for ?node-meta queries and filters. May be repeated."},
           "node_meta", NodeMeta()),
      Of({"segment", Kind::kString, "NAME",
          "Network segment of this node and its services. Default: the default segment."},
         "segment", SegmentName()),
      Of({"datacenter", Kind::kString, "NAME", "Datacenter name. Default: dc1."}, "datacenter",
         Text(&Config::datacenter)),
      Of({"bind", Kind::kString, "ADDR",
          "Bind address for cluster traffic: an IP, an interface, a template such as {{ "
          "GetPrivateIP }}, or 0.0.0.0 for all. Default: 127.0.0.1, or all if -retry-join or "
          "-advertise name other machines."},
         "bind_addr", Address(&Config::bind_addr)),
      Of({"advertise", Kind::kString, "ADDR",
          "Address advertised to other nodes, if not -bind: behind NAT, or with -bind=0.0.0.0."},
         "advertise_addr", Address(&Config::advertise_addr)),
      Of({"advertise-wan", Kind::kString, "ADDR",
          "Address advertised to other datacenters. Default: -advertise."},
         "advertise_addr_wan", Address(&Config::advertise_addr_wan)),
      Of({"serf-wan-bind", Kind::kString, "ADDR", "Bind address for WAN gossip. Default: -bind."},
         "serf_wan", Address(&Config::serf_wan)),
      Of({"serf-wan-port", Kind::kString, "PORT",
          "WAN gossip port of a server (UDP and TCP); -1 disables federation. Default: 8302, or a "
          "free port if that is in use."},
         "ports.serf_wan", Port(&Config::serf_wan_port)),
      Of({"retry-join-wan", Kind::kList, "ADDR",
          "A server of another datacenter to federate with, \"ADDR\" or \"ADDR:PORT\" (8302); "
          "retried until it responds. May be repeated."},
         "retry_join_wan", WanAddresses(&Config::retry_join_wan, 8302)),
      Of({"join-wan", Kind::kList, "ADDR", "Alias for -retry-join-wan."}, "start_join_wan",
         {WanAddresses(&Config::retry_join_wan, 8302).apply,
          [](const Config&) { return std::string("see retry_join_wan"); }}),
      Of({"retry-interval-wan", Kind::kString, "TIME",
          "Time between attempts of -retry-join-wan. Default: 5s."},
         "retry_interval_wan",
         ZeroIsDefault(Time(&Config::retry_interval_wan, 1ms, "a time such as 30s"))),
      Of({.name = ""}, "reconnect_timeout_wan",
         ZeroIsDefault(
             Time(&Config::reconnect_timeout_wan, 1s, "a time of a second or more, such as 72h"))),
      Of({"wan-gateway", Kind::kString, "ADDR:PORT",
          "This datacenter's SNI gateway, through which other datacenters reach its servers. Needs "
          "TLS."},
         "wan_gateway", WanAddresses(&Config::wan_gateway, 0)),
      Of({"primary-gateway", Kind::kList, "ADDR:PORT",
          "A gateway of primary_datacenter to federate through; needs -wan-gateway. May be "
          "repeated."},
         "primary_gateways", WanAddresses(&Config::primary_gateways, 0)),
      Of({.name = ""}, "translate_wan_addrs", Bool(&Config::translate_wan_addrs)),
      Of({"client", Kind::kString, "ADDR",
          "Space-separated HTTP listen addresses; 0.0.0.0 for all, unix:///FILE for a Unix socket. "
          "Default: 127.0.0.1."},
         "client_addr", ClientAddresses()),
      Of({.name = ""}, "addresses.http", ClientAddresses()),
      Of({.name = ""}, "unix_sockets.user", SocketUser()),
      Of({.name = ""}, "unix_sockets.group", SocketGroup()),
      Of({.name = ""}, "unix_sockets.mode", SocketMode()),
      Of({"bootstrap-expect", Kind::kString, "N",
          "Number of servers to wait for before bootstrapping a cluster; ignored afterwards. "
          "Default: join the -retry-join cluster."},
         "bootstrap_expect", Whole(&Config::bootstrap_expect, 0, 9)),
      Of({"bootstrap", Kind::kBool, "", "Alias for -bootstrap-expect=1."}, "bootstrap",
         Bool(&Config::bootstrap)),
      Of({"read-replica", Kind::kBool, "",
          "Run a server that replicates data and serves requests, but never votes."},
         "read_replica", Bool(&Config::read_replica)),
      Of({"non-voting-server", Kind::kBool, "", "Alias for -read-replica."}, "non_voting_server",
         Bool(&Config::read_replica)),
      Of({"retry-join", Kind::kList, "ADDR",
          "IP or hostname of a server to join, \"ADDR\" or \"ADDR:PORT\"; retried until it "
          "responds. May be repeated."},
         "retry_join", RetryJoin()),
      Of({"join", Kind::kList, "ADDR", "Alias for -retry-join."}, "start_join",
         {RetryJoin().apply, [](const Config&) { return std::string("see retry_join"); }}),
      Of({"join-secret-file", Kind::kString, "FILE",
          "File with the cluster's shared secret, required of peers on the server port. Default: "
          "none; any peer that reaches the port may join."},
         "join_secret_file", JoinSecretFile()),
      Of({"data-dir", Kind::kString, "DIR", "Data directory, one per agent. Created if missing."},
         "data_dir", Text(&Config::data_dir)),
      Of({"config-file", Kind::kList, "FILE",
          "HCL (.hcl), JSON (.json) or YAML (.yaml, .yml) config file with Consul's key names. May "
          "be repeated; later files take precedence."},
         "", {}),
      Of({"config-dir", Kind::kList, "DIR",
          "Load a directory's .hcl, .json, .yaml and .yml files in name order, after -config-file. "
          "May be repeated."},
         "", {}),
      Of({"config-format",
          Kind::kString,
          "FORMAT",
          "Format of all config files, regardless of extension.",
          {"hcl", "json"}},
         "", {}),
      Of({"hcl", Kind::kList, "TEXT",
          "Inline HCL, applied after the config files. May be repeated."},
         "", {}),
      Of({"auto-reload-config", Kind::kBool, "",
          "Reload when a config file, certificate or key changes."},
         "auto_reload_config", Bool(&Config::auto_reload_config)),
      Of({"pid-file", Kind::kString, "FILE",
          "PID file, removed on exit. Startup fails if it names a running konsul."},
         "pid_file", Text(&Config::pid_file)),
      Live(&Config::ca_file,
           {"ca-file", Kind::kString, "FILE",
            "CA certificates (PEM) for RPC and HTTPS. Health checks trust them in addition to the "
            "system's."},
           "tls.defaults.ca_file", CaFile()),
      Of({"http-port", Kind::kString, "PORT", "HTTP API port; -1 disables. Default: 8500."},
         "ports.http", Port(&Config::http_port)),
      Of({"server-port", Kind::kString, "PORT", "Server RPC port. Default: 8300."}, "ports.server",
         ZeroIsDefault(Whole(&Config::server_port, 1, 65535))),
      Of({"serf-lan-port", Kind::kString, "PORT",
          "Gossip port (UDP and TCP); -1 disables. Default: 8301, or a free port if that is in "
          "use."},
         "ports.serf_lan", Port(&Config::serf_lan_port)),
      Of({"encrypt", Kind::kString, "KEY",
          "Gossip encryption key shared by all members, from `konsulctl keygen`. Prefer a config "
          "file: other users can read process arguments."},
         "encrypt", Encrypt()),
      Of({"reconnect-timeout", Kind::kString, "TIME",
          "Time until a failed member is removed from the catalog. Default: 72h."},
         "reconnect_timeout",
         ZeroIsDefault(
             Time(&Config::reconnect_timeout, 1s, "a time of a second or more, such as 72h"))),
      Of({.name = ""}, "leave_on_terminate", Bool(&Config::leave_on_terminate)),
      Of({.name = ""}, "skip_leave_on_interrupt", Bool(&Config::skip_leave_on_interrupt)),
      Of({.name = ""}, "autopilot.cleanup_dead_servers", Bool(&Config::cleanup_dead_servers)),
      Of({.name = ""}, "autopilot.last_contact_threshold",
         ZeroIsDefault(Time(&Config::last_contact_threshold, 1ms, "a time such as 200ms"))),
      Of({.name = ""}, "autopilot.max_trailing_logs",
         Whole(&Config::max_trailing_logs, 0, 1'000'000'000)),
      Of({.name = ""}, "autopilot.min_quorum", Whole(&Config::min_quorum, 0, 9)),
      Of({.name = ""}, "autopilot.redundancy_zone_tag", Text(&Config::redundancy_zone_tag)),
      Of({.name = ""}, "autopilot.server_stabilization_time",
         Time(&Config::server_stabilization_time, 0s, "a time such as 10s")),
      Of({.name = ""}, "telemetry.prometheus_retention_time",
         Time(&Config::prometheus_retention_time, 0s, "a time such as 60s, or 0s for none")),
      Live(&Config::log_level,
           {"log-level", Kind::kString, "LEVEL",
            "Minimum log level: trace, debug, info, warn or error. Default: info."},
           "log_level", Level()),
      Of({"log-json", Kind::kBool, "", "Log in JSON format."}, "log_json", Bool(&Config::log_json)),
      Of({"log-file", Kind::kString, "FILE",
          "File or directory to log to, in addition to standard error."},
         "log_file", Text(&Config::log_file)),
      Of({"log-rotate-bytes", Kind::kString, "N",
          "Rotate the log at this size in bytes. Default: no limit."},
         "log_rotate_bytes", Whole(&Config::log_rotate_bytes, 0, UINT64_MAX)),
      Of({"log-rotate-duration", Kind::kString, "TIME",
          "Rotate the log at this age. Default: 24h."},
         "log_rotate_duration",
         ZeroIsDefault(
             Time(&Config::log_rotate_duration, 1s, "a time of a second or more, such as 24h"))),
      Of({"log-rotate-max-files", Kind::kString, "N",
          "Number of rotated logs to keep; -1 for none. Default, or 0: all."},
         "log_rotate_max_files", OldFiles()),
      Live(&Config::http_slow_request_ms,
           {"http-slow-request", Kind::kString, "MS",
            "Log HTTP requests slower than this many milliseconds, excluding blocking time; 0 "
            "disables. Default: 1000."},
           "http_config.slow_request_ms", Whole(&Config::http_slow_request_ms, 0, 3'600'000)),
      Of({"http-reply-memory", Kind::kString, "MB",
          "Total megabytes of unread responses above which large responses are refused with 429. "
          "Default, or 0: the lesser of 256 and an eighth of memory."},
         "http_config.reply_memory_mb", Whole(&Config::http_reply_memory_mb, 0, 1'000'000)),
      Of({"http-allowed-host", Kind::kList, "NAME",
          "Hostname (no port) that browsers may use for this server and whose pages may write to "
          "it. Needed only for public domains; other clients are unrestricted. May be repeated."},
         "http_config.allowed_hosts", Texts(&Config::http_allowed_hosts)),
      Live(&Config::http_max_conns_per_client,
           {"http-max-conns-per-client", Kind::kString, "N",
            "Maximum HTTP connections per client address, including waiting ones; 0 for no limit. "
            "Default: 200."},
           "limits.http_max_conns_per_client",
           Clamped(&Config::http_max_conns_per_client, 10'000'000,
                   "limits.http_max_conns_per_client")),
      Of({.name = ""}, "http_config.max_header_bytes",
         Clamped(&Config::http_max_header_bytes, 1 << 20, "http_config.max_header_bytes")),
      Of({.name = ""}, "limits.kv_max_value_size",
         Clamped(&Config::kv_max_value_size, api::kValueBytesMax, "limits.kv_max_value_size")),
      Of({.name = ""}, "limits.txn_max_req_len",
         Clamped(&Config::txn_max_req_len, api::kTxnBodyBytesMax, "limits.txn_max_req_len")),
      Of({.name = ""}, "event_retention", Time(&Config::event_retention, 0s, "a time such as 24h")),
      Of({.name = ""}, "session_ttl_min", Time(&Config::session_ttl_min, 0s, "a time such as 10s")),
      Live(&Config::check_output_max_size,
           {"check_output_max_size", Kind::kString, "N",
            "Bytes of check output to keep. Default and maximum: 4096."},
           "check_output_max_size",
           ZeroIsDefault(Clamped(&Config::check_output_max_size, 4096, "check_output_max_size"))),
      Live(&Config::discard_check_output, {.name = ""}, "discard_check_output",
           Bool(&Config::discard_check_output)),
      Of({"feature-level-max", Kind::kString, "N",
          "Hold the cluster at this feature level, so that an upgrade can be rolled back. Default: "
          "the highest that this version supports."},
         "feature_level_max", Whole(&Config::feature_level_max, 0, UINT32_MAX)),
      Of({"max-agents", Kind::kString, "N",
          "Client agents that may connect to this server, up to 50000. Default: an eighth of its "
          "file descriptors."},
         "limits.max_agents", Whole(&Config::max_agents, 0, 50'000)),
      Of({"io-threads", Kind::kString, "N",
          "Threads for socket calls and TLS, 0 to 16. Default: 0 with fewer than four cores, "
          "otherwise half the cores, at most 4."},
         "performance.io_threads", Whole(&Config::io_threads, 0, reactor::IoThreads::kCountMax)),
      Of({"raft-multiplier", Kind::kString, "N",
          "Raft timeout multiplier, 1 to 10. Higher values tolerate slow machines and networks but "
          "delay failover. Default: 1."},
         "performance.raft_multiplier", Whole(&Config::raft_multiplier, 1, 10)),
      Of({"raft-election-timeout", Kind::kString, "MS",
          "Election timeout in milliseconds, randomised up to 1.6 times this value. Default: 130."},
         "performance.raft_election_timeout_ms", Whole(&Config::election_timeout_ms, 10, 60000)),
      Of({"raft-heartbeat", Kind::kString, "MS",
          "Leader heartbeat interval in milliseconds; at most a third of the election timeout. "
          "Default: 25."},
         "performance.raft_heartbeat_ms", Whole(&Config::heartbeat_ms, 1, 20000)),
      Of({"clock-drift-max", Kind::kString, "PPM",
          "Maximum server clock drift in parts per million. Default-mode reads rely on it; 1000000 "
          "forces quorum reads. Default: 50000."},
         "performance.clock_drift_max_ppm", Whole(&Config::clock_drift_max_ppm, 0, 1'000'000)),
      Live(&Config::raft_snapshot_threshold,
           {"raft-snapshot-threshold", Kind::kString, "N",
            "Log entries between two snapshots. Default: 200000, or 64 to 256 MiB of entries."},
           "raft_snapshot_threshold", Whole(&Config::raft_snapshot_threshold, 0, 1'000'000'000)),
      Live(&Config::raft_trailing_logs,
           {"raft-trailing-logs", Kind::kString, "N",
            "Log entries kept after a snapshot for lagging followers. Default: 20000, up to 32 "
            "MiB."},
           "raft_trailing_logs", Whole(&Config::raft_trailing_logs, 0, 1'000'000'000)),
      Of({"enable-local-script-checks", Kind::kBool, "",
          "Enable script checks defined in config files."},
         "enable_local_script_checks", Bool(&Config::enable_local_script_checks)),
      Of({"enable-script-checks", Kind::kBool, "",
          "Enable all script checks, including those registered over HTTP. Any API caller can then "
          "run arbitrary programs."},
         "enable_script_checks", Bool(&Config::enable_script_checks)),
      Of({"external-checks", Kind::kList, "true|TARGET",
          "Share the checks of nodes with the metadata external-node=true. A TARGET such as "
          "10.0.0.0/8 or *.example.com restricts their addresses. May be repeated."},
         "external_checks", ExternalChecks()),
      Of({"restart-command", Kind::kList, "SERVICE=COMMAND",
          "Let remediation restart local instances of [NAMESPACE/]SERVICE with this shell command. "
          "May be repeated."},
         "restart_commands", RestartCommands()),
      Of({"disable-feature", Kind::kList, "NAME",
          "Turn off an optional feature: alerts, anomalies, edge, eureka, graphql, metering, "
          "portal, "
          "remediation or timeline. May be repeated."},
         "disable_features", DisabledFeatures()),
      Of({"check-password-file", Kind::kList, "FILE=TARGET",
          "Let external checks and checks registered over HTTP use this PasswordFile for addresses "
          "in TARGET. May be repeated."},
         "check_password_files", PasswordFiles()),
      Of({"enable-chaos", Kind::kBool, "",
          "Enable fault injection over HTTP. Any caller with operator:write can then stop this "
          "agent."},
         "enable_chaos", Bool(&Config::enable_chaos)),
  };
}

}  // namespace

std::string Setting::EnvironmentName() const {
  if (key.empty()) return "";
  return absl::StrCat("KONSUL_", absl::AsciiStrToUpper(absl::StrReplaceAll(key, {{".", "_"}})));
}

const std::vector<Setting>& Settings() {
  static const std::vector<Setting> settings = [] {
    std::vector<Setting> all = MakeSettings();
    for (Setting& each : DnsSettings()) all.push_back(std::move(each));
    for (Setting& each : HttpSettings()) all.push_back(std::move(each));
    for (Setting& each : UiSettings()) all.push_back(std::move(each));
    for (Setting& each : SecuritySettings()) all.push_back(std::move(each));
    for (Setting& each : MeshSettings()) all.push_back(std::move(each));
    for (Setting& each : EncryptionSettings()) all.push_back(std::move(each));
    for (Setting& each : TelemetrySettings()) all.push_back(std::move(each));
    return all;
  }();
  return settings;
}

}  // namespace konsul::agent
