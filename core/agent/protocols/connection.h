// Clients for the databases and brokers that native checks and `konsulctl discover` query
// (docs/guides/health-checks.md).
//
// All calls suspend until their deadline at most. Errors never contain the password:
// FailedPrecondition has the server's own error, InvalidArgument means another protocol,
// ResourceExhausted a response above kResponseBytesMax; the others are those of env::Stream.
#ifndef KONSUL_CORE_AGENT_PROTOCOLS_CONNECTION_H_
#define KONSUL_CORE_AGENT_PROTOCOLS_CONNECTION_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "core/base/time.h"
#include "core/env/env.h"
#include "core/env/network.h"

namespace konsul::protocols {

inline constexpr size_t kResponseBytesMax = 1 << 20;  // of all responses in one call

enum class System : uint8_t { kPostgres, kMysql, kRedis, kMongo, kKafka };
enum class Role : uint8_t {
  kNone,
  kPrimary,        // it replicates from nobody, or leads its group, and accepts writes
  kMultiPrimary,   // a primary of a cluster that has several by design
  kFailedPrimary,  // it replicates from nobody, but refuses writes
  kReplica
};

struct Target {
  System system = System::kPostgres;
  env::Endpoint server = {};
  std::string user = {}, password = {};
  std::string database = {};   // PostgreSQL's database, or the one that has MongoDB's user
  std::string mechanism = {};  // Kafka's SASL mechanism; empty: PLAIN
  // Returns the same network with TLS (env::Tls::Over). Null: no TLS.
  std::function<std::unique_ptr<env::Network>(env::Network&)> tls = nullptr;
};

struct Report {
  Role role = Role::kNone;
  std::string warning = {};  // why the server is impaired, or its role is uncertain
  bool is_detached = false;  // it is read-only, and has neither a source nor a known replica
  // Of a replica: the lag, or why it is unknown.
  std::optional<Duration> lag = std::nullopt;
  bool stopped = false;  // it receives nothing from a primary
  std::string lag_error = {};
  std::string lag_doubt = {};  // why the lag may be higher
};

// Which servers count as members.
struct Scope {
  std::string group = {};   // chooses among the primaries of a Redis Sentinel
  bool all_shards = false;  // of a Redis Cluster
};

// What a server knows of itself and its cluster.
struct Description {
  // The same at each address of the server, until it restarts. Empty if `peers` lists all members,
  // each at the address that the cluster advertises.
  std::string id = {};
  std::string cluster = {};  // the same for all members; may be empty
  bool is_member = true;     // a Sentinel is not
  // With an ID, these addresses may be wrong, or lead to the same server.
  std::vector<env::Endpoint> peers = {};
  size_t running = 1;  // the members that it knows to be running, itself included
};

// The time at which each replication link first showed its present position.
using Progress = std::map<std::string, Instant>;

class Protocol;

// Owned by the caller, and used by one fiber at a time. It is useless after an error. Destruction
// sends the protocol's last message, so that the server logs no aborted connection.
class Connection {
 public:
  // Connects and logs in.
  static absl::StatusOr<std::unique_ptr<Connection>> Open(const env::Env& env,
                                                          env::Network& network, Target target,
                                                          Instant deadline);
  ~Connection();

  absl::StatusOr<Report> Check(Instant deadline);
  absl::StatusOr<Description> Describe(const Scope& scope, Instant deadline);
  Instant opened() const { return opened_; }
  bool is_reusable() const;
  // A connection that replaces another one takes this over, so that a silent link still shows.
  Progress& progress();

 private:
  Connection(std::unique_ptr<Protocol> protocol, Instant opened);

  const std::unique_ptr<Protocol> protocol_;
  const Instant opened_;
  std::string lag_error_;  // the lag is not queried again, since each refusal is logged
};

}  // namespace konsul::protocols

#endif  // KONSUL_CORE_AGENT_PROTOCOLS_CONNECTION_H_
