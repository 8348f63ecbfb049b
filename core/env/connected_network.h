// Lets env::Tls::Over encrypt a connection that began in plain text, as with STARTTLS.
#ifndef KONSUL_CORE_ENV_CONNECTED_NETWORK_H_
#define KONSUL_CORE_ENV_CONNECTED_NETWORK_H_

#include <memory>
#include <utility>

#include "absl/status/statusor.h"
#include "core/base/check.h"
#include "core/env/network.h"

namespace konsul::env {

// Dial returns the stream, once. The stream may outlive it. Nothing suspends.
class ConnectedNetwork final : public Network {
 public:
  explicit ConnectedNetwork(std::unique_ptr<Stream> stream) : stream_(std::move(stream)) {}
  absl::StatusOr<std::unique_ptr<Stream>> Dial(const Endpoint&, Instant) override {
    KONSUL_CHECK(stream_ != nullptr);
    return std::move(stream_);
  }
  absl::StatusOr<std::unique_ptr<Listener>> Listen(const Endpoint&) override {
    return absl::UnimplementedError("cannot listen");
  }
  absl::StatusOr<std::unique_ptr<DatagramSocket>> Bind(const Endpoint&) override {
    return absl::UnimplementedError("cannot bind");
  }

 private:
  std::unique_ptr<Stream> stream_;
};

}  // namespace konsul::env

#endif  // KONSUL_CORE_ENV_CONNECTED_NETWORK_H_
