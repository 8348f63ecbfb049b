// What an agent was told to do, gathered from its flags, its config files and its environment.
//
// Precedence, highest first: flags, config files (a later one wins over an earlier one),
// environment variables, defaults. Lists of files and flags are put together. Names and meanings
// are Consul's where Consul has them, and what it has more is told of (consul_keys.h);
// `settings.cc` is the one table of all settings.
#ifndef KONSUL_CMD_AGENT_CONFIG_H_
#define KONSUL_CMD_AGENT_CONFIG_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "absl/types/span.h"
#include "cmd/agent/machine.h"
#include "cmd/cloud/query.h"
#include "cmd/flags/flags.h"
#include "cmd/keys/source.h"
#include "core/agent/definition.h"
#include "core/api/mesh.h"
#include "core/base/log.h"
#include "core/base/time.h"
#include "core/dns/options.h"
#include "core/env/network.h"
#include "core/record/field.h"
#include "core/telemetry/options.h"
#include "net/api/policy.h"
#include "storage/crypt/key.h"

namespace konsul::agent {

struct Config {
  bool dev = false;
  bool server = false;
  std::string node_name;  // default: the machine's name
  std::string node_id;    // in small letters; empty: the node makes one
  std::string datacenter = "dc1";
  record::Texts node_meta;
  std::string segment;  // empty: the default one
  std::string bind_addr = "127.0.0.1";
  std::string advertise_addr;      // empty: that of bind_addr
  std::string advertise_addr_wan;  // empty: that of advertise_addr
  std::string serf_wan;            // empty: bind_addr
  int32_t serf_wan_port = 0;       // 0: the default; -1: none
  std::vector<env::Endpoint> retry_join_wan, primary_gateways;
  std::vector<cloud::Query> retry_join_wan_clouds;
  std::vector<env::Endpoint> wan_gateway;  // one at most
  Duration retry_interval_wan = std::chrono::seconds(5);
  Duration reconnect_timeout_wan = std::chrono::hours(72);
  bool translate_wan_addrs = false;
  std::vector<std::string> client_addrs = {"127.0.0.1"};  // also files of unix sockets
  bool bootstrap = false;                                 // a way to write bootstrap_expect
  uint32_t bootstrap_expect = 0;                          // 0: joins a cluster that exists
  std::vector<env::Endpoint> retry_join;                  // by address or name
  std::vector<env::Endpoint> retry_join_gossip;  // those without a port, at the gossip port
  std::vector<cloud::Query> retry_join_clouds;
  std::string join_secret_file;  // empty: there is none
  std::string join_secret;       // what it holds
  std::string data_dir;          // empty only with dev: a temporary one
  keys::Source encryption;
  bool disable_encryption = false;
  crypt::Keys encryption_keys;  // loaded once, at startup (encryption.h)
  std::string pid_file;
  bool auto_reload_config = false;
  std::vector<std::string> config_paths;  // -config-file and -config-dir
  std::string ca_file;                    // authorities, beside the machine's, for checks by TLS
  std::optional<uint32_t> socket_user, socket_group, socket_mode;  // of unix sockets' files
  int32_t http_port = 8500;                                        // -1: HTTP is not served
  uint16_t server_port = 8300;
  int32_t serf_lan_port = 0;  // node::Options::gossip_port
  int32_t dns_port = 0;       // 0: 8600, or none when that is taken; -1: none
  std::string encrypt;        // the key itself, not its text
  Duration reconnect_timeout = std::chrono::hours(72);
  // What autopilot goes by until somebody changes it (core/server/autopilot.h).
  bool cleanup_dead_servers = true;
  Duration last_contact_threshold = 200ms;
  uint64_t max_trailing_logs = 250;
  uint64_t min_quorum = 0;
  Duration server_stabilization_time{};
  std::string redundancy_zone_tag;
  bool read_replica = false;
  Duration prometheus_retention_time{};  // not 0: metrics under Consul's names, too
  std::map<std::string, std::vector<std::string>> telemetry_keys;  // below `telemetry`, as given
  uint64_t telemetry_max_services = 0;
  telemetry::Options telemetry;
  LogLevel log_level = LogLevel::kInfo;
  bool log_json = false;
  std::string log_file;  // beside standard error; with the next three as in log_file.h
  uint64_t log_rotate_bytes = 0;
  Duration log_rotate_duration = std::chrono::hours(24);
  int32_t log_rotate_max_files = 0;
  // Whether SIGTERM and SIGINT end the membership, too. Not given: not that of a server.
  std::optional<bool> leave_on_terminate, skip_leave_on_interrupt;
  uint32_t http_slow_request_ms = 1000;  // 0: none counts as slow
  size_t io_threads = DefaultIoThreads();
  uint32_t http_reply_memory_mb = 0;  // 0: as the machine allows
  std::vector<std::string> http_allowed_hosts;
  uint32_t http_max_conns_per_client = 200;  // 0: any number
  uint32_t max_agents = 0;                   // 0: as the machine allows
  uint32_t raft_multiplier = 1;
  // Zero: the defaults of raft::Options and server::SnapshotOptions.
  uint32_t election_timeout_ms = 0;
  uint32_t heartbeat_ms = 0;
  uint32_t clock_drift_max_ppm = 50'000;
  uint64_t raft_snapshot_threshold = 0;
  uint64_t raft_trailing_logs = 0;
  bool enable_script_checks = false;        // for all
  bool enable_local_script_checks = false;  // for those of configuration files
  std::map<std::string, std::string> restart_commands;
  std::set<std::string> disabled_features;
  bool external_checks = false;
  std::vector<std::string> external_targets;  // patterns (core/agent/targets.h)
  std::map<std::string, std::vector<std::string>> check_password_files;  // likewise, by file
  bool enable_chaos = false;
  std::string chaos_results_dir;   // empty: none are served
  std::optional<bool> ui_enabled;  // not given: with -dev
  std::string ui_dir;
  std::string ui_content_path = "/ui/";
  record::Texts ui_dashboard_url_templates;
  std::vector<std::string> dns_addrs;  // empty: client_addrs
  dns::Options dns;
  int32_t https_port = 0;                // 0: not given; -1: none
  std::vector<std::string> https_addrs;  // empty: client_addrs
  record::Texts security;                // by current key (security_settings.h)
  bool secure = false;
  api::MeshOptions mesh;
  int32_t grpc_port = 0, grpc_tls_port = 0;  // 0: not given; -1: none
  std::optional<std::vector<std::string>> grpc_addrs, grpc_tls_addrs;
  std::vector<std::string> shared_addrs;  // client_addr, if addresses.http has replaced it
  std::string join_token;                 // or the name of its file
  std::string join_acl_secret;            // the ACL token in it
  net_api::Policy http_policy;
  uint32_t http_max_header_bytes = 0;                   // 0: the default
  uint32_t kv_max_value_size = 0, txn_max_req_len = 0;  // likewise
  Duration session_ttl_min{};                           // likewise
  Duration event_retention{};                           // 0: the last 256 events
  uint32_t check_output_max_size = 4096;
  bool discard_check_output = false;
  uint64_t feature_level_max = UINT64_MAX;
  std::vector<std::string> watches;  // each as JSON
                                     // Of services and checks; from all files together.
  Definitions definitions;
  // What was configured and has no effect here, a sentence for each reason.
  std::vector<std::string> warnings;

