// JSON Web Tokens (RFC 7519). cjose checks the signatures. Nothing suspends but through a `pace`.
// Errors are InvalidArgument or those of the pace, and never contain the token.
#ifndef KONSUL_CORE_ACL_JWT_H_
#define KONSUL_CORE_ACL_JWT_H_

#include <boost/json/value.hpp>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/state/pace.h"

namespace konsul::acl {

inline constexpr size_t kJwtBytesMax = 64 << 10;
// Parsing a key or checking a signature takes up to a millisecond.
inline constexpr size_t kKeysPerSlice = 3;

// Asymmetric only: a public key must never serve as an HMAC secret.
bool IsSupportedAlgorithm(absl::string_view name);

// An RSA, EC, Ed25519 or Ed448 public key, or a certificate of one, as a JWK (RFC 7517).
absl::StatusOr<std::string> JwkOfPem(const std::string& pem);

// The payload, if one of `keys` (each a JWK) has signed it by one of `algorithms`. NotFound when
// the token is well formed but none has.
absl::StatusOr<boost::json::value> VerifySignature(absl::string_view token,
                                                   const std::vector<std::string>& keys,
                                                   const std::vector<std::string>& algorithms,
                                                   state::Pace pace = {});

struct Expectations {
  std::string issuer;                  // empty: any
  std::vector<std::string> audiences;  // empty: the token must have none
  Duration clock_skew = 60s;
  // The lifetime of a token without "exp", and the lead time of one with only "exp".
  Duration expiration_leeway = 150s, not_before_leeway = 150s;
};
absl::Status CheckClaims(const boost::json::value& payload, const Expectations& expected,
                         WallTime now);

}  // namespace konsul::acl

#endif  // KONSUL_CORE_ACL_JWT_H_
