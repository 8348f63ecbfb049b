// A complete server on an environment: everything that a konsul process is, except for the
// operating system. cmd/konsul runs it on the reactor, sim/cluster runs it in the simulated world;
// neither adds anything to it, so what the simulator tests is what operators run.
#ifndef KONSUL_CMD_NODE_NODE_H_
#define KONSUL_CMD_NODE_NODE_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "cmd/node/meter.h"
#include "cmd/node/signal.h"
#include "core/acl/enrollment.h"
#include "core/agent/external.h"
#include "core/api/agent_process.h"
#include "core/api/mesh.h"
#include "core/api/runtime.h"
#include "core/api/streams.h"
#include "core/dns/options.h"
#include "core/env/env.h"
#include "core/env/identity_helper.h"
#include "core/env/names.h"
#include "core/env/programs.h"
#include "core/env/tls.h"
#include "core/federation/options.h"
#include "core/http/reply_memory.h"
#include "core/raft/raft.h"
#include "core/record/field.h"
#include "core/server/observer.h"
#include "core/server/server.h"
#include "core/state/change_log.h"
#include "core/state/level.h"
#include "core/state/tombstones.h"
#include "net/api/policy.h"
#include "net/http/access_log.h"

namespace konsul::node {

// Where servers may be, as far as somebody else knows. Suspends.
using FindServers = std::function<absl::StatusOr<std::vector<env::Endpoint>>(Instant deadline)>;

// Of a server, but for `translates`.
struct WanOptions {
  int32_t port = -1;      // -serf-wan-port; 0: 8302, or any other when that is taken; -1: no WAN
  bool any_port = false;  // 0 means any port
  std::string host;       // -serf-wan-bind; empty: that of the server port
  std::vector<env::Endpoint> retry_join;  // -retry-join-wan
  FindServers find;                       // likewise, by provider=
  Duration retry_interval = std::chrono::seconds(5);
  Duration reconnect_timeout = std::chrono::hours(72);
  std::optional<env::Endpoint> gateway;  // -wan-gateway, which takes the place of the port
  std::vector<env::Endpoint> primary_gateways;
  bool translates = false;  // translate_wan_addrs
  federation::Options replication;
};

struct Options {
  std::string name;                        // -node
  std::string node_id;                     // -node-id
  std::string datacenter = "dc1";          // -datacenter
  record::Texts meta;                      // -node-meta
  std::string version;                     // of the program, for those who ask; empty: not told
  env::Endpoint server_address;            // RPC: -bind and -server-port
  std::string advertised_host;             // -advertise: where others find it; empty: there
  std::string advertised_wan;              // -advertise-wan; empty: the same
  std::vector<env::Endpoint> http;         // -client and -http-port; none: HTTP is not served
  std::vector<std::string> http_hosts;     // -http-allowed-host
  size_t http_max_conns_per_client = 200;  // -http-max-conns-per-client
  uint64_t descriptors = 0;                // that this process may have open; 0: any number
  uint32_t bootstrap_expect = 1;           // -bootstrap-expect; 1 for -dev
  size_t max_agents = 0;                   // see ShareOut
  bool read_replica = false;               // -read-replica
  std::vector<env::Endpoint> retry_join;   // -retry-join
  FindServers find_servers;                // likewise, by provider=; null: nobody knows more
  std::string join_secret;                 // what -join-secret-file holds; empty: none
  // -serf-lan-port. 0: none was given, so 8301, or any other when that is taken, as by another node
  // of this machine. -1: the node does not gossip.
  int32_t gossip_port = -1;
  std::string gossip_key;  // -encrypt, as gossip::ParseKey returns it; empty: none
  // After which a member that has failed is removed from the catalog.
  Duration reconnect_timeout = std::chrono::hours(72);
  WanOptions wan;
  api::MeshOptions mesh;
  api::RuntimeSettings settings;  // of features that have no member here
  raft::Options raft;
  // How many times longer than on a LAN an answer of another server may take; 1 or more. As the
  // times in `raft` were multiplied.
  uint32_t timeout_factor = 1;
  server::SnapshotOptions snapshots;
  uint64_t wal_segment_bytes = 64 << 20;

  std::vector<env::Endpoint> dns_addresses;  // -client and -dns-port; empty: there is no DNS
  // False: there need not be any where the port is taken.
  bool dns_port_chosen = false;
  dns::Options dns;  // but for the datacenter, which is the node's

