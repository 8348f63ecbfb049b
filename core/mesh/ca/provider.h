// Where the CA's private keys live: in the Raft state, or in Vault.
#ifndef KONSUL_CORE_MESH_CA_PROVIDER_H_
#define KONSUL_CORE_MESH_CA_PROVIDER_H_

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/api/mesh.h"
#include "core/base/time.h"
#include "core/env/env.h"
#include "core/env/network.h"
#include "core/env/pki.h"
#include "core/http/message.h"
#include "core/mesh/ca/config.h"
#include "core/mesh/ca/records.h"

namespace konsul::ca {

// One configuration in use. Several fibers may call it at once, and every call may suspend. Only
// Discard invalidates an Issuer, so an update that fails leaves the CA working.
class Provider {
 public:
  explicit Provider(Config config_in) : config(std::move(config_in)) {}
  virtual ~Provider() = default;

  // The root that the configuration selects. `current` is the one that this provider returned
  // before, or empty. A root is created from `profile` if there is none, or if `renew` is set and
  // the operator did not supply it.
  virtual absl::StatusOr<Issuer> FindRoot(const Issuer& current, bool renew,
                                          const env::Pki::Profile& profile) = 0;
  // A new key, and the certificate that `sign` returns for its request.
  using Signer = std::function<absl::StatusOr<std::string>(const std::string& request)>;
  virtual absl::StatusOr<Issuer> CreateIntermediate(const Signer& sign) = 0;
  // Tries to delete one that was never stored.
  virtual void Discard(const Issuer&) {}
  virtual absl::StatusOr<std::string> Sign(const Issuer& issuer, const std::string& request,
                                           const env::Pki::Profile& profile) = 0;
  virtual absl::StatusOr<std::string> CrossSign(const Issuer& issuer, const std::string& root) = 0;
  // Keeps the provider's credentials valid. Every server calls it once a second.
  virtual absl::Status Maintain() { return absl::OkStatus(); }

  const Config config;
};

// Sends one request on a new connection. `encrypt` puts TLS over a network, and is null for plain
// HTTP. Suspends.
using Fetch = std::function<absl::StatusOr<http::Response>(
    const env::Endpoint& server,
    const std::function<std::unique_ptr<env::Network>(env::Network&)>& encrypt,
    const http::Request& request, size_t body_max, Instant deadline)>;

// The tokens of the configurations in use and of the last one tried. Providers with the same
// credentials share a token, because a login may not be repeatable.
struct VaultToken;
using VaultTokens = std::vector<std::shared_ptr<VaultToken>>;

// `pki` and `options` outlive the result. Neither function suspends.
std::unique_ptr<Provider> MakeBuiltInProvider(Config config, env::Pki& pki);
std::unique_ptr<Provider> MakeVaultProvider(Config config, const env::Env& env,
                                            const api::MeshOptions& options, Fetch fetch,
                                            VaultTokens& tokens);

}  // namespace konsul::ca

#endif  // KONSUL_CORE_MESH_CA_PROVIDER_H_
