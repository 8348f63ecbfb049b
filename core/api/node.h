// What every endpoint needs of the node that it runs on, and what every answer tells.
#ifndef KONSUL_CORE_API_NODE_H_
#define KONSUL_CORE_API_NODE_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/api/acl_options.h"
#include "core/api/agent_process.h"
#include "core/api/blocking.h"
#include "core/api/caller.h"
#include "core/api/list_memory.h"
#include "core/api/long_reads.h"
#include "core/api/runtime.h"
#include "core/api/streams.h"
#include "core/base/check.h"
#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/env/env.h"
#include "core/http/reply_memory.h"
#include "core/record/field.h"
#include "core/server/autopilot.h"
#include "core/server/consensus.h"
#include "core/server/operator.h"
#include "core/state/change_log.h"
#include "core/state/table_store.h"
#include "core/state/watch_index.h"

namespace konsul::agent {
class Agent;
}
namespace konsul::gossip {
class Pool;
}

namespace konsul::api {

class Admission;
class Datacenters;
class Metering;
class Namespaces;
class Replication;
class Segments;

// The ceilings of kv_max_value_size and txn_max_req_len. A row must fit a restore's command.
inline constexpr size_t kValueBytesMax = 3'000'000, kTxnBodyBytesMax = 4 << 20;

struct Options {
  Duration write_timeout = 10s;       // until a command is applied
  Duration read_timeout = 10s;        // until a read may be answered
  Duration admin_timeout = 30s;       // until a change of members or leader is done
  Duration snapshot_timeout = 10min;  // until a snapshot is written
  size_t max_value_size = 512 * 1024;
  std::string datacenter = "dc1";  // the one that this server is in
  std::string version;             // of the program; empty: not told
  record::Texts meta = {};         // of the node, as it was configured
  std::string wan_address;         // for other datacenters; empty: that of the others
  bool server = true;              // false: an agent that asks servers for all but its own
  // Names by which browsers may call this server, besides those that nobody else can have.
  std::vector<std::string> hosts = {};
  server::AutopilotConfig autopilot = {};  // until somebody changes it
  Duration session_ttl_min = 10s;          // Consul's session_ttl_min
  size_t restore_piece_bytes = 256 << 10;  // of rows in one command of a restore
  // Consul's telemetry.prometheus_retention_time. Not 0: metrics under Consul's names, too.
  Duration prometheus_retention_time{};
  Streams::Options streams = {};
  LongReads::Options long_reads = {};
  size_t reply_bytes_max = http::ReplyMemory::kDefaultBytes;  // that clients have not taken yet
  // For /v1/agent/self: the settings as a JSON object, and facts about the process.
  std::string debug_config = "{}";
  record::Texts runtime = {};
  bool gossip_encrypted = false;
  std::string name;  // of the node
  AclOptions acl = {};
  Duration event_retention{};          // 0: user events are bounded by count only
  std::string disabled_features = {};  // with commas (optional.h)
};

// Makes names that nobody else has made.
class IdSource {
 public:
  explicit IdSource(const env::Env& env) : random_(env.random.Fork("ids")), secrets_(env.secrets) {}
  // A random UUID (RFC 9562, section 5.4) that cannot be guessed.
  std::string NewUuid();
  uint64_t NewRandom() { return random_.Next(); }

 private:
  env::Random random_;
  env::Secrets& secrets_;
};

// What the HTTP server of this node has to do (docs/reference/metrics.md).
struct HttpLoad {
  size_t connections = 0;  // open ones, parked or not
  size_t parked = 0;       // of these, those that wait without a fiber
  size_t request_bytes = 0;
  size_t agents = 0;  // that are no servers, and connected to this one
  uint64_t accepted = 0, refused = 0, requests = 0, malformed = 0, timed_out = 0;
};

// The same of its DNS server.
struct DnsLoad {
  uint64_t questions = 0, dropped = 0, shortened = 0;
  size_t names = 0;  // that are remembered
};

// The same of its TLS and its audit log.
struct SecurityLoad {
  WallTime certificate_expires;  // the earliest; 0: there is no certificate
  uint64_t handshakes_failed = 0, audit_dropped = 0;
};

// Owned by the composition root; outlives every request. Fibers of the node's scheduler only.
//
// The root serves the default namespace. Each other namespace has a Node of its own, whose tables,
// commands, watches, streams and caches cover only that namespace (docs/internals/namespaces.md).
struct Node {
  // All outlive it.
  struct Parts {
    server::Consensus& consensus;
    server::Operator& cluster;
    state::TableStore& store;
    state::WatchIndex& watches;
    state::ChangeLog& changes;
    AgentProcess& process;
  };
  // How long answers took, without what reads waited for; by Endpoint::name.
  struct Answers {
    absl::string_view method, path;  // of the endpoint
    server::Timing times;
  };
  // What the nodes of all namespaces have in common.
  struct Shared;

