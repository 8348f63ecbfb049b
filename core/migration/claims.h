// Decides which requests Consul owns during a migration, and translates them
// (docs/internals/migration.md#requests). Nothing suspends.
#ifndef KONSUL_CORE_MIGRATION_CLAIMS_H_
#define KONSUL_CORE_MIGRATION_CLAIMS_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "core/api/endpoint.h"
#include "core/http/message.h"
#include "core/migration/records.h"

namespace konsul::migration {

// On each request to Consul, so that one which reaches a migrating Konsul does not circle.
inline constexpr char kRelayedHeader[] = "Konsul-Migration";

struct Claim {
  enum class Kind : uint8_t {
    kLocal,    // Konsul serves it
    kRefused,  // it needs the keys, and Consul has no such endpoint
    kRead,     // it changes nothing that a cut-over copies, so it can be repeated
    kWrite,
    kObjectWrite,   // the bridge mirrors its result
    kCatalogWrite,  // Consul keeps its nodes beyond the cut-over, until the migration ends
  };

  Kind kind = Kind::kLocal;
  http::Request request = {};  // for Consul, without a token, ?index and ?wait
  std::vector<Mark> written = {};
  bool shows_sessions = false;
  // This cluster would accept the session, so Consul may only lack the mirror of its checks.
  bool may_be_early = false;
};

// False for an endpoint whose requests are all kLocal.
bool MayClaim(const api::Endpoint& endpoint);
// `call.caller.identity` is set if the token is known. Errors are fit for the client.
absl::StatusOr<Claim> ClaimOf(const api::Endpoint& endpoint, const api::Call& call);
// Consul's response, as the client gets it.
http::Response Translate(const Claim& claim, http::Response from_consul);

}  // namespace konsul::migration

#endif  // KONSUL_CORE_MIGRATION_CLAIMS_H_
