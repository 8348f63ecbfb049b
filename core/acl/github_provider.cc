// The github auth method: an OAuth app, with organizations and teams as groups.
#include <set>
#include <string>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "core/acl/oauth.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"

namespace konsul::acl {
namespace {

namespace json = boost::json;

constexpr size_t kPageSize = 100, kPagesMax = 50;

struct GithubProvider final : OAuthProvider {
  static Claims ClaimsOf(const Subject& subject, const std::string& login) {
    return WithSubject({{"value", json::object{{"login", login}}}, {"list", json::object()}},
                       subject);
  }
  Claims SampleClaims() const override { return ClaimsOf({"sample"}, "sample"); }

  absl::StatusOr<std::string> AuthUrl(api::Node&, const BrowserLogin& login) const override {
    return LoginUrl(url + "/login/oauth/authorize", login, {{"scope", "read:org"}});
  }

  absl::StatusOr<Verified> Callback(api::Node& node, const BrowserLogin& login,
                                    const std::string& code) const override {
    KONSUL_ASSIGN_OR_RETURN(const json::value tokens,
                            Redeem(node, url + "/login/oauth/access_token", login, code, false));
    return Read(node, TextAt(tokens, "/access_token"));
  }

  Refreshed RefreshOne(api::Node& node, const Subject& user) const override {
    const absl::StatusOr<Verified> now = Read(node, user.credential);
    if (absl::IsPermissionDenied(now.status())) return std::optional<Subject>();
    KONSUL_RETURN_IF_ERROR(now.status());
    return now->subject;
  }

  // A denial if the token is revoked or its user is in no allowed organization.
  absl::StatusOr<Verified> Read(api::Node& node, const std::string& token) const {
    const absl::StatusOr<json::value> user = Get(node, api_url + "/user", token);
    if (absl::IsUnauthenticated(user.status())) return LoginDenied("GitHub refuses the token");
    KONSUL_RETURN_IF_ERROR(user.status());
    // A login name can be given up and taken by somebody else.
    uint64_t id = 0;
    record::JsonReader(*user).Read("id", id);
    if (id == 0) return Unusable(api_url + "/user", "the response has no id");
    std::set<std::string> groups;
    for (const bool teams : {false, true}) {
      KONSUL_ASSIGN_OR_RETURN(const json::array all,
                              List(node, api_url + (teams ? "/user/teams" : "/user/orgs"), token));
      for (const json::value& each : all) {
        const std::string owner =
            absl::AsciiStrToLower(TextAt(each, teams ? "/organization/login" : "/login"));
        if (absl::c_linear_search(organizations, owner))
          groups.insert(teams ? absl::StrCat(owner, "/", TextAt(each, "/slug")) : owner);
      }
    }
    if (groups.empty()) return LoginDenied("the user is in none of the AllowedOrganizations");
    const Subject subject{absl::StrCat(id), {groups.begin(), groups.end()}, token};
    return Verified{ClaimsOf(subject, TextAt(*user, "/login")), subject};
  }

  absl::StatusOr<json::array> List(api::Node& node, const std::string& list_url,
                                   const std::string& token) const {
    json::array all;
    for (size_t page = 1; page <= kPagesMax; ++page) {
      KONSUL_ASSIGN_OR_RETURN(
          const json::value items,
          Get(node, absl::StrCat(list_url, "?per_page=", kPageSize, "&page=", page), token));
      if (!items.is_array()) return Unusable(list_url, "the response is not a list");
      all.insert(all.end(), items.get_array().begin(), items.get_array().end());
      if (items.get_array().size() < kPageSize) return all;
    }
    return Unusable(list_url, absl::StrCat("it has ", kPageSize * kPagesMax, " entries or more"));
  }

  std::string url = "https://github.com", api_url;
  std::vector<std::string> organizations;  // in lower case
};

}  // namespace

absl::StatusOr<std::unique_ptr<Provider>> MakeGithubProvider(const json::value& config) {
  auto provider = std::make_unique<GithubProvider>();
  record::JsonReader reader(config);
  reader.Known({"ClientID", "ClientSecret", "AllowedOrganizations", "AllowedRedirectURIs", "URL",
                "APIURL", "CACert", "SyncInterval"});
  reader.Read("ClientID", provider->client);
  reader.Read("ClientSecret", provider->secret);
  reader.Read("AllowedOrganizations", provider->organizations);
  reader.Read("URL", provider->url);
  reader.Read("APIURL", provider->api_url);
  reader.Read("CACert", provider->ca);
  KONSUL_RETURN_IF_ERROR(provider->Configure(reader));
  if (provider->client.empty() || provider->secret.empty() || provider->organizations.empty() ||
      absl::c_linear_search(provider->organizations, "")) {
    return absl::InvalidArgumentError(
        "ClientID, ClientSecret and AllowedOrganizations are required");
  }
  for (std::string& each : provider->organizations) absl::AsciiStrToLower(&each);
  std::string &url = provider->url, &api_url = provider->api_url;
  if (url.ends_with('/')) url.pop_back();
  if (api_url.ends_with('/')) api_url.pop_back();
  if (api_url.empty())
    api_url = url == "https://github.com" ? "https://api.github.com" : url + "/api/v3";
  if (!IsProtected(url) || !IsProtected(api_url))
    return absl::InvalidArgumentError("URL and APIURL must be HTTPS URLs, except on loopback");
  return provider;
}

}  // namespace konsul::acl
