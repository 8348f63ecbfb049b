// What the workloads that span datacenters share: node options, and an HTTP client that records
// its operations.
#ifndef KONSUL_SIM_WORKLOADS_FEDERATION_CLIENT_H_
#define KONSUL_SIM_WORKLOADS_FEDERATION_CLIENT_H_

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "net/http/client.h"
#include "sim/checkers/replication.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {

// The experiment's first item of type `federation`; null if it has none, or only one datacenter.
const chaos::Workload* FederationItem(const chaos::Experiment& experiment);

// Whether its datacenters are joined. Otherwise each is a cluster of its own.
bool IsFederated(const chaos::Experiment& experiment);

// Joins servers to the WAN pool, with replication limits drawn from the seed. The first
// datacenter is the primary for ACLs and the mesh.
void ConfigureFederation(const Context& context, node::Options& options, bool server);

// Keys of tokens: the prefix, then the accessor ID. The value is the token's description.
inline constexpr const char* kTokenPrefix = "token/";

// Sends requests through the entrances of its home datacenter, with ?dc= for any other. For one
// fiber.
class FederationClient {
 public:
  using Rows = std::map<std::string, std::string>;

  struct DrStatus {
    std::string role;
    bool writable = false;
    bool in_sync = false;
    bool split_brain = false;
    bool forced = false;
    uint64_t epoch = 0;
  };

  // `lane` is from Context::AddClient.
  FederationClient(const env::Env& env, Context& context, size_t home, uint32_t lane);

  fiber::Scheduler& scheduler() const { return env_.scheduler; }
  env::Random& random() { return random_; }
  void set_timeout(Duration timeout) { timeout_ = timeout; }
  // Waits for a random time with this mean. False when clients have to end.
  bool Pause(Duration mean);

  // Any HTTP status is an OK result.
  absl::StatusOr<http::Response> Send(size_t datacenter, const char* method, std::string target,
                                      std::string body = "");
  // The body of a 200; any other status is an error.
  absl::StatusOr<std::string> Call(size_t datacenter, const char* method, std::string target,
                                   std::string body = "");
  // Repeats `attempt` until it succeeds; its last error once `deadline`, a world time, has passed.
  absl::Status Retry(Duration deadline, const std::function<absl::Status()>& attempt);

  // Puts a unique value or deletes the key or token, and tells `keys`. `owner` is the datacenter
  // that commits the write.
  checkers::Operation Write(checkers::ReplicatedKeys& keys, size_t datacenter, size_t owner,
                            const std::string& key, bool remove);
  // Consistent within the datacenter. `lag` is X-Konsul-Replication-Lag, if the response knows it.
  std::optional<checkers::Operation> Read(size_t datacenter, const std::string& key,
                                          std::optional<Duration>& lag);
  // Keys under a prefix, or the tokens made by Write.
  absl::StatusOr<Rows> List(size_t datacenter, const std::string& prefix);
  // What a List that began at `invoked` and has just returned says about a key.
  checkers::Operation ReadOf(const Rows& rows, const std::string& key, Duration invoked) const;
  // Adds the datacenter's conflicts or lost writes.
  absl::Status AddListed(size_t datacenter, checkers::ListedWrites& out);
  // Consistent, from one of its servers directly.
  absl::StatusOr<DrStatus> Dr(size_t datacenter);
  // The replication status, for findings.
  std::string Status(size_t datacenter);

 private:
  // Chooses an entrance unless the last request succeeded.
  http::Client& Connection();
  http::Request NewRequest(const char* method, const std::string& target, std::string body) const;
  checkers::Operation NewOperation(checkers::OpKind kind, const std::string& key);

  const env::Env env_;
  Context& context_;
  const size_t home_;
  const uint32_t lane_;
  env::Random random_;
  env::Random requests_;  // its own, so that scripted operations take the routes of the drawn ones
  Duration timeout_;
  std::unique_ptr<http::Client> http_;
};

// Runs `work` on the auditor with a client in each datacenter; see Context::WhenAllIsWell. `work`
// has to keep to its own deadlines.
void AuditDatacenters(Context& context, const char* what, uint32_t lane,
                      const std::function<absl::Status(std::vector<FederationClient>&)>& work);

// Waits until each datacenter reaches all others.
absl::Status AwaitFederation(std::vector<FederationClient>& clients, Duration deadline);

// The rows under `prefix` if the first `count` datacenters agree; otherwise an error that names a
// difference.
absl::StatusOr<FederationClient::Rows> AgreedRows(const Context& context,
                                                  std::vector<FederationClient>& clients,
                                                  size_t count, const std::string& prefix);

}  // namespace konsul::workloads

#endif  // KONSUL_SIM_WORKLOADS_FEDERATION_CLIENT_H_