  Node(const env::Env& env_in, const Parts& parts, Options options_in);
  // For a namespace. Takes the pointers and `audit` of `root_in`, which outlives it, except for
  // `access` and `replication`. It has runtimes of its own.
  Node(Node& root_in, const Parts& parts, std::string name_space_in, uint64_t scope_in);
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;

  env::Env env;
  Node& root;
  const std::string name_space;
  const uint64_t scope;  // the ID of the namespace; 0 in the root
  const std::shared_ptr<Shared> shared;
  Options& options;  // a reload replaces `meta` and `debug_config`
  server::Consensus& consensus;
  server::Operator& cluster;
  state::TableStore& store;
  AgentProcess& process;
  Blocking blocking;
  Streams streams;
  http::ReplyMemory replies;
  LongReads& long_reads;
  ListMemory& lists;
  IdSource& ids;
  AgentTokens& tokens;
  std::map<absl::string_view, Answers>& answers;
  uint64_t& reads;                // of the tables, that were answered
  size_t snapshot_transfers = 0;  // under way to and from clients (core/snapshot/transfer.h)
  std::function<HttpLoad()> http_load = [] { return HttpLoad(); };
  std::function<DnsLoad()> dns_load = [] { return DnsLoad(); };
  // For /v1/agent/metrics; only those of the root are read. Runtimes enters each runtime.
  std::vector<MetricSource*> metrics = {};
  TypeSlots<Runtime*> runtimes = {};  // filled by Runtimes
  // Set for a read within a network segment: the node whose tables this one filters.
  const Node* unfiltered = nullptr;
  // Of an agent that is no server: the name of the one that it asks; empty: there is none.
  std::function<std::string()> asks = [] { return std::string(); };
  // Of the root: the features that the leader has disabled; on a client agent, also its server.
  std::function<std::string()> disabled_elsewhere = [] { return std::string(); };
  // Reads the configuration anew and has it followed; may suspend. The error is fit for a client.
  std::function<absl::Status()> reload = [this] { return process.Reload(); };
  // What is registered with this node itself (core/agent). The composition root sets it before the
  // first request.
  agent::Agent* agent = nullptr;
  // Takes an entry of the audit log without suspending. Null: there is none.
  std::function<void(std::string)> audit;
  gossip::Pool* pool = nullptr;        // null: this node does not gossip
  Datacenters* datacenters = nullptr;  // null: not a server, or no WAN port
  Namespaces* namespaces = nullptr;    // null: not a server
  // What the request pipeline calls. The runtimes that implement them set and clear them.
  AccessControl* access = nullptr;     // null: ACLs are disabled
  Replication* replication = nullptr;  // null: not a server
  Admission* admission = nullptr;      // null: no quotas apply
  Metering* metering = nullptr;        // null: requests are not metered
  Segments* segments = nullptr;        // null: discovery is not restricted
  std::function<void()> stop = [] {};  // asks the process to end in good order
  // Keeps on the disk whether this server is about to leave its cluster: if it is ended before it
  // knows that it has, it finds out when it is started again. And that it has left: it comes back
  // as a new one.
  std::function<absl::Status(bool)> keep_leaving = [](bool) { return absl::OkStatus(); };
  std::function<absl::Status()> keep_left = [] { return absl::OkStatus(); };

  // This node's runtime of type T, or null. Ask `root` for one that namespaces share.
  template <typename T>
  T* Find() const {
    if (T::kServesFilteredReads && unfiltered != nullptr) return unfiltered->Find<T>();
    return runtimes.Find<T>();
  }
  // The same for one that must exist.
  template <typename T>
  T& Get() const {
    T* const runtime = Find<T>();
    KONSUL_CHECK(runtime != nullptr, "the node lacks a runtime: ", __PRETTY_FUNCTION__);
    return *runtime;
  }

  Instant WriteDeadline() const { return env.After(options.write_timeout); }
  Instant ReadDeadline() const { return env.After(options.read_timeout); }
  Instant AdminDeadline() const { return env.After(options.admin_timeout); }
  Instant SnapshotDeadline() const { return env.After(options.snapshot_timeout); }
};

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_NODE_H_
