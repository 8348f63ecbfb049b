#include "core/acl/jwt.h"

#include <cjose/cjose.h>
#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <memory>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"

namespace konsul::acl {
namespace {

namespace json = boost::json;

template <typename T, auto kFree>
using Owned = std::unique_ptr<T, decltype([](T* object) { kFree(object); })>;

absl::Status Invalid(absl::string_view what) { return absl::InvalidArgumentError(what); }

// In base64url, padded to `bytes`.
std::string Parameter(const EVP_PKEY& key, const char* name, int bytes = 0) {
  BIGNUM* number = nullptr;
  if (EVP_PKEY_get_bn_param(&key, name, &number) != 1) return "";
  std::string raw(static_cast<size_t>(std::max(bytes, BN_num_bytes(number))), '\0');
  BN_bn2binpad(number, reinterpret_cast<unsigned char*>(raw.data()), static_cast<int>(raw.size()));
  BN_free(number);
  return absl::WebSafeBase64Escape(raw);
}

absl::StatusOr<json::value> DecodePart(absl::string_view part) {
  std::string text;
  if (absl::WebSafeBase64Unescape(part, &text)) {
    absl::StatusOr<json::value> value = record::ParseJson(text);
    if (value.ok() && value->is_object()) return value;
  }
  return Invalid("the token is not a JWT");
}

// cjose aborts the process on some malformed base64, so it gets none.
bool IsBase64Url(absl::string_view text) {
  const auto good = [](char c) { return absl::ascii_isalnum(c) || c == '-' || c == '_'; };
  return !text.empty() && text.size() % 4 != 1 && absl::c_all_of(text, good);
}

// Only the members that verification needs. Empty when one is malformed.
std::string PublicPart(json::object key, const char* type) {
  const bool is_ec = absl::string_view(type) == "EC";
  json::object part{{"kty", type}};
  if (is_ec) part["crv"] = key["crv"];
  for (const char* name : {is_ec ? "x" : "n", is_ec ? "y" : "e"}) {
    std::string number = key[name].is_string() ? std::string(key[name].get_string()) : "";
    number.erase(number.find_last_not_of('=') + 1);
    if (!IsBase64Url(number)) return "";
    part[name] = number;
  }
  return json::serialize(part);
}

bool IsSignedBy(absl::string_view token, const std::string& jwk) {
  cjose_err error;
  const Owned<cjose_jwk_t, cjose_jwk_release> key(cjose_jwk_import(jwk.data(), jwk.size(), &error));
  const Owned<cjose_jws_t, cjose_jws_release> signed_text(
      cjose_jws_import(token.data(), token.size(), &error));
  const bool good = key != nullptr && signed_text != nullptr &&
                    cjose_jws_verify(signed_text.get(), key.get(), &error);
  ERR_clear_error();
  return good;
}

constexpr const char* kEdwardsCurves[] = {"Ed25519", "Ed448"};

// RFC 8037, which cjose lacks.
bool IsSignedByEdwardsKey(absl::string_view token, json::object jwk) {
  const auto* curve =
      absl::c_find_if(kEdwardsCurves, [&](const char* each) { return jwk["crv"] == each; });
  const size_t dot = token.rfind('.');
  std::string raw, signature;
  if (curve == std::end(kEdwardsCurves) || !jwk["x"].is_string() ||
      !absl::WebSafeBase64Unescape(std::string(jwk["x"].get_string()), &raw) ||
      !absl::WebSafeBase64Unescape(token.substr(dot + 1), &signature)) {
    return false;
  }
  const auto bytes = [](absl::string_view text) {
    return reinterpret_cast<const unsigned char*>(text.data());
  };
  const Owned<EVP_PKEY, EVP_PKEY_free> key(
      EVP_PKEY_new_raw_public_key_ex(nullptr, *curve, nullptr, bytes(raw), raw.size()));
  const Owned<EVP_MD_CTX, EVP_MD_CTX_free> context(EVP_MD_CTX_new());
  const bool good =
      key != nullptr &&
      EVP_DigestVerifyInit(context.get(), nullptr, nullptr, nullptr, key.get()) == 1 &&
      EVP_DigestVerify(context.get(), bytes(signature), signature.size(), bytes(token), dot) == 1;
  ERR_clear_error();
  return good;
}

}  // namespace

bool IsSupportedAlgorithm(absl::string_view name) {
  constexpr absl::string_view kAll[] = {"RS256", "RS384", "RS512", "PS256", "PS384",
                                        "PS512", "ES256", "ES384", "ES512", "EdDSA"};
  return absl::c_linear_search(kAll, name);
}

absl::StatusOr<std::string> JwkOfPem(const std::string& pem) {
  const Owned<BIO, BIO_free_all> text(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
  const auto no_password = [](char*, int, int, void*) { return -1; };
  Owned<EVP_PKEY, EVP_PKEY_free> key;
  if (absl::StrContains(pem, "BEGIN CERTIFICATE")) {
    const Owned<X509, X509_free> certificate(
        PEM_read_bio_X509(text.get(), nullptr, no_password, nullptr));
    if (certificate != nullptr) key.reset(X509_get_pubkey(certificate.get()));
  } else {
    key.reset(PEM_read_bio_PUBKEY(text.get(), nullptr, no_password, nullptr));
  }
  ERR_clear_error();
  if (key != nullptr && EVP_PKEY_is_a(key.get(), "RSA") == 1) {
    return json::serialize(json::object{{"kty", "RSA"},
                                        {"n", Parameter(*key, OSSL_PKEY_PARAM_RSA_N)},
                                        {"e", Parameter(*key, OSSL_PKEY_PARAM_RSA_E)}});
  }
  for (const char* curve : kEdwardsCurves) {
    unsigned char raw[57];  // the size of Ed448's
    size_t size = sizeof(raw);
    if (key != nullptr && EVP_PKEY_is_a(key.get(), curve) == 1 &&
        EVP_PKEY_get_raw_public_key(key.get(), raw, &size) == 1) {
      const std::string x = absl::WebSafeBase64Escape(std::string(raw, raw + size));
      return json::serialize(json::object{{"kty", "OKP"}, {"crv", curve}, {"x", x}});
    }
  }
  if (key == nullptr || EVP_PKEY_is_a(key.get(), "EC") != 1)
    return Invalid("not an RSA, ECDSA or EdDSA public key in PEM");
  const int bits = EVP_PKEY_get_bits(key.get());
  return json::serialize(
      json::object{{"kty", "EC"},
                   {"crv", absl::StrCat("P-", bits)},
                   {"x", Parameter(*key, OSSL_PKEY_PARAM_EC_PUB_X, (bits + 7) / 8)},
                   {"y", Parameter(*key, OSSL_PKEY_PARAM_EC_PUB_Y, (bits + 7) / 8)}});
}

absl::StatusOr<json::value> VerifySignature(absl::string_view token,
                                            const std::vector<std::string>& keys,
                                            const std::vector<std::string>& algorithms,
                                            state::Pace pace) {
  if (token.size() > kJwtBytesMax)
    return Invalid(absl::StrCat("the token has more than ", kJwtBytesMax, " bytes"));
  const std::vector<absl::string_view> parts = absl::StrSplit(token, '.');
  if (parts.size() != 3 || !absl::c_all_of(parts, IsBase64Url))
    return Invalid("the token is not a signed JWT");
  KONSUL_ASSIGN_OR_RETURN(json::value header, DecodePart(parts[0]));
  KONSUL_ASSIGN_OR_RETURN(json::value payload, DecodePart(parts[1]));
  const json::value algorithm = header.get_object()["alg"], id = header.get_object()["kid"];
  if (!absl::c_any_of(algorithms, [&](const std::string& each) {
        return IsSupportedAlgorithm(each) && algorithm == json::string_view(each);
      })) {
    return Invalid("the token's signing algorithm is not among JWTSupportedAlgs");
  }
  if (header.get_object().contains("crit"))
    return Invalid("the token has critical header extensions");
  size_t tried = 0;
  for (const std::string& jwk : keys) {
    json::value key = record::ParseJson(jwk).value_or(nullptr);
    if (!key.is_object()) continue;
    const json::value key_id = key.get_object()["kid"];
    const bool edwards = algorithm == "EdDSA";
    const char* type = edwards ? "OKP" : algorithm.get_string().starts_with("ES") ? "EC" : "RSA";
    if (key.get_object()["kty"] != type || (!id.is_null() && !key_id.is_null() && id != key_id))
      continue;
    if (edwards ? IsSignedByEdwardsKey(token, key.get_object())
                : IsSignedBy(token, PublicPart(key.get_object(), type)))
      return payload;
    if (++tried % kKeysPerSlice == 0) KONSUL_RETURN_IF_ERROR(pace.GiveWay());
  }
  return absl::NotFoundError("no known key has signed the token");
}

absl::Status CheckClaims(const json::value& payload, const Expectations& expected, WallTime now) {
  json::object claims = payload.as_object();
  if (!expected.issuer.empty() && claims["iss"] != json::string_view(expected.issuer)) {
    return Invalid("the token's issuer (iss) is not the bound issuer");
  }
  const json::value audience = claims["aud"];
  const json::array audiences = audience.is_array()
                                    ? audience.get_array()
                                    : json::array(audience.is_null() ? 0 : 1, audience);
  const bool bound = absl::c_any_of(expected.audiences, [&](const std::string& each) {
    return absl::c_linear_search(audiences, json::value(each));
  });
  if (!bound && !(expected.audiences.empty() && audiences.empty())) {
    return Invalid("the token's audience (aud) is not among BoundAudiences");
  }
  double times[3] = {};
  for (size_t i = 0; const char* name : {"iat", "nbf", "exp"}) {
    const json::value& time = claims[name];
    if (!time.is_null() && !time.is_number())
      return Invalid(absl::StrCat("the token's ", name, " is not a number"));
    times[i++] = time.is_null() ? 0 : time.to_number<double>();
  }
  auto [issued, begins, ends] = times;
  if (issued == 0 && begins == 0 && ends == 0)
    return Invalid("the token has none of iat, nbf and exp");
  if (ends == 0) ends = std::max(issued, begins) + ToSeconds(expected.expiration_leeway);
  const char* const early = issued == 0 && begins == 0
                                ? "(it lacks nbf and iat, so it begins NotBeforeLeeway before exp)"
                                : "(nbf or iat)";
  if (begins == 0) begins = issued != 0 ? issued : ends - ToSeconds(expected.not_before_leeway);
  const double seconds = ToSeconds(Duration(now.ns)), skew = ToSeconds(expected.clock_skew);
  if (seconds + skew < std::max(issued, begins))
    return Invalid(absl::StrCat("the token is not valid yet ", early));
  return seconds - skew > ends ? Invalid("the token has expired (exp)") : absl::OkStatus();
}

}  // namespace konsul::acl
