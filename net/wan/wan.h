// A server's membership of the WAN: the gossip pool of all datacenters' servers, and one HTTP/2
// link to each other datacenter (docs/internals/federation.md).
//
// Owned by the composition root; outlives every request. Fibers of env's scheduler only.
#ifndef KONSUL_NET_WAN_WAN_H_
#define KONSUL_NET_WAN_WAN_H_

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/api/federation.h"
#include "core/server/observer.h"
#include "net/forward/forwarder.h"
#include "net/gossip/driver.h"
#include "net/wan/gateway.h"

namespace konsul::wan {

class Wan final : public api::Datacenters {
 public:
  static constexpr size_t kDatacentersMax = 256;
  // Requests with a body that wait for one datacenter; each holds a fiber.
  static constexpr size_t kWritesMax = 512;

  struct Options {
    rpc::AgentIdentity self;  // with the datacenter in lower case
    rpc::Options rpc;
    std::string version;
    env::Endpoint address;  // of gossip as others dial it, or of the gateway
    uint16_t server_port = 0;
    bool by_gateway = false;
    std::vector<env::Endpoint> retry_join;
    // More addresses to join; null: there are none. Suspends.
    std::function<absl::StatusOr<std::vector<env::Endpoint>>(Instant)> find;
    Duration retry_interval = 5s, reconnect_timeout = 72h;
    std::function<ClusterId()> cluster;
    std::function<std::string()> primary;  // federation::Runtime::InitialPrimary
    // Of -secure clusters, which share no gossip key: TLS alone protects the pool. Needs
    // `by_gateway`.
    bool keyless = false;
    bool direct = false;  // as in Dialer
    server::Observer* observer = nullptr;
  };

  // `lan` outlives it. `ports` are absent with a gateway.
  Wan(const env::Env& env, Options options, gossip::Driver& lan,
      std::optional<gossip::Ports> ports);
  ~Wan() override;

  // Until the fiber is cancelled, or this server is found to be a copy of another.
  void Run();

  // For rpc::RpcServer::Wan. ServeGossip suspends until the connection has ended.
  absl::Status Admit(const rpc::Hello& hello) const;
  absl::Status ServeGossip(rpc::Purpose purpose, env::Stream& stream);

  // Closes the links to servers whose CA is no longer trusted.
  void CloseDistrusted();

  // Answers a client by asking that datacenter, as forward::Forwarder::Handle does. A request with
  // a body counts against `name_space`.
  http::Response Forward(const std::string& datacenter, const http::Request& request,
                         const std::string& name_space);

  gossip::Pool* pool() override { return pool_.get(); }
  std::vector<std::string> Others() const override;
  bool IsConnected(const std::string& datacenter) const override;
  absl::StatusOr<http::Response> Ask(const std::string& datacenter, const http::Request& request,
                                     size_t body_max, Instant deadline) override;

 private:
  struct Link;

  absl::Status StartPool();
  absl::Status CheckMember(const gossip::Profile& profile) const;
  void KeepJoined();
  void JoinLocalServers();
  std::vector<env::Endpoint> ServersOf(const std::string& datacenter) const;
  // Made on first use. Errors as of Ask.
  absl::StatusOr<Link*> LinkTo(const std::string& datacenter);
  // Tell the observer, if there is one, about a request on the link's current connection.
  uint64_t BeginCall(Link& link, server::PeerCall::Kind kind);
  http::Response Observed(uint64_t call, http::Response response);

  const env::Env env_;
  const Options options_;
  gossip::Driver& lan_;
  const Dialer dialer_;
  std::optional<GatewayNetwork> gateway_;
  std::optional<gossip::Ports> ports_;
  gossip::Keyring no_keys_{{}, env_.random};
  std::unique_ptr<gossip::Driver> pool_;
  uint64_t joined_at_ = 0;  // the changes of both pools when no local server was missing
  std::map<std::string, std::unique_ptr<Link>> links_;  // never removed: requests may wait in them
  std::map<const http::Parked*, uint64_t> parked_calls_;  // empty without an observer
};

}  // namespace konsul::wan

#endif  // KONSUL_NET_WAN_WAN_H_
