#include "core/acl/jwt_provider.h"

#include <boost/json/serialize.hpp>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/acl/jwt.h"
#include "core/acl/runtime.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"

namespace konsul::acl {
namespace {

namespace json = boost::json;

constexpr size_t kKeysMax = 64;
constexpr Duration kKeysAgeMax = 5min;  // until a key that the provider withdrew is dropped
constexpr Duration kFetchPause = 1s;    // callers without any credentials can cause a download

absl::StatusOr<json::string> Scalar(const json::value& claim, const std::string& name) {
  if (claim.is_structured())
    return LoginDenied(absl::StrCat("claim \"", name, "\" is not a string, number or boolean"));
  return claim.is_string() ? claim.get_string()
                           : json::string(claim.is_null() ? "" : json::serialize(claim));
}

struct JwtProvider final : JwtVerifier {
  Claims SampleClaims() const override {
    json::object values, lists;
    for (const auto& [claim, name] : mappings) values[name] = "sample";
    for (const auto& [claim, name] : list_mappings) lists[name] = json::array();
    return {{"value", values}, {"list", lists}};
  }

  absl::StatusOr<Claims> Verify(api::Node& node, const std::string& bearer_token) const override {
    KONSUL_ASSIGN_OR_RETURN(const json::value payload, Payload(node, bearer_token));
    return Map(payload);
  }

  absl::StatusOr<json::value> Discover(api::Node& node) const override {
    const std::shared_ptr<Runtime::KeySet> set = KeySetOf(Runtime::Of(node));
    if (node.env.clock.Now() >= set->fetched + kKeysAgeMax)
      KONSUL_RETURN_IF_ERROR(DownloadKeys(node, *set));
    return record::ParseJson(set->discovery);
  }

  absl::StatusOr<json::value> Payload(api::Node& node,
                                      const std::string& bearer_token) const override {
    Expectations bound = expected;
    // Of a copy, because another login may replace a downloaded set meanwhile.
    const auto verify = [&](const std::vector<std::string>& current) {
      return VerifySignature(bearer_token, std::vector(current), algorithms,
                             node.long_reads.BackgroundPace());
    };
    absl::StatusOr<json::value> payload = verify(keys);
    if (keys.empty() && absl::IsNotFound(payload.status())) {
      const std::shared_ptr<Runtime::KeySet> set = KeySetOf(Runtime::Of(node));
      const Instant now = node.env.clock.Now();
      if (now < set->fetched + kKeysAgeMax) payload = verify(set->keys);
      if (!payload.ok()) {
        KONSUL_RETURN_IF_ERROR(DownloadKeys(node, *set));
        payload = verify(set->keys);
      }
      if (bound.issuer.empty()) bound.issuer = set->issuer;
    }
    const absl::Status valid =
        payload.ok() ? CheckClaims(*payload, bound, node.env.clock.WallNow()) : payload.status();
    if (!valid.ok()) return LoginDenied(valid.message());
    return payload;
  }

  std::shared_ptr<Runtime::KeySet> KeySetOf(Runtime& runtime) const {
    const auto* known = runtime.key_sets.Find(method);
    if (known != nullptr && (*known)->method_index == method_index) return *known;
    const auto set = std::make_shared<Runtime::KeySet>();
    set->method_index = method_index;
    runtime.key_sets.Put(method, set);
    return set;
  }

  // Concurrent logins share one download, which begins no sooner than kFetchPause after the last.
  absl::Status DownloadKeys(api::Node& node, Runtime::KeySet& set) const {
    const Instant asked = node.env.clock.Now();
    KONSUL_RETURN_IF_ERROR(node.env.scheduler.SleepUntil(std::max(asked, set.tried + kFetchPause)));
    if (set.fetched >= asked) return absl::OkStatus();
    if (set.tried >= asked) {
      while (set.fetching) KONSUL_RETURN_IF_ERROR(node.env.Sleep(20ms));
      return set.status;
    }
    set.tried = node.env.clock.Now();
    set.fetching = true;
    set.status = Download(node, set);
    set.fetching = false;
    return set.status;
  }

  absl::Status Download(api::Node& node, Runtime::KeySet& set) const {
    std::string url = jwks_url, issuer, discovery;
    if (url.empty()) {
      // Providers show the URL of the document itself, so it is accepted too.
      constexpr absl::string_view kDocument = "/.well-known/openid-configuration";
      // Entra ID lists an application's own signing keys only with "?appid=".
      const absl::string_view given = discovery_url, path = given.substr(0, given.find('?'));
      const absl::string_view base = absl::StripSuffix(absl::StripSuffix(path, kDocument), "/"),
                              query = given.substr(path.size());
      KONSUL_ASSIGN_OR_RETURN(const json::value document,
                              FetchJson(node, absl::StrCat(base, kDocument, query), ca));
      url = TextAt(document, "/jwks_uri");
      issuer = TextAt(document, "/issuer");
      discovery = json::serialize(document);
      if (absl::StripSuffix(issuer, "/") != base)
        return absl::UnavailableError(
            "the discovery document's issuer is not the OIDCDiscoveryURL");
    }
    KONSUL_ASSIGN_OR_RETURN(const json::value document, FetchJson(node, url, ca));
    const json::array* list = record::JsonReader(document).List("keys");
    if (list == nullptr || list->size() > kKeysMax) {
      return absl::UnavailableError(
          absl::StrCat("the auth method's JWKS is not a list of at most ", kKeysMax, " keys"));
    }
    set.keys.clear();
    for (const json::value& key : *list) {
      if (TextAt(key, "/use") != "enc") set.keys.push_back(json::serialize(key));
    }
    set.issuer = issuer;
    set.discovery = discovery;
    set.fetched = node.env.clock.Now();
    return absl::OkStatus();
  }

