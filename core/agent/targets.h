// Limits the addresses that checks of other parties may reach.
#ifndef KONSUL_CORE_AGENT_TARGETS_H_
#define KONSUL_CORE_AGENT_TARGETS_H_

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/env/names.h"
#include "core/env/network.h"

namespace konsul::agent {

// "10.0.0.0/8", "10.0.0.5", "db.example.com" or "*.example.com". InvalidArgument otherwise.
absl::Status ValidateTargetPattern(absl::string_view pattern);

// Dials only hosts whose name or address matches a pattern. A name is resolved once, and the
// address that was checked is dialled. Without patterns, it allows all but loopback, link-local
// and cloud metadata addresses. Calls suspend; a refusal is PermissionDenied and names `setting`.
class RestrictedNetwork final : public env::Network, public env::Names {
 public:
  // `network`, `names` (may be null) and `setting` outlive it. Its streams may outlive it.
  RestrictedNetwork(env::Network& network, env::Names* names, std::vector<std::string> patterns,
                    absl::string_view setting)
      : network_(network), names_(names), patterns_(std::move(patterns)), setting_(setting) {}

  // The allowed addresses. Datagram sockets are not restricted, so their users call this.
  absl::StatusOr<std::vector<std::string>> Find(const std::string& host, Instant deadline) override;
  absl::StatusOr<std::unique_ptr<env::Stream>> Dial(const env::Endpoint& to,
                                                    Instant deadline) override;
  absl::StatusOr<std::unique_ptr<env::Listener>> Listen(const env::Endpoint& at) override {
    return network_.Listen(at);
  }
  absl::StatusOr<std::unique_ptr<env::DatagramSocket>> Bind(const env::Endpoint& at) override {
    return network_.Bind(at);
  }

 private:
  bool Allows(absl::string_view host, const std::string& address) const;

  env::Network& network_;
  env::Names* const names_;
  const std::vector<std::string> patterns_;
  const absl::string_view setting_;
};

}  // namespace konsul::agent

#endif  // KONSUL_CORE_AGENT_TARGETS_H_
