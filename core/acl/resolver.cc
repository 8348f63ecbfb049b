#include "core/acl/resolver.h"

#include <openssl/crypto.h>

#include "absl/strings/ascii.h"
#include "core/acl/tenancy.h"
#include "core/base/status.h"

namespace konsul::acl {

bool Resolver::IsRecovery(absl::string_view secret) const {
  const std::string& recovery = node_.tokens.recovery;
  return !recovery.empty() && secret.size() == recovery.size() &&
         CRYPTO_memcmp(secret.data(), recovery.data(), recovery.size()) == 0;
}

Resolver::Resolved Resolver::ResolveIn(absl::string_view name_space, absl::string_view secret,
                                       Freshness freshness) {
  if (IsDefault(name_space)) return Resolve(secret, freshness);
  if (IsRecovery(secret)) return NoPermissionsIn("agent-recovery", name_space);
  KONSUL_ASSIGN_OR_RETURN(const auto token, Find(secret, freshness));
  return TokenIdentity::In(std::static_pointer_cast<const TokenIdentity>(token), name_space);
}

Resolver::Resolved Resolver::Resolve(absl::string_view secret, Freshness freshness) {
  if (!IsRecovery(secret)) return Find(secret, freshness);
  const auto rules = std::make_shared<policy::Rules>();
  rules->all[static_cast<size_t>(api::Resource::kAgent)]
      .exact[absl::AsciiStrToLower(node_.options.name)] = api::Access::kWrite;
  rules->all[static_cast<size_t>(api::Resource::kNode)] = {.prefix = {{"", api::Access::kRead}},
                                                           .prefix_lengths = {0}};
  const auto identity = std::make_shared<FixedIdentity>();
  identity->accessor = identity->fingerprint = "agent-recovery";
  identity->authorizer = policy::Authorizer({{"the agent recovery token", rules}});
  return identity;
}

absl::Status Resolver::Unverifiable() {
  return absl::PermissionDeniedError(
      "Permission denied: the token cannot be verified because no leader is reachable "
      "(acl.down_policy)");
}

Instant Resolver::InstantOf(int64_t expires) const {
  if (expires == INT64_MAX) return Instant::Never();
  return node_.env.After(Duration(expires - node_.env.clock.WallNow().ns));
}

}  // namespace konsul::acl
