// A network on which machines can be dialed by their names, as they are known at that moment: in
// containers and pods, addresses change and names stay.
#ifndef KONSUL_CORE_ENV_NAMED_NETWORK_H_
#define KONSUL_CORE_ENV_NAMED_NETWORK_H_

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/base/status.h"
#include "core/env/clock.h"
#include "core/env/names.h"
#include "core/env/network.h"

namespace konsul::env {

class NamedNetwork final : public Network {
 public:
  // All outlive it.
  NamedNetwork(const Clock& clock, Network& network, Names& names)
      : clock_(clock), network_(network), names_(names) {}

  // Tries each address in turn with a share of the time left, and returns the first error if none
  // connects. An unknown name counts as Unavailable: it may exist later.
  absl::StatusOr<std::unique_ptr<Stream>> Dial(const Endpoint& to, Instant deadline) override {
    constexpr Duration kShareMin = 250ms, kShareMax = 5s;
    const auto addresses = names_.Find(to.host, deadline);
    if (absl::IsNotFound(addresses.status())) {
      return absl::UnavailableError(addresses.status().message());
    }
    KONSUL_RETURN_IF_ERROR(addresses.status());
    absl::Status first;
    int64_t left = std::ssize(*addresses);
    for (const std::string& address : *addresses) {
      const Instant now = clock_.Now();
      const Duration share =
          std::clamp((std::max(deadline, now) - now) / left, kShareMin, kShareMax);
      auto stream = network_.Dial({address, to.port},
                                  --left == 0 ? deadline : std::min(deadline, now + share));
      if (stream.ok() || absl::IsCancelled(stream.status())) return stream;
      first.Update(stream.status());
    }
    return first;
  }
  absl::StatusOr<std::unique_ptr<Listener>> Listen(const Endpoint& at) override {
    return network_.Listen(at);
  }
  absl::StatusOr<std::unique_ptr<DatagramSocket>> Bind(const Endpoint& at) override {
    return network_.Bind(at);
  }

 private:
  const Clock& clock_;
  Network& network_;
  Names& names_;
};

}  // namespace konsul::env

#endif  // KONSUL_CORE_ENV_NAMED_NETWORK_H_
