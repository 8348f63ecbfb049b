#include "cmd/cloud/oauth.h"

#include <openssl/err.h>
#include <openssl/pem.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <memory>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/agent/url.h"
#include "core/base/status.h"
#include "core/http/uri.h"
#include "core/record/json_reader.h"

namespace konsul::cloud {
namespace {

namespace json = boost::json;
using record::JsonView;

// Outside the cloud nobody responds at that address.
constexpr Duration kMetadataTimeout = 5s;

absl::StatusOr<json::value> PostForm(const Web& web, const std::string& url,
                                     const std::vector<http::QueryParameter>& fields,
                                     Instant deadline) {
  http::Request request =
      http::Request::Make("POST", "/", http::BuildTarget("/", fields).substr(2));
  request.headers.Set("Content-Type", "application/x-www-form-urlencoded");
  return web.Json(url, std::move(request), deadline);
}

// A JWT with RS256.
absl::StatusOr<std::string> SignJwt(const json::object& claims, const std::string& key_pem) {
  const std::string text = absl::WebSafeBase64Escape(R"({"alg":"RS256","typ":"JWT"})") + "." +
                           absl::WebSafeBase64Escape(json::serialize(claims));
  const std::unique_ptr<BIO, decltype(&BIO_free)> pem(BIO_new_mem_buf(key_pem.c_str(), -1),
                                                      &BIO_free);
  char no_passphrase[] = "";
  const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key(
      PEM_read_bio_PrivateKey(pem.get(), nullptr, nullptr, no_passphrase), &EVP_PKEY_free);
  const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context(EVP_MD_CTX_new(),
                                                                        &EVP_MD_CTX_free);
  unsigned char signature[1024];
  size_t size = sizeof(signature);
  if (key == nullptr ||
      EVP_DigestSignInit(context.get(), nullptr, EVP_sha256(), nullptr, key.get()) != 1 ||
      EVP_DigestSign(context.get(), signature, &size,
                     reinterpret_cast<const unsigned char*>(text.data()), text.size()) != 1) {
    ERR_clear_error();
    return absl::FailedPreconditionError("its private_key is not an RSA key in PEM");
  }
  return text + "." + absl::WebSafeBase64Escape({reinterpret_cast<char*>(signature), size});
}

absl::StatusOr<json::value> LogInWithGoogleFile(const Web& web, const std::string& path,
                                                Instant deadline) {
  const auto parsed = record::ParseJson(web.surroundings.file(path).value_or(""));
  if (!parsed.ok()) return absl::FailedPreconditionError("it is unreadable or not JSON");
  const JsonView file(*parsed);
  const std::string url = file["token_uri"].Text("https://oauth2.googleapis.com/token");
  if (file["type"].Text() == "authorized_user") {
    std::vector<http::QueryParameter> fields = {{"grant_type", "refresh_token"}};
    for (const char* key : {"client_id", "client_secret", "refresh_token"}) {
      fields.push_back({key, file[key].Text()});
    }
    return PostForm(web, url, fields, deadline);
  }
  if (file["type"].Text() != "service_account") {
    return absl::FailedPreconditionError("its type must be service_account or authorized_user");
  }
  const int64_t now = web.env.clock.WallNow().ns / 1'000'000'000;
  KONSUL_ASSIGN_OR_RETURN(const std::string jwt,
                          SignJwt({{"iss", file["client_email"].Text()},
                                   {"scope", "https://www.googleapis.com/auth/cloud-platform"},
                                   {"aud", url},
                                   {"iat", now},
                                   {"exp", now + 600}},
                                  file["private_key"].Text()));
  return PostForm(
      web, url, {{"grant_type", "urn:ietf:params:oauth:grant-type:jwt-bearer"}, {"assertion", jwt}},
      deadline);
}

struct AzureCloud {
  absl::string_view name, management, login;
};

absl::StatusOr<AzureCloud> AzureCloudOf(const std::string& name) {
  constexpr AzureCloud kClouds[] = {
      {"AzurePublicCloud", "https://management.azure.com", "https://login.microsoftonline.com"},
      {"AzureUSGovernmentCloud", "https://management.usgovcloudapi.net",
       "https://login.microsoftonline.us"},
      {"AzureChinaCloud", "https://management.chinacloudapi.cn", "https://login.chinacloudapi.cn"}};
  for (const AzureCloud& each : kClouds) {
    if (name.empty() || absl::EqualsIgnoreCase(name, each.name)) return each;
  }
  return absl::InvalidArgumentError(
      "environment is AzurePublicCloud, AzureUSGovernmentCloud or AzureChinaCloud");
}

// App Service and Container Apps name their own endpoint; machines use the metadata service.
absl::StatusOr<json::value> UseManagedIdentity(const Web& web, const AzureCloud& cloud,
                                               const std::string& client, Instant deadline) {
  http::Request request;
  std::string url = web.Variable("IDENTITY_ENDPOINT");
  if (url.empty()) {
    request.headers.Set("Metadata", "true");
    url = web.Variable("AZURE_POD_IDENTITY_AUTHORITY_HOST", "http://169.254.169.254") +
          "/metadata/identity/oauth2/token?api-version=2018-02-01";
    deadline = std::min(deadline, web.env.After(kMetadataTimeout));
  } else if (const std::string secret = web.Variable("IDENTITY_HEADER"); !secret.empty()) {
    request.headers.Set("X-IDENTITY-HEADER", secret);
    url += "?api-version=2019-08-01";
  } else {
    return absl::FailedPreconditionError(
        "IDENTITY_ENDPOINT without IDENTITY_HEADER, as on Azure Arc, is not supported; set "
        "AZURE_TENANT_ID, AZURE_CLIENT_ID and AZURE_CLIENT_SECRET");
  }
  absl::StrAppend(&url, "&resource=", http::EncodeQueryComponent(cloud.management), "%2F");
  if (!client.empty()) url += "&client_id=" + http::EncodeQueryComponent(client);
  return web.Direct().Json(url, request, deadline);
}

// App Service reports only the time of expiry.
Duration LifetimeOf(JsonView grant, WallTime now) {
  if (grant["expires_in"]) return 1s * grant["expires_in"].Count();
  return 1s * std::max<int64_t>(grant["expires_on"].Count() - now.ns / 1'000'000'000, 0);
}

absl::StatusOr<json::value> LogInToAzure(const Web& web, record::Texts options, Instant deadline) {
  const auto setting = [&](const char* option, const std::string& variable) {
    if (!options[option].empty()) return options[option];
    return web.Variable("ARM_" + variable, web.Variable("AZURE_" + variable));
  };
  KONSUL_ASSIGN_OR_RETURN(const AzureCloud cloud,
                          AzureCloudOf(setting("environment", "ENVIRONMENT")));
  const std::string client = setting("client_id", "CLIENT_ID");
  const std::string secret = setting("secret_access_key", "CLIENT_SECRET");
  const std::string token_file = web.Variable("AZURE_FEDERATED_TOKEN_FILE");
  if (secret.empty() && token_file.empty()) return UseManagedIdentity(web, cloud, client, deadline);
  std::vector<http::QueryParameter> fields = {
      {"grant_type", "client_credentials"},
      {"client_id", client},
      {"scope", absl::StrCat(cloud.management, "/.default")}};
  if (!secret.empty()) {
    fields.push_back({"client_secret", secret});
  } else {
    const std::optional<std::string> token = web.surroundings.file(token_file);
    if (!token) return absl::UnavailableError("cannot read " + token_file);
    fields.push_back({"client_assertion", std::string(absl::StripAsciiWhitespace(*token))});
    fields.push_back(
        {"client_assertion_type", "urn:ietf:params:oauth:client-assertion-type:jwt-bearer"});
  }
  const std::string authority = web.Variable("AZURE_AUTHORITY_HOST", cloud.login);
  return PostForm(web,
                  absl::StrCat(authority, authority.ends_with('/') ? "" : "/",
                               setting("tenant_id", "TENANT_ID"), "/oauth2/v2.0/token"),
                  fields, deadline);
}

}  // namespace

absl::StatusOr<std::string> OAuthApi::GoogleMetadata(const Web& web, const std::string& path,
                                                     Instant deadline) {
  const std::string url = "http://" + web.Variable("GCE_METADATA_HOST", "169.254.169.254");
  http::Request request = http::Request::Make("GET", "/computeMetadata/v1/" + path);
  request.headers.Set("Metadata-Flavor", "Google");
  deadline = std::min(deadline, web.env.After(kMetadataTimeout));
  return web.Retry("Google's metadata service", deadline,
                   [&] { return web.Direct().Send(url, request, deadline); });
}

OAuthApi OAuthApi::Google(const Web& web, record::Texts options) {
  std::string path = options["credentials_file"];
  if (path.empty()) path = web.Variable("GOOGLE_APPLICATION_CREDENTIALS");
  return {web, [web, path](Instant deadline) -> absl::StatusOr<json::value> {
            if (!path.empty()) {
              auto token = LogInWithGoogleFile(web, path, deadline);
              return token.ok() ? token : Annotate(token.status(), path);
            }
            const auto body =
                GoogleMetadata(web, "instance/service-accounts/default/token", deadline);
            if (body.ok()) return record::ParseJson(*body);
            return Annotate(body.status(), "GOOGLE_APPLICATION_CREDENTIALS is not set");
          }};
}

OAuthApi OAuthApi::Azure(const Web& web, record::Texts options) {
  return {web, [web, options](Instant deadline) { return LogInToAzure(web, options, deadline); }};
}

absl::StatusOr<std::string> OAuthApi::AzureUrl(const Web& web, record::Texts options) {
  if (!options["endpoint"].empty()) return options["endpoint"];
  const std::string name = options["environment"];
  KONSUL_ASSIGN_OR_RETURN(
      const AzureCloud cloud,
      AzureCloudOf(name.empty() ? web.Variable("ARM_ENVIRONMENT", web.Variable("AZURE_ENVIRONMENT"))
                                : name));
  return std::string(cloud.management);
}

absl::StatusOr<json::value> OAuthApi::Get(const std::string& url, Instant deadline) {
  while (true) {
    const bool renews = web_.env.clock.Now() >= renew_at_;
    if (renews) {
      const absl::StatusOr<json::value> grant = login_(deadline);
      if (!grant.ok()) return Annotate(grant.status(), "cannot get an access token");
      token_ = JsonView(*grant)["access_token"].Text();
      renew_at_ = web_.env.After(LifetimeOf(JsonView(*grant), web_.env.clock.WallNow()) / 2);
    }
    http::Request request;
    request.headers.Set("Authorization", "Bearer " + token_);
    absl::StatusOr<json::value> page = web_.Json(url, std::move(request), deadline);
    if (!absl::IsUnauthenticated(page.status())) return page;
    renew_at_ = Instant::Past();
    if (renews) return page;
  }
}

absl::StatusOr<json::value> OAuthApi::GetResource(const std::string& endpoint,
                                                  const std::string& id,
                                                  absl::string_view api_version, Instant deadline) {
  // Anything else would change the host, which gets the token.
  if (!id.starts_with('/')) return absl::UnavailableError("Azure returned a malformed resource ID");
  absl::StatusOr<json::value> resource =
      Get(absl::StrCat(endpoint, id, "?api-version=", api_version), deadline);
  return absl::IsNotFound(resource.status()) ? json::value() : resource;
}

absl::Status OAuthApi::List(const std::string& url, Instant deadline,
                            absl::FunctionRef<absl::Status(JsonView)> visit) {
  KONSUL_ASSIGN_OR_RETURN(const agent::Url first, agent::Url::Parse(url));
  std::string next = url;
  for (size_t pages = 0; !next.empty(); ++pages) {
    if (pages == Web::kPagesMax) return absl::UnavailableError("the listing has no last page");
    KONSUL_ASSIGN_OR_RETURN(const agent::Url place, agent::Url::Parse(next));
    // The token must not reach another server.
    if (place.endpoint != first.endpoint || place.is_secure != first.is_secure) {
      return absl::UnavailableError("the next page of the listing is on " + place.host);
    }
    KONSUL_ASSIGN_OR_RETURN(const json::value value, Get(next, deadline));
    const JsonView page(value);
    KONSUL_RETURN_IF_ERROR(visit(page));
    next = page["nextLink"].Text();
    if (const std::string token = page["nextPageToken"].Text(); !token.empty()) {
      next = absl::StrCat(url, absl::StrContains(url, '?') ? "&" : "?",
                          "pageToken=", http::EncodeQueryComponent(token));
    }
  }
  return absl::OkStatus();
}

}  // namespace konsul::cloud
