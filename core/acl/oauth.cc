#include "core/acl/oauth.h"

#include <boost/json/value_from.hpp>
#include <string>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/base/contain.h"
#include "core/base/status.h"
#include "core/http/uri.h"
#include "core/record/json_reader.h"

namespace konsul::acl {
namespace {

namespace json = boost::json;

constexpr size_t kCodeBytesMax = 16 << 10;

// "?a=b&c=d", without the parameters that are empty.
std::string Query(OAuthProvider::Form form) {
  std::erase_if(form, [](const auto& each) { return each.value.empty(); });
  return http::BuildTarget("/", form).substr(1);
}

// Whether the error of a token endpoint is about the user's grant, not the client or the provider.
bool RefusesGrant(const OAuthProvider::Reply& reply) {
  constexpr absl::string_view kRefusals[] = {
      "invalid_grant",                                                // RFC 6749
      "interaction_required",  "consent_required", "login_required",  // OpenID Connect, Entra ID
      "bad_verification_code", "bad_refresh_token"};                  // GitHub
  const std::string error = TextAt(reply.body, "/error");
  // Dex. Elsewhere this code means a malformed request.
  const bool described =
      error == "invalid_request" &&
      absl::StartsWithIgnoreCase(TextAt(reply.body, "/error_description"), "refresh token");
  return reply.status < 500 && reply.status != 429 &&
         (described || absl::c_linear_search(kRefusals, error));
}

}  // namespace

bool IsProtected(absl::string_view url) {
  if (absl::StartsWith(url, "https://")) return true;
  if (!absl::ConsumePrefix(&url, "http://")) return false;
  const absl::string_view authority = url.substr(0, url.find('/'));
  const absl::string_view host = authority.substr(0, authority.find(':'));
  return !absl::StrContains(authority, '@') &&
         (host == "localhost" || absl::StartsWith(authority, "[::1]") ||
          (absl::StartsWith(host, "127.") && host.find_first_not_of("0123456789.") == host.npos));
}

absl::Status Unusable(absl::string_view url, absl::string_view why) {
  return absl::UnavailableError(
      absl::StrCat("the auth method cannot use ", absl::Utf8SafeCEscape(url), ": ", why));
}

Claims WithSubject(Claims claims, const Subject& subject) {
  claims["value"].as_object().emplace("username", subject.name);
  claims["list"].as_object().emplace("groups", json::value_from(subject.groups));
  return claims;
}

absl::Status OAuthProvider::Configure(record::JsonReader& reader) {
  std::vector<std::string> redirect_uris;
  reader.Read("AllowedRedirectURIs", redirect_uris);
  KONSUL_RETURN_IF_ERROR(ReadSyncSettings(reader));
  if (redirect_uris.empty()) return absl::InvalidArgumentError("AllowedRedirectURIs is required");
  return absl::OkStatus();
}

absl::StatusOr<OAuthProvider::Reply> OAuthProvider::Send(api::Node& node, const std::string& url,
                                                         http::Request request) const {
  if (!IsProtected(url)) return Unusable(url, "it is not an HTTPS URL");
  request.headers.Set("Accept", "application/json");
  const auto response = SendToProvider(node, url, ca, std::move(request));
  if (absl::IsCancelled(response.status())) return response.status();
  if (!response.ok()) return Unusable(url, response.status().message());
  return Reply{response->status, record::ParseJson(response->body).value_or(nullptr)};
}

absl::StatusOr<json::value> OAuthProvider::Get(api::Node& node, const std::string& url,
                                               const std::string& access_token) const {
  http::Request request;
  request.headers.Set("Authorization", "Bearer " + access_token);
  KONSUL_ASSIGN_OR_RETURN(Reply reply, Send(node, url, std::move(request)));
  if (reply.status == 200 && reply.body.is_structured()) return std::move(reply.body);
  const absl::Status error =
      Unusable(url, reply.status == 200 ? "the response is not JSON"
                                        : absl::StrCat("status ", reply.status));
  // GitHub responds with 403 to rate limits too.
  const bool suspended = reply.status == 403 &&
                         absl::StrContains(TextAt(reply.body, "/message"), "account was suspended");
  return reply.status == 401 || suspended ? absl::UnauthenticatedError(error.message()) : error;
}

absl::StatusOr<json::value> OAuthProvider::Grant(api::Node& node, const std::string& url, Form form,
                                                 bool basic) const {
  http::Request request{.method = "POST"};
  request.headers.Set("Content-Type", "application/x-www-form-urlencoded");
  if (basic) {
    request.headers.Set("Authorization",
                        "Basic " + absl::Base64Escape(http::EncodeQueryComponent(client) + ":" +
                                                      http::EncodeQueryComponent(secret)));
  } else {
    form.insert(form.end(), {{"client_id", client}, {"client_secret", secret}});
  }
  request.body = Query(std::move(form)).substr(1);
  KONSUL_ASSIGN_OR_RETURN(Reply reply, Send(node, url, std::move(request)));
  const std::string token = TextAt(reply.body, "/access_token");
  if (reply.status == 200 && !token.empty() && absl::c_all_of(token, absl::ascii_isgraph))
    return std::move(reply.body);
  // Not error_description, which may quote the request.
  const std::string error = absl::CEscape(TextAt(reply.body, "/error").substr(0, 64));
  if (RefusesGrant(reply))
    return LoginDenied(absl::StrCat("the identity provider refused the code (", error, ")"));
  return Unusable(
      url, absl::StrCat("status ", reply.status, ", ", error.empty() ? "no access token" : error));
}

absl::StatusOr<json::value> OAuthProvider::Redeem(api::Node& node, const std::string& url,
                                                  const BrowserLogin& login,
                                                  const std::string& code, bool basic) const {
  if (code.size() > kCodeBytesMax)
    return absl::InvalidArgumentError(absl::StrCat("Code exceeds ", kCodeBytesMax, " bytes"));
  return Grant(node, url,
               {{"grant_type", "authorization_code"},
                {"code", code},
                {"redirect_uri", login.redirect_uri},
                {"code_verifier", login.verifier}},
               basic);
}

std::string OAuthProvider::LoginUrl(const std::string& url, const BrowserLogin& login,
                                    Form form) const {
  const std::string digest = absl::HexStringToBytes(Sha256Of(login.verifier));
  form.insert(form.end(), {{"response_type", "code"},
                           {"client_id", client},
                           {"redirect_uri", login.redirect_uri},
                           {"state", login.state},
                           {"code_challenge", absl::WebSafeBase64Escape(digest)},
                           {"code_challenge_method", "S256"}});
  return absl::StrCat(url, absl::StrContains(url, '?') ? "&" : "?",
                      Query(std::move(form)).substr(1));
}

std::vector<Provider::Refreshed> OAuthProvider::Refresh(api::Node& node,
                                                        const std::vector<Subject>& users) const {
  std::vector<Refreshed> out;
  // A single timeout may be specific to its user.
  for (int timeouts = 0; timeouts < 2 && out.size() < users.size();) {
    const Instant slow = node.env.After(5s);
    out.push_back(RefreshOne(node, users[out.size()]));
    const Refreshed& last = out.back();
    const absl::Status status = last.ok() && *last ? (*last)->confirmed : last.status();
    timeouts = !status.ok() && node.env.clock.Now() > slow ? timeouts + 1 : 0;
    if (absl::IsCancelled(status)) out.resize(users.size(), status);
  }
  // The others might each wait as long, so they wait together. Skipping them would let two users
  // whose requests hang get everyone's tokens revoked.
  const size_t begun = out.size();
  size_t done = begun;
  out.resize(users.size(), absl::CancelledError());
  fiber::Condition ended(node.env.scheduler);
  fiber::Group rest(node.env.scheduler);
  for (size_t i = begun; i < users.size(); ++i) {
    rest.Spawn("user-refresh", [&, i] {
      out[i] = Contain(node.env.logger, "user sync", [&] { return RefreshOne(node, users[i]); });
      ++done;
      ended.NotifyAll();
    });
  }
  ended.Await([&] { return done == users.size(); }).IgnoreError();
  rest.Cancel();
  rest.Join();
  return out;
}

}  // namespace konsul::acl
