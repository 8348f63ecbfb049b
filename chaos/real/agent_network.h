// How the runner reaches the agents of a running cluster: their addresses, TLS and token, from the
// environment variables of konsulctl.
#ifndef KONSUL_CHAOS_REAL_AGENT_NETWORK_H_
#define KONSUL_CHAOS_REAL_AGENT_NETWORK_H_

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "core/env/env.h"

namespace konsul::chaos::real {

// Connects only to the listed agents' hosts. `env` must outlive it.
class AgentNetwork final : public env::Network {
 public:
  // Blocks while it resolves names and reads files. Errors name the address or file.
  static absl::StatusOr<std::shared_ptr<AgentNetwork>> Make(
      const env::Env& env, const std::vector<std::string>& addresses);

  absl::StatusOr<std::unique_ptr<env::Stream>> Dial(const env::Endpoint& to,
                                                    Instant deadline) override;
  absl::StatusOr<std::unique_ptr<env::Listener>> Listen(const env::Endpoint& at) override {
    return plain_.network.Listen(at);
  }
  absl::StatusOr<std::unique_ptr<env::DatagramSocket>> Bind(const env::Endpoint& at) override {
    return plain_.network.Bind(at);
  }

  // The environment with this network.
  env::Env env();
  // In the order of the addresses.
  const std::vector<env::Endpoint>& agents() const { return agents_; }
  const std::string& token() const { return token_; }

 private:
  explicit AgentNetwork(const env::Env& env) : plain_(env) {}

  const env::Env plain_;
  std::vector<env::Endpoint> agents_;
  std::map<env::Endpoint, std::shared_ptr<env::Network>> tls_;
  std::string token_;
};

}  // namespace konsul::chaos::real

#endif  // KONSUL_CHAOS_REAL_AGENT_NETWORK_H_
