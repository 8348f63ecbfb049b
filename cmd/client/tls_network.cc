#include "cmd/client/tls_network.h"

#include <functional>

#include "core/base/status.h"
#include "net/tls/client.h"

namespace konsul::client {

absl::StatusOr<std::shared_ptr<env::Network>> MakeTlsNetwork(const env::Env& env,
                                                             const TlsSettings& settings,
                                                             const std::string& host) {
  struct Owner {
    std::unique_ptr<tls::Client> client;
    std::unique_ptr<env::Network> network;  // refers to `client`
  };
  const auto owner = std::make_shared<Owner>();
  const tls::Client::Files files = {
      .ca_file = settings.ca_file,
      .ca_path = settings.ca_path,
      .cert_file = settings.cert_file,
      .key_file = settings.key_file,
      .system_roots = settings.ca_file.empty() && settings.ca_path.empty()};
  // A command serves no requests, so it may block while it reads files.
  const auto run_inline = [](const std::function<void()>& work) { work(); };
  KONSUL_ASSIGN_OR_RETURN(owner->client,
                          tls::Client::Make(env.clock, env.scheduler, run_inline, files));
  owner->network = owner->client->Over(
      env.network, {.name = settings.server_name.empty() ? host : settings.server_name,
                    .anybody = !settings.verify});
  return std::shared_ptr<env::Network>(owner, owner->network.get());
}

}  // namespace konsul::client
