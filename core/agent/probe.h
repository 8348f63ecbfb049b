// One look at a program: is it there, and what does it say?
#ifndef KONSUL_CORE_AGENT_PROBE_H_
#define KONSUL_CORE_AGENT_PROBE_H_

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/agent/catalog.h"
#include "core/agent/definition.h"
#include "core/agent/local_state.h"
#include "core/agent/protocols/connection.h"
#include "core/agent/result_tags.h"
#include "core/agent/targets.h"
#include "core/base/time.h"
#include "core/env/env.h"
#include "core/env/names.h"
#include "core/env/programs.h"
#include "core/env/tls.h"
#include "core/http/message.h"

namespace konsul::agent {

// Sends one request on a connection of its own, which `network` makes. Suspends. Of the body only
// so much as `body_max` is read.
using Fetch = std::function<absl::StatusOr<http::Response>(
    env::Network& network, const env::Endpoint& server, const http::Request& request,
    size_t body_max, Instant deadline)>;

// Likewise, asks a program for its health by gRPC: OK when the service is serving, "" for all of
// it. Other texts say why not.
using AskGrpc = std::function<absl::Status(env::Network& network, const env::Endpoint& server,
                                           const std::string& authority, absl::string_view service,
                                           Instant deadline)>;

// Likewise, OK when a ping by HTTP/2 is answered.
using Ping = std::function<absl::Status(env::Network& network, const env::Endpoint& server,
                                        Instant deadline)>;

// What checks need besides the network, from the composition root: clients of higher protocols lie
// above this folder.
struct Means {
  Fetch fetch;
  AskGrpc grpc;
  Ping h2ping;
  env::Programs* programs = nullptr;  // for those with `Args`; null: there are none
  // Clients may register such checks, too, not only files of the configuration define them.
  bool programs_of_clients = false;
  env::Endpoint http = {};       // where this agent serves its own API
  env::Names* names = nullptr;   // null: checks look at numeric addresses only
  env::Tls* tls = nullptr;       // null: checks by TLS fail
  std::string docker_host = {};  // DOCKER_HOST; empty: Docker's default socket

  // Native checks keep their connections open while there are no more than this.
  static constexpr size_t kConnectionsMax = 1024;
  std::shared_ptr<size_t> connections = std::make_shared<size_t>();
  // Reads a password file. Suspends. Null: checks that have one fail.
  std::function<absl::StatusOr<std::string>(const std::string& path)> read_file = nullptr;
  // The files that checks from outside the configuration may use, each with its target patterns.
  std::map<std::string, std::vector<std::string>> password_files = {};
};

// The connection of a native check between two runs; null if there is none.
using KeptConnection = std::shared_ptr<protocols::Connection>;

struct Finding {
  absl::string_view status;  // catalog::kPassing, kWarning or kCritical
  std::string output;
  absl::string_view role = {};  // of core/catalog/roles.h; empty: none was found
};

// Sends the request of an HTTP check and follows redirects. Suspends. The only error is Cancelled.
absl::StatusOr<Finding> CheckHttp(const Means& means, env::Network& plain,
                                  const CheckDefinition& check, Instant deadline);

class Probe {
 public:
  // Where the check says nothing.
  static constexpr Duration kTimeout = 10s, kScriptTimeout = 30s;
  // Where it says more: one that hangs has a place that others wait for.
  static constexpr Duration kTimeoutMax = 30s, kScriptTimeoutMax = 10min;

  // `state` and `catalog` outlive it: aliases look there.
  Probe(const env::Env& env, Means means, const LocalState& state, Catalog& catalog)
      : env_(env), means_(std::move(means)), state_(state), catalog_(catalog) {}

  const Means& means() const { return means_; }
  // Whether this agent looks at such things at all: FailedPrecondition and InvalidArgument say what
  // to do.
  absl::Status Permits(const CheckDefinition& check) const;
  // `check` has a Period(). Suspends, at most for its time-out. Cancelled with the fiber; whatever
  // else goes wrong is a finding.
  absl::StatusOr<Finding> Look(const CheckDefinition& check, KeptConnection* kept = nullptr) const;
  // The same probe on `network`, which outlives it, and without scripts.
  Probe On(RestrictedNetwork& network) const;

 private:
  // OK unless the network reports that nothing listens there.
  absl::Status SendUdp(const env::Endpoint& to, Instant deadline) const;

  absl::StatusOr<Finding> LookByTcp(const CheckDefinition& check, Instant deadline) const;
  absl::StatusOr<Finding> LookByUdp(const CheckDefinition& check, Instant deadline) const;
  absl::StatusOr<Finding> LookByGrpc(const CheckDefinition& check, Instant deadline) const;
  absl::StatusOr<Finding> LookByH2Ping(const CheckDefinition& check, Instant deadline) const;
  absl::StatusOr<Finding> LookByScript(const CheckDefinition& check, Instant deadline) const;
  absl::StatusOr<Finding> LookByAlias(const CheckDefinition& check, Instant deadline) const;

  env::Env env_;
  Means means_;
  const LocalState& state_;
  Catalog& catalog_;
};

}  // namespace konsul::agent

#endif  // KONSUL_CORE_AGENT_PROBE_H_
