// Auth methods: each verifies a bearer token and returns its claims
// (docs/reference/api/acl.md#auth-methods).
#ifndef KONSUL_CORE_ACL_PROVIDER_H_
#define KONSUL_CORE_ACL_PROVIDER_H_

#include <boost/json/object.hpp>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/acl/records.h"
#include "core/api/endpoint.h"
#include "core/api/node.h"
#include "core/record/json_reader.h"

namespace konsul::acl {

// Two levels, as selectors name them: {"value": {"team": "a"}, "list": {"groups": ["x"]}}.
using Claims = boost::json::object;

// A person, as an identity provider knows them.
struct Subject {
  std::string name;  // unique and stable within the auth method
  std::vector<std::string> groups = {};
  std::string credential =
      {};  // what Provider::Refresh needs, such as a refresh token; never shown
  // An error: Provider::Refresh could not check the account or its groups. The other members are
  // stored all the same, since a refresh token may have rotated.
  absl::Status confirmed = {};
};

// The result of a login.
struct Verified {
  Claims claims;
  std::optional<Subject> subject = std::nullopt;  // only for methods that sign in people
};

// What a login in a browser remembers between its two requests. All but the URI are random.
struct BrowserLogin {
  std::string redirect_uri, state, nonce, verifier;
};

// How long a user who cannot be refreshed keeps their tokens, unless SyncGracePeriod is set.
inline constexpr Duration kSyncGracePeriod = 1h;

// Made for one request. Errors are as for Verify; a method refuses the kinds of login that it
// lacks.
class Provider {
 public:
  virtual ~Provider() = default;

  // Every claim that a login can have, for checking binding rules.
  virtual Claims SampleClaims() const = 0;
  // May suspend. A denial when the token is not valid; Unavailable when the identity provider
  // cannot be asked. No error contains the token.
  virtual absl::StatusOr<Claims> Verify(api::Node& node, const std::string& bearer_token) const;
  virtual absl::StatusOr<Verified> VerifyPassword(api::Node& node, const std::string& user,
                                                  const std::string& password) const;
  // Where to send the browser.
  virtual absl::StatusOr<std::string> AuthUrl(api::Node& node, const BrowserLogin& login) const;
  // `response` is what the browser brings back: an authorization code, or a SAML response.
  virtual absl::StatusOr<Verified> Callback(api::Node& node, const BrowserLogin& login,
                                            const std::string& response) const;

  // How often the leader refreshes the users who have tokens; zero: never.
  virtual Duration SyncInterval() const { return Duration::zero(); }
  virtual Duration SyncGracePeriod() const { return kSyncGracePeriod; }
  // The current state of each user, in order: nothing if the provider says that they may no longer
  // log in, and an error if it cannot say. Suspends.
  using Refreshed = absl::StatusOr<std::optional<Subject>>;
  virtual std::vector<Refreshed> Refresh(api::Node& node, const std::vector<Subject>& users) const;
};

// FailedPrecondition says what is wrong with the method's type or configuration. Suspends through
// `pace` while it parses many keys.
absl::StatusOr<std::unique_ptr<Provider>> MakeProvider(const AuthMethod& method,
                                                       const state::Pace& pace = {});

// For MakeProvider. Errors lack its prefix.
absl::StatusOr<std::unique_ptr<Provider>> MakeKubernetesProvider(const boost::json::value& config);
absl::StatusOr<std::unique_ptr<Provider>> MakeAwsProvider(const boost::json::value& config);
// Where aws-iam sends a request without STSEndpoint: to `signed_url` if that is a regional endpoint
// of STS, and otherwise to the global one.
std::string StsEndpointFor(const std::string& signed_url);

// Applies the method's binding rules, stores a token and responds with it (login_endpoints.cc).
// Suspends. A denial if the login is granted nothing.
api::Answer IssueToken(api::Call& call, const AuthMethod& method, const Verified& login,
                       const record::Texts& meta);

// Returns `answer`, after counting it for konsul_acl_logins_total.
api::Answer CountLogin(api::Node& node, const AuthMethod& method, api::Answer answer);

// For providers.

// The settings of the methods that refresh their users.
struct SyncingProvider : Provider {
  // Also returns an earlier error of the reader.
  absl::Status ReadSyncSettings(record::JsonReader& config);
  Duration SyncInterval() const final { return interval; }
  Duration SyncGracePeriod() const final { return grace_period; }

  Duration interval = 5min, grace_period = kSyncGracePeriod;
};

absl::Status LoginDenied(absl::string_view why);
// Suspends. Follows the redirects of a GET without credentials, unless they lead to a less
// protected URL. Errors do not name `url`.
absl::StatusOr<http::Response> SendToProvider(api::Node& node, std::string url,
                                              const std::string& ca_pem, http::Request request);
// The JSON of a 2xx response. Suspends. Otherwise Unavailable, naming the URL.
absl::StatusOr<boost::json::value> FetchJson(api::Node& node, const std::string& url,
                                             const std::string& ca_pem, http::Request request = {});
// The string at a JSON pointer; empty if there is none.
std::string TextAt(const boost::json::value& value, const char* pointer);

}  // namespace konsul::acl

#endif  // KONSUL_CORE_ACL_PROVIDER_H_
