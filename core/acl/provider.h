// Auth methods: each verifies a bearer token and returns its claims
// (docs/reference/api/acl.md#auth-methods).
#ifndef KONSUL_CORE_ACL_PROVIDER_H_
#define KONSUL_CORE_ACL_PROVIDER_H_

#include <boost/json/object.hpp>
#include <memory>
#include <string>

#include "core/acl/records.h"
#include "core/api/node.h"

namespace konsul::acl {

// Two levels, as selectors name them: {"value": {"team": "a"}, "list": {"groups": ["x"]}}.
using Claims = boost::json::object;

// Made for one request.
class Provider {
 public:
  virtual ~Provider() = default;

  // Every claim that a login can have, for checking binding rules.
  virtual Claims SampleClaims() const = 0;
  // May suspend. A denial when the token is not valid; Unavailable when the identity provider
  // cannot be asked. No error contains the token.
  virtual absl::StatusOr<Claims> Verify(api::Node& node, const std::string& bearer_token) const = 0;
};

// FailedPrecondition says what is wrong with the method's type or configuration.
absl::StatusOr<std::unique_ptr<Provider>> MakeProvider(const AuthMethod& method);

// For MakeProvider. Their errors lack its prefix.
absl::StatusOr<std::unique_ptr<Provider>> MakeJwtProvider(const AuthMethod& method,
                                                          const boost::json::value& config);
absl::StatusOr<std::unique_ptr<Provider>> MakeKubernetesProvider(const boost::json::value& config);

// For providers.
absl::Status LoginDenied(absl::string_view why);
// The JSON of a 2xx response. Suspends. Otherwise Unavailable, naming the URL.
absl::StatusOr<boost::json::value> FetchJson(api::Node& node, const std::string& url,
                                             const std::string& ca_pem, http::Request request = {});
// The string at a JSON pointer; empty if there is none.
std::string TextAt(const boost::json::value& value, const char* pointer);

}  // namespace konsul::acl

#endif  // KONSUL_CORE_ACL_PROVIDER_H_
