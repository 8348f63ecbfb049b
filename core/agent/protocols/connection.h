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
enum class Role : uint8_t { kNone, kPrimary, kReplica };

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
  // Of a replica: the lag, or why it is unknown.
  std::optional<Duration> lag = std::nullopt;
  bool stopped = false;  // it receives nothing from a primary
  std::string lag_error = {};
};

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
  // The other members that this server knows of. The list may include the server itself.
  absl::StatusOr<std::vector<env::Endpoint>> ListPeers(Instant deadline);
  Instant opened() const { return opened_; }

 private:
  Connection(std::unique_ptr<Protocol> protocol, Instant opened);

  const std::unique_ptr<Protocol> protocol_;
  const Instant opened_;
  std::string lag_error_;  // the lag is not queried again, since each refusal is logged
};

}  // namespace konsul::protocols

#endif  // KONSUL_CORE_AGENT_PROTOCOLS_CONNECTION_H_
