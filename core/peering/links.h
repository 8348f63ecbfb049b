// A server's connections to cluster peers. The leader of the cluster that redeemed the token dials;
// any server of the other one accepts. A runtime of servers, for fibers of the node's scheduler.
#ifndef KONSUL_CORE_PEERING_LINKS_H_
#define KONSUL_CORE_PEERING_LINKS_H_

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "core/peering/session.h"

namespace konsul::peering {

// Which secret a dialer claims to know.
struct Claim {
  std::string id;        // of the acceptor's peering
  bool redeems = false;  // that of the token
};

class Links final : public api::Runtime {
 public:
  explicit Links(api::Node& node) : node_(node), fibers_(node.env.scheduler) {}

  // Set by the composition root. Suspends. PermissionDenied if the server lacks the secret.
  std::function<absl::StatusOr<std::unique_ptr<Channel>>(const env::Endpoint&, const Claim&,
                                                         const std::string& secret)>
      dial;

  // Exchanges the token's secret for that of `peering`, which is not stored yet. Suspends; errors
  // are fit for a client.
  absl::Status Redeem(const Peering& peering, const std::string& token_secret);

  // The accepted peering with this ID, or one without secrets. Suspends; errors as CatchUp.
  absl::StatusOr<Peering> Find(const std::string& id);
  // Serves a dialer that has proved its claim. Suspends until the connection ends, and says why.
  absl::Status Serve(const Peering& peering, const Claim& claim, Channel& channel);

  bool verifies_incoming() const { return verifies_incoming_; }  // as Options has it

  absl::Status Reload(const api::RuntimeSettings& settings) override;
  void Start(fiber::Group&) override;
  void Stop() override;
  void AppendMetrics(std::vector<api::Reading>& out) override;

 private:
  void StartIfUsed();
  void Lead();
  absl::StatusOr<std::unique_ptr<Channel>> Connect(const Peering& peering, bool redeems,
                                                   const std::string& secret);
  void KeepConnected(const Peering& peering);
  void WatchContact(const Peering& peering);

  api::Node& node_;
  std::optional<state::WatchIndex::Following> following_;
  bool running_ = false, verifies_incoming_ = false;
  std::map<std::string, Instant> accepted_;  // the last connection, by its secret
  fiber::Group fibers_;
};

}  // namespace konsul::peering

#endif  // KONSUL_CORE_PEERING_LINKS_H_