  absl::StatusOr<Claims> Map(const json::value& payload) const override {
    json::object values, lists;
    for (const auto& [claim, name] : mappings) {
      KONSUL_ASSIGN_OR_RETURN(values[name], Scalar(ClaimAt(payload, claim), claim));
    }
    for (const auto& [claim, name] : list_mappings) {
      const json::value found = ClaimAt(payload, claim);
      json::array& list = lists[name].emplace_array();
      for (const json::value& each :
           found.is_array() ? found.get_array() : json::array(found.is_null() ? 0 : 1, found)) {
        KONSUL_ASSIGN_OR_RETURN(list.emplace_back(nullptr), Scalar(each, claim));
      }
    }
    return Claims{{"value", values}, {"list", lists}};
  }

  std::string method;
  uint64_t method_index = 0;
  std::vector<std::string> keys, algorithms;
  std::string jwks_url, discovery_url, ca;
  record::Texts mappings, list_mappings;
  Expectations expected;
};

}  // namespace

json::value ClaimAt(const json::value& payload, const std::string& name) {
  const record::JsonView claims(payload);
  return (name.starts_with('/') ? claims.At(name) : claims[name]).Value();
}

absl::StatusOr<std::unique_ptr<JwtVerifier>> MakeJwtProvider(const AuthMethod& method,
                                                             const json::value& config,
                                                             state::Pace pace) {
  auto provider = std::make_unique<JwtProvider>();
  provider->method = method.Key();
  provider->method_index = method.modify_index;
  Expectations& expected = provider->expected;
  std::vector<std::string> pems;
  record::JsonReader reader(config);
  reader.Known({"JWTValidationPubKeys", "JWKSURL", "JWKSCACert", "OIDCDiscoveryURL",
                "OIDCDiscoveryCACert", "JWTSupportedAlgs", "ClaimMappings", "ListClaimMappings",
                "BoundIssuer", "BoundAudiences", "ClockSkewLeeway", "ExpirationLeeway",
                "NotBeforeLeeway"});
  reader.Read("JWTValidationPubKeys", pems);
  reader.Read("JWKSURL", provider->jwks_url);
  reader.Read("OIDCDiscoveryURL", provider->discovery_url);
  reader.Read(provider->jwks_url.empty() ? "OIDCDiscoveryCACert" : "JWKSCACert", provider->ca);
  reader.Read("JWTSupportedAlgs", provider->algorithms);
  reader.Read("ClaimMappings", provider->mappings);
  reader.Read("ListClaimMappings", provider->list_mappings);
  reader.Read("BoundIssuer", expected.issuer);
  reader.Read("BoundAudiences", expected.audiences);
  for (const auto& [key, leeway] : {std::pair("ClockSkewLeeway", &expected.clock_skew),
                                    {"ExpirationLeeway", &expected.expiration_leeway},
                                    {"NotBeforeLeeway", &expected.not_before_leeway}}) {
    Duration given{};
    reader.Read(key, given);
    if (given != Duration::zero()) *leeway = std::max(given, Duration::zero());
  }
  KONSUL_RETURN_IF_ERROR(reader.status());
  if (!pems.empty() + !provider->jwks_url.empty() + !provider->discovery_url.empty() != 1) {
    return absl::InvalidArgumentError(
        "exactly one of 'JWTValidationPubKeys', 'JWKSURL', or 'OIDCDiscoveryURL' must be set");
  }
  if (pems.size() > kKeysMax)
    return absl::InvalidArgumentError(
        absl::StrCat("more than ", kKeysMax, " JWTValidationPubKeys"));
  for (const std::string& pem : pems) {
    absl::StatusOr<std::string> key = JwkOfPem(pem);
    if (!key.ok())
      return Annotate(key.status(),
                      absl::StrCat("JWTValidationPubKeys[", provider->keys.size(), "]"));
    provider->keys.push_back(*std::move(key));
    if (provider->keys.size() % kKeysPerSlice == 0) KONSUL_RETURN_IF_ERROR(pace.GiveWay());
  }
  if (provider->algorithms.empty()) provider->algorithms = {"RS256"};
  if (!absl::c_all_of(provider->algorithms, IsSupportedAlgorithm)) {
    return absl::InvalidArgumentError(
        "JWTSupportedAlgs can have EdDSA, and RS, PS and ES with 256, 384 or 512");
  }
  return provider;
}

}  // namespace konsul::acl
