// The jwt auth method, and the parts of it that the oidc method builds on. Errors are as for
// Provider::Verify.
#ifndef KONSUL_CORE_ACL_JWT_PROVIDER_H_
#define KONSUL_CORE_ACL_JWT_PROVIDER_H_

#include <boost/json/value.hpp>
#include <memory>
#include <string>

#include "core/acl/provider.h"

namespace konsul::acl {

class JwtVerifier : public Provider {
 public:
  // The claims of a valid token, as a JSON object. May suspend.
  virtual absl::StatusOr<boost::json::value> Payload(api::Node& node,
                                                     const std::string& token) const = 0;
  // The OIDC discovery document, which is cached with the keys. May suspend.
  virtual absl::StatusOr<boost::json::value> Discover(api::Node& node) const = 0;
  // Applies ClaimMappings and ListClaimMappings.
  virtual absl::StatusOr<Claims> Map(const boost::json::value& payload) const = 0;
};

// For MakeProvider. Errors lack its prefix.
absl::StatusOr<std::unique_ptr<JwtVerifier>> MakeJwtProvider(const AuthMethod& method,
                                                             const boost::json::value& config,
                                                             state::Pace pace = {});

// A name that starts with a slash is a JSON pointer. Null if `payload`, an object, lacks the claim.
boost::json::value ClaimAt(const boost::json::value& payload, const std::string& name);

}  // namespace konsul::acl

#endif  // KONSUL_CORE_ACL_JWT_PROVIDER_H_