  bool leaves_on_terminate() const { return leave_on_terminate.value_or(!server); }
  bool leaves_on_interrupt() const { return !skip_leave_on_interrupt.value_or(server); }
  env::Endpoint ServerAddress() const { return {bind_addr, server_port}; }
  // None unless `port` is positive. With -secure, plaintext ports stay on loopback.
  std::vector<env::Endpoint> ListenAddresses(const std::vector<std::string>& hosts, int32_t port,
                                             bool is_plaintext) const;
  std::vector<env::Endpoint> HttpAddresses() const;
  std::vector<env::Endpoint> HttpsAddresses() const;
  std::vector<env::Endpoint> DnsAddresses() const;
};

// The value of an environment variable, or nothing.
using Environment = std::function<std::optional<std::string>(const std::string& name)>;

// The environment variables that LoadConfig asks for.
std::vector<std::string> AgentVariables();

// The flags of `konsul agent`.
std::vector<flags::Flag> AgentFlags();

// Puts everything together and checks it. `machine_name` is the default for the node's name.
// InvalidArgument with a text for the user: which flag, file and key, or variable, what is wrong
// with it, and what would be right. With `incomplete`, what keeps a configuration without data_dir
// from starting is no error and goes there: a folder may hold services only.
absl::StatusOr<Config> LoadConfig(const flags::Parsed& flags, const Environment& environment,
                                  absl::string_view machine_name,
                                  absl::Status* incomplete = nullptr);

}  // namespace konsul::agent

#endif  // KONSUL_CMD_AGENT_CONFIG_H_