  // The table store's directory in the file system, and how to treat it (storage/lmdb/store.h);
  // empty: the tables are in memory.
  std::string tables_path;
  bool tables_in_memory = false;
  // Changes when the machine lost power; the table store is rebuilt then.
  std::string boot_id;

  Duration prometheus_retention_time{};                 // api::Options
  server::AutopilotConfig autopilot;                    // api::Options
  size_t restore_piece_bytes = 256 << 10;               // api::Options
  Duration event_retention{};                           // api::Options
  Duration session_ttl_min = std::chrono::seconds(10);  // api::Options

  size_t reply_bytes_max = http::ReplyMemory::kDefaultBytes;  // api::Options
  size_t request_bytes_max = 256 << 20;                       // http::ServerOptions

  // The process around the node, for those who ask; null: there is none.
  api::AgentProcess* process = nullptr;
  // May change while the node runs; null: the defaults.
  const http::AccessLogOptions* access_log = nullptr;
  state::ChangeLog::Options changes;  // how much history is kept for streams
  api::Streams::Options streams;
  size_t max_tombstones = state::kTombstonesMax;  // the same on all servers of a cluster

  server::Observer* observer = nullptr;  // for checkers
  Meter* meter = nullptr;                // likewise
  // Ends the node in good order: the leadership is handed over, requests under way are answered.
  Stop* stop = nullptr;
  // Has it read its configuration anew, as PUT /v1/agent/reload does.
  Signal* reload = nullptr;

  // For checks that are scripts: -enable-local-script-checks, or -enable-script-checks for those of
  // clients, too. Null: there are none.
  env::Programs* programs = nullptr;
  bool programs_of_clients = false;
  env::Names* names = nullptr;        // for checks of hosts that have names; null: those fail
  env::Tls* tls = nullptr;            // for checks by TLS; null: those fail
  std::string docker_host;            // DOCKER_HOST, for Docker checks
  size_t check_output_max = 4 << 10;  // 0 with discard_check_output
  agent::ExternalOptions external;
  decltype(agent::Means::read_file) read_password;
  decltype(agent::Means::password_files) password_files;
  std::vector<std::string> watches;         // each as watch::Plan::Read takes it
  env::Programs* watch_programs = nullptr;  // for their handlers, and for restart_commands
  record::Texts restart_commands;           // by [NAMESPACE/]SERVICE
  env::IdentityHelper* identity_helper = nullptr;
  api::AclOptions acl;
  api::AgentTokens tokens;
  std::function<absl::StatusOr<std::vector<konsul::acl::PolicyFile>>()>
      policy_files;                                  // acl::Runtime::Options
  std::function<void(std::string)> audit;            // api::Node
  std::function<api::SecurityLoad()> security_load;  // for metrics
  env::NodeTls* node_tls = nullptr;  // null: no TLS for RPC or HTTPS; needed by the next three
  std::vector<env::Endpoint> https;
  bool signs_agents = false;                               // auto_encrypt.allow_tls
  std::optional<konsul::acl::Enrollment> enrollment;       // auto_encrypt.tls
  Duration certificate_lifetime = std::chrono::hours(72);  // of those that it signs
  net_api::Policy http_policy;
  size_t value_bytes_max = 0;                  // kv_max_value_size; 0: the default
  size_t txn_bytes_max = 0;                    // txn_max_req_len; likewise
  size_t http_header_bytes_max = 0;            // 0: the default
  uint64_t level_max = state::kLevelMax;       // feature_level_max
  std::vector<std::string> disabled_features;  // of features::OptionalNames
  std::string debug_config = "{}";             // api::Options
  record::Texts runtime;                       // api::Options
  // The web UI's response, or nothing for a path that is not its own. May suspend; null: no UI.
  std::function<std::optional<http::Response>(const http::Request&)> ui;
  // Enables the metric history, and reads the process's resident memory for it. May suspend.
  std::function<std::optional<uint64_t>()> sample_memory;
  // The options after `process` has reloaded. Only those count that may change; null: none do.
  std::function<Options()> reloaded;
  // Called once both ports are bound and the log is recovered.
  std::function<void()> on_serving;
};

// Runs the node on the calling fiber until it is asked to stop (OK), until that fiber is cancelled
// (OK: the node ends at once), or until the node cannot go on (the error says what, where and what
// to do). Everything is released on return.
absl::Status Run(const env::Env& env, const Options& options);

}  // namespace konsul::node

#endif  // KONSUL_CMD_NODE_NODE_H_
