#include "core/acl/provider.h"

#include <boost/json/serialize.hpp>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/acl/identity_request.h"
#include "core/acl/jwt_provider.h"
#include "core/acl/listing.h"
#include "core/acl/oauth.h"
#include "core/acl/runtime.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"

namespace konsul::acl {
namespace {

constexpr int kRedirectsMax = 5;

// RFC 3986, section 5.2, except that dot segments are left to the server.
std::string ResolveLocation(absl::string_view url, absl::string_view location) {
  const size_t delimiter = location.find_first_of(":/?#");
  if (delimiter != location.npos && location[delimiter] == ':') return std::string(location);
  url = url.substr(0, url.find_first_of("?#"));
  const size_t slashes = url.find("//"), path = url.find('/', slashes + 2);
  if (absl::StartsWith(location, "//")) return absl::StrCat(url.substr(0, slashes), location);
  if (absl::StartsWith(location, "/")) return absl::StrCat(url.substr(0, path), location);
  if (absl::StartsWith(location, "?")) return absl::StrCat(url, location);
  return absl::StrCat(path == url.npos ? url : url.substr(0, url.rfind('/')), "/", location);
}

}  // namespace

absl::StatusOr<std::unique_ptr<Provider>> MakeProvider(const AuthMethod& method,
                                                       const state::Pace& pace) {
  const boost::json::value config =
      record::ParseJson(method.config).value_or(boost::json::object());
  absl::StatusOr<std::unique_ptr<Provider>> provider = absl::InvalidArgumentError(
      "Type should be one of: aws-iam, github, jwt, kubernetes, ldap, oidc, saml");
  if (method.type == "jwt") provider = MakeJwtProvider(method, config, pace);
  if (method.type == "kubernetes") provider = MakeKubernetesProvider(config);
  if (method.type == "aws-iam") provider = MakeAwsProvider(config);
  if (method.type == "ldap") provider = MakeLdapProvider(method, config);
  if (method.type == "saml") provider = MakeSamlProvider(method, config);
  if (method.type == "oidc") provider = MakeOidcProvider(method, config);
  if (method.type == "github") provider = MakeGithubProvider(config);
  if (provider.ok() || absl::IsCancelled(provider.status())) return provider;
  return absl::FailedPreconditionError(
      absl::StrCat("Invalid Auth Method: ",
                   absl::StripPrefix(provider.status().message(), record::kDecodeFailed)));
}

void HideSecrets(AuthMethod& method) {
  constexpr absl::string_view kSecretKeys[] = {"OIDCClientSecret", "ClientSecret", "BindPassword"};
  absl::StatusOr<boost::json::value> config = record::ParseJson(method.config);
  if (!config.ok() || !config->is_object()) return;
  for (auto& member : config->get_object()) {
    for (const absl::string_view key : kSecretKeys) {
      if (!absl::EqualsIgnoreCase(key, std::string(member.key()))) continue;
      member.value() = std::string(kHidden);
      method.config.assign(boost::json::serialize(*config));
    }
  }
}

api::Answer CountLogin(api::Node& node, const AuthMethod& method, api::Answer answer) {
  const absl::Status& status = answer.status();
  const bool denied = absl::IsPermissionDenied(status) || absl::IsInvalidArgument(status);
  ++Runtime::Of(node).logins[{method.type, status.ok() ? "success" : denied ? "denied" : "error"}];
  return answer;
}

absl::StatusOr<Claims> Provider::Verify(api::Node&, const std::string&) const {
  return absl::InvalidArgumentError("This auth method does not accept bearer tokens");
}

absl::StatusOr<Verified> Provider::VerifyPassword(api::Node&, const std::string&,
                                                  const std::string&) const {
  return absl::InvalidArgumentError("This auth method does not accept passwords");
}

absl::StatusOr<std::string> Provider::AuthUrl(api::Node&, const BrowserLogin&) const {
  return absl::InvalidArgumentError("This auth method has no browser login");
}

absl::StatusOr<Verified> Provider::Callback(api::Node&, const BrowserLogin&,
                                            const std::string&) const {
  return absl::InvalidArgumentError("This auth method has no browser login");
}

std::vector<Provider::Refreshed> Provider::Refresh(api::Node&,
                                                   const std::vector<Subject>& users) const {
  return {users.size(), absl::UnimplementedError("This auth method cannot refresh users")};
}

absl::Status SyncingProvider::ReadSyncSettings(record::JsonReader& config) {
  config.Read("SyncInterval", interval);
  config.Read("SyncGracePeriod", grace_period);
  KONSUL_RETURN_IF_ERROR(config.status());
  if (interval != 0s && interval < 1s)
    return absl::InvalidArgumentError("SyncInterval must be at least 1s, or 0s for never");
  if (grace_period < 1s) return absl::InvalidArgumentError("SyncGracePeriod must be at least 1s");
  if (interval == 0s && config.IsThere("SyncGracePeriod"))
    return absl::InvalidArgumentError("SyncGracePeriod needs a SyncInterval other than 0s");
  return absl::OkStatus();
}

absl::Status LoginDenied(absl::string_view why) {
  return absl::PermissionDeniedError(absl::StrCat("Permission denied: ", why));
}

absl::StatusOr<http::Response> SendToProvider(api::Node& node, std::string url,
                                              const std::string& ca_pem, http::Request request) {
  const Fetch& fetch = Runtime::Of(node).options.fetch;
  if (!fetch) return absl::UnavailableError("this node makes no HTTP requests");
  request.headers.Set("User-Agent", "Konsul");  // web application firewalls require one
  const bool follows = request.method == "GET" && !request.headers.Get("Authorization");
  for (int redirects = 0; redirects <= kRedirectsMax; ++redirects) {
    KONSUL_ASSIGN_OR_RETURN(http::Response response, fetch(url, ca_pem, request));
    const std::string location(response.headers.Get("Location").value_or(""));
    if (!follows || response.status / 100 != 3 || location.empty()) return response;
    const std::string next = ResolveLocation(url, location);
    // Keys and metadata decide who can log in.
    if (!absl::StartsWithIgnoreCase(next, "https://") &&
        (absl::StartsWithIgnoreCase(url, "https://") || IsProtected(url) != IsProtected(next))) {
      return absl::UnavailableError(absl::StrCat(
          "it redirects to ", absl::CEscape(next.substr(0, 200)), ", which is not an HTTPS URL"));
    }
    url = next;
  }
  return absl::UnavailableError(absl::StrCat("more than ", kRedirectsMax, " redirects"));
}

absl::StatusOr<boost::json::value> FetchJson(api::Node& node, const std::string& url,
                                             const std::string& ca_pem, http::Request request) {
  const auto failed = [&](absl::string_view why) {
    return absl::UnavailableError(
        absl::StrCat("the auth method cannot use ", absl::Utf8SafeCEscape(url), ": ", why));
  };
  request.headers.Set("Accept", "application/json");
  const absl::StatusOr<http::Response> response =
      SendToProvider(node, url, ca_pem, std::move(request));
  if (absl::IsCancelled(response.status())) return response.status();
  if (!response.ok()) return failed(response.status().message());
  if (response->status / 100 != 2) return failed(absl::StrCat("status ", response->status));
  absl::StatusOr<boost::json::value> value = record::ParseJson(response->body);
  return value.ok() ? value : failed("the response is not JSON");
}

std::string TextAt(const boost::json::value& value, const char* pointer) {
  return record::JsonView(value).At(pointer).Text();
}

}  // namespace konsul::acl
