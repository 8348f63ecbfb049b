// Connections to outside services, through the HTTP proxy that applies to each. Health checks and
// Konsul's own nodes do not use it.
#ifndef KONSUL_NET_EGRESS_ROUTE_H_
#define KONSUL_NET_EGRESS_ROUTE_H_

#include <memory>
#include <utility>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/env/network.h"
#include "core/http/message.h"
#include "net/egress/proxies.h"

namespace konsul::egress {

// Either for https URLs, with TLS above it, or for http URLs. Its streams may outlive it.
class Route final : public env::Network {
 public:
  // `network` dials hosts by name, and outlives it.
  Route(env::Network& network, Proxies proxies, bool secure)
      : network_(network), proxies_(std::move(proxies)), secure_(secure) {}

  // The form in which `request` must be sent on a connection to `server`: a proxy needs the whole
  // URL of a plain HTTP request, and its credentials. `host` is that of the Host header.
  http::Request Prepare(http::Request request, const env::Endpoint& server,
                        absl::string_view host) const;

  // Suspends. Errors are those of Proxies::For and of the network, or Unavailable if the proxy
  // refuses the tunnel.
  absl::StatusOr<std::unique_ptr<env::Stream>> Dial(const env::Endpoint& to,
                                                    Instant deadline) override;
  absl::StatusOr<std::unique_ptr<env::Listener>> Listen(const env::Endpoint& at) override {
    return network_.Listen(at);
  }
  absl::StatusOr<std::unique_ptr<env::DatagramSocket>> Bind(const env::Endpoint& at) override {
    return network_.Bind(at);
  }

 private:
  env::Network& network_;
  const Proxies proxies_;
  const bool secure_;
};

}  // namespace konsul::egress

#endif  // KONSUL_NET_EGRESS_ROUTE_H_
