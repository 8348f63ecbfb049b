#include "cmd/agent/settings.h"

#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "cmd/agent/access.h"
#include "cmd/agent/dns_settings.h"
#include "cmd/agent/http_settings.h"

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
          "Development: one server on loopback that serves at once. Its data is in memory and goes "
          "with it, unless -data-dir names a directory."},
         "", Bool(&Config::dev)),
      Of({"server", Kind::kBool, "",
          "Be a server: hold a copy of the data and vote. Without it, an agent that asks the "
          "servers of -retry-join."},
         "server", Bool(&Config::server)),
      Of({"node", Kind::kString, "NAME", "Name of this node. Default: the machine's name."},
         "node_name", NodeName()),
      Of({"node-id", Kind::kString, "UUID",
          "ID of this node in the catalog, which no other may have. Servers make one themselves. "
          "Default: one that is kept in -data-dir."},
         "node_id", NodeUuid()),
      Live(&Config::node_meta,
           {"node-meta", Kind::kList, "KEY:VALUE",
            "What else the catalog is to know of this node, to be asked for with ?node-meta and "
            "filters. May be repeated."},
           "node_meta", NodeMeta()),
      Of({"datacenter", Kind::kString, "NAME", "The datacenter that it is in. Default: dc1."},
         "datacenter", Text(&Config::datacenter)),
      Of({"bind", Kind::kString, "ADDR",
          "Address for the others: numeric, an interface, a template such as {{ GetPrivateIP }}, "
          "or 0.0.0.0 for all. Default: 127.0.0.1, or all when -retry-join or -advertise name "
          "other machines."},
         "bind_addr", Address(&Config::bind_addr)),
      Of({"advertise", Kind::kString, "ADDR",
          "Address that others are told, where it is not that of -bind: behind NAT, or with "
          "-bind=0.0.0.0."},
         "advertise_addr", Address(&Config::advertise_addr)),
      Of({"advertise-wan", Kind::kString, "ADDR",
          "Address that the catalog has for other datacenters (TaggedAddresses). Default: that of "
          "-advertise."},
         "advertise_addr_wan", Address(&Config::advertise_addr_wan)),
      Of({"client", Kind::kString, "ADDR",
          "Address on which HTTP is served, or several with spaces between; 0.0.0.0 for all, "
          "unix:///FILE for a unix socket. Default: 127.0.0.1."},
         "client_addr", ClientAddresses()),
      Of({.name = ""}, "addresses.http", ClientAddresses()),
      Of({.name = ""}, "unix_sockets.user", SocketUser()),
      Of({.name = ""}, "unix_sockets.group", SocketGroup()),
      Of({.name = ""}, "unix_sockets.mode", SocketMode()),
      Of({"bootstrap-expect", Kind::kString, "N",
          "How many servers begin a new cluster. It is formed once that many have found each "
          "other; afterwards the number is not looked at again. Without it, this server joins the "
          "cluster of -retry-join."},
         "bootstrap_expect", Whole(&Config::bootstrap_expect, 0, 9)),
      Of({"bootstrap", Kind::kBool, "", "The same as -bootstrap-expect=1."}, "bootstrap",
         Bool(&Config::bootstrap)),
      Of({"retry-join", Kind::kList, "ADDR",
          "Another server, \"ADDR\" or \"ADDR:PORT\", by address or name; tried until it answers. "
          "May be repeated."},
         "retry_join", RetryJoin()),
      Of({"join", Kind::kList, "ADDR", "The same as -retry-join."}, "start_join",
         {RetryJoin().apply, [](const Config&) { return std::string("see retry_join"); }}),
      Of({"join-secret-file", Kind::kString, "FILE",
          "A file with a secret that all servers of the cluster share. Who does not have it is "
          "refused at the server port. Default: none, and whoever reaches the port may join."},
         "join_secret_file", JoinSecretFile()),
      Of({"data-dir", Kind::kString, "DIR",
          "Where this server keeps its data. Made when missing. One directory per server."},
         "data_dir", Text(&Config::data_dir)),
      Of({"config-file", Kind::kList, "FILE",
          "An HCL (.hcl), JSON (.json) or YAML (.yaml, .yml) file with settings under Consul's key "
          "names. May be repeated; later files win."},
         "", {}),
      Of({"config-dir", Kind::kList, "DIR",
          "All .hcl, .json, .yaml and .yml files of a directory, in order of their names. May be "
          "repeated; files of -config-file come first."},
         "", {}),
      Of({"config-format",
          Kind::kString,
          "FORMAT",
          "The format of all config files, whatever their names end in.",
          {"hcl", "json"}},
         "", {}),
      Of({"hcl", Kind::kList, "TEXT",
          "Settings in HCL, as a last config file would have them. May be repeated."},
         "", {}),
      Of({"pid-file", Kind::kString, "FILE",
          "Where to write the process id; removed at the end. Refuses to start when it names a "
          "living konsul."},
         "pid_file", Text(&Config::pid_file)),
      Live(&Config::ca_file,
           {"ca-file", Kind::kString, "FILE",
            "Certificates (PEM) of authorities that checks trust, beside those that the machine "
            "trusts."},
           "tls.defaults.ca_file", CaFile()),
      Of({"http-port", Kind::kString, "PORT", "Port of the HTTP API; -1 for none. Default: 8500."},
         "ports.http", Port(&Config::http_port)),
      Of({"server-port", Kind::kString, "PORT", "Port for the other servers (RPC). Default: 8300."},
         "ports.server", ZeroIsDefault(Whole(&Config::server_port, 1, 65535))),
      Of({"serf-lan-port", Kind::kString, "PORT",
          "Port for gossip, UDP and TCP; -1 for none. Default: 8301, or any other when that is "
          "taken."},
         "ports.serf_lan", Port(&Config::serf_lan_port)),
      Of({"encrypt", Kind::kString, "KEY",
          "Key with which gossip is encrypted, the same on all members; `konsulctl keygen` makes "
          "one. Others can read a process's arguments, so a config file is the better place."},
         "encrypt", Encrypt()),
      Of({"reconnect-timeout", Kind::kString, "TIME",
          "After which a member that has failed is removed from the catalog. Default: 72h."},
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
      Of({.name = ""}, "autopilot.server_stabilization_time",
         Time(&Config::server_stabilization_time, 0s, "a time such as 10s")),
      Of({.name = ""}, "telemetry.prometheus_retention_time",
         Time(&Config::prometheus_retention_time, 0s, "a time such as 60s, or 0s for none")),
      Live(&Config::log_level,
           {"log-level", Kind::kString, "LEVEL",
            "trace, debug, info, warn or error: what is logged at least. Default: info."},
           "log_level", Level()),
      Of({"log-json", Kind::kBool, "", "Log lines as JSON objects instead of text."}, "log_json",
         Bool(&Config::log_json)),
      Of({"log-file", Kind::kString, "FILE",
          "Where log lines go, too, beside standard error; or a directory."},
         "log_file", Text(&Config::log_file)),
      Of({"log-rotate-bytes", Kind::kString, "N",
          "After which size a log file begins anew. Default: any size."},
         "log_rotate_bytes", Whole(&Config::log_rotate_bytes, 0, UINT64_MAX)),
      Of({"log-rotate-duration", Kind::kString, "TIME",
          "After which time a log file begins anew. Default: 24h."},
         "log_rotate_duration",
         ZeroIsDefault(
             Time(&Config::log_rotate_duration, 1s, "a time of a second or more, such as 24h"))),
      Of({"log-rotate-max-files", Kind::kString, "N",
          "How many older log files are kept: -1 for none. Default, or 0: all."},
         "log_rotate_max_files", OldFiles()),
      Live(&Config::http_slow_request_ms,
           {"http-slow-request", Kind::kString, "MS",
            "Milliseconds after which an HTTP request is logged as slow, the time that it waited "
            "for a change not counted; 0 for none. Default: 1000."},
           "http_config.slow_request_ms", Whole(&Config::http_slow_request_ms, 0, 3'600'000)),
      Of({"http-reply-memory", Kind::kString, "MB",
          "Megabytes of answers that clients may leave untaken, all together; beyond, large "
          "answers are refused with 429. Default, or 0: 256, or an eighth of the memory if that is "
          "less."},
         "http_config.reply_memory_mb", Whole(&Config::http_reply_memory_mb, 0, 1'000'000)),
      Of({"http-allowed-host", Kind::kList, "NAME",
          "A name, without a port, by which browsers may call this server, and whose pages may "
          "change things on it. Needed for names of public domains only; other clients may use "
          "any. May be repeated."},
         "http_config.allowed_hosts", Texts(&Config::http_allowed_hosts)),
      Live(
          &Config::http_max_conns_per_client,
          {"http-max-conns-per-client", Kind::kString, "N",
           "How many connections one address may have to the HTTP API, waiting ones too; 0 for any "
           "number. Default: 200."},
          "limits.http_max_conns_per_client",
          Clamped(&Config::http_max_conns_per_client, 10'000'000,
                  "limits.http_max_conns_per_client")),
      Of({.name = ""}, "http_config.max_header_bytes",
         Clamped(&Config::http_max_header_bytes, 1 << 20, "http_config.max_header_bytes")),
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
      Of({"raft-multiplier", Kind::kString, "N",
          "Multiplies the timeouts of consensus, 1 to 10: higher for slow machines and networks, "
          "at the price of later failover. Default: 1."},
         "performance.raft_multiplier", Whole(&Config::raft_multiplier, 1, 10)),
      Of({"raft-election-timeout", Kind::kString, "MS",
          "Milliseconds without a leader before a server stands for election: between this and "
          "twice this. Default: 130."},
         "performance.raft_election_timeout_ms", Whole(&Config::election_timeout_ms, 10, 60000)),
      Of({"raft-heartbeat", Kind::kString, "MS",
          "Milliseconds between a leader's heartbeats; at most a third of the election timeout. "
          "Default: 25."},
         "performance.raft_heartbeat_ms", Whole(&Config::heartbeat_ms, 1, 20000)),
      Of({"clock-drift-max", Kind::kString, "PPM",
          "How far the speed of any server's clock may be from true, in parts per million. Reads "
          "in "
          "the default mode rely on it; 1000000 makes them ask a quorum instead. Default: 50000."},
         "performance.clock_drift_max_ppm", Whole(&Config::clock_drift_max_ppm, 0, 1'000'000)),
      Live(&Config::raft_snapshot_threshold,
           {"raft-snapshot-threshold", Kind::kString, "N",
            "Log entries between two snapshots. Default: 200000, or 256 MiB of entries."},
           "raft_snapshot_threshold", Whole(&Config::raft_snapshot_threshold, 0, 1'000'000'000)),
      Live(&Config::raft_trailing_logs,
           {"raft-trailing-logs", Kind::kString, "N",
            "Log entries kept behind a snapshot for followers that are a little late. Default: "
            "20000, within 32 MiB."},
           "raft_trailing_logs", Whole(&Config::raft_trailing_logs, 0, 1'000'000'000)),
      Of({"enable-local-script-checks", Kind::kBool, "",
          "Run the scripts of checks that configuration files define."},
         "enable_local_script_checks", Bool(&Config::enable_local_script_checks)),
      Of({"enable-script-checks", Kind::kBool, "",
          "Run the scripts of all checks, also of those that clients register: whoever reaches the "
          "HTTP API can run any program then."},
         "enable_script_checks", Bool(&Config::enable_script_checks)),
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
    return all;
  }();
  return settings;
}

}  // namespace konsul::agent
