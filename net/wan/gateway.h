// WAN gossip where datacenters reach each other only through gateways: a network whose streams and
// datagrams all travel on TLS connections to server ports.
#ifndef KONSUL_NET_WAN_GATEWAY_H_
#define KONSUL_NET_WAN_GATEWAY_H_

#include <deque>
#include <map>
#include <memory>

#include "core/fiber/mutex.h"
#include "net/gossip/driver.h"
#include "net/wan/dialer.h"

namespace konsul::wan {

// Outlives what it returns, and is outlived by `dialer`. Fibers of the dialer's scheduler only.
class GatewayNetwork final : public env::Network {
 public:
  // Datagrams beyond these are dropped.
  static constexpr size_t kQueuedMax = 256, kPeersMax = 1024;

  GatewayNetwork(const Dialer& dialer, env::Endpoint self);

  absl::StatusOr<std::unique_ptr<env::Stream>> Dial(const env::Endpoint& to,
                                                    Instant deadline) override;
  // Accepts nothing: connections arrive through Serve.
  absl::StatusOr<std::unique_ptr<env::Listener>> Listen(const env::Endpoint& at) override;
  absl::StatusOr<std::unique_ptr<env::DatagramSocket>> Bind(const env::Endpoint& at) override;

  // Suspends until an incoming gossip connection has ended.
  absl::Status Serve(rpc::Purpose purpose, env::Stream& stream, gossip::Driver& driver);

 private:
  class Socket;

  const Dialer& dialer_;
  const env::Endpoint self_;
  std::deque<env::Datagram> received_;
  fiber::Condition arrived_;
};

}  // namespace konsul::wan

#endif  // KONSUL_NET_WAN_GATEWAY_H_
