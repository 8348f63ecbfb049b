#include "core/acl/jwt.h"

#include <openssl/evp.h>
#include <openssl/pem.h>

#include <boost/json.hpp>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace konsul::acl {
namespace {

using ::testing::HasSubstr;

class Signer {
 public:
  std::string Jwk() const {
    const std::unique_ptr<BIO, decltype(&BIO_free)> pem(BIO_new(BIO_s_mem()), BIO_free);
    PEM_write_bio_PUBKEY(pem.get(), key_.get());
    char* data = nullptr;
    const auto size = static_cast<size_t>(BIO_get_mem_data(pem.get(), &data));
    return JwkOfPem({data, size}).value();
  }

  // Always by RS256, whatever the header says.
  std::string Sign(absl::string_view header, absl::string_view payload = R"({"a":1})") const {
    const std::string text =
        absl::StrCat(absl::WebSafeBase64Escape(header), ".", absl::WebSafeBase64Escape(payload));
    const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context(EVP_MD_CTX_new(),
                                                                          EVP_MD_CTX_free);
    size_t size = 256;
    std::string signature(size, '\0');
    EVP_DigestSignInit(context.get(), nullptr, EVP_sha256(), nullptr, key_.get());
    EVP_DigestSign(context.get(), reinterpret_cast<unsigned char*>(signature.data()), &size,
                   reinterpret_cast<const unsigned char*>(text.data()), text.size());
    return absl::StrCat(text, ".", absl::WebSafeBase64Escape(signature));
  }

 private:
  std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key_{
      EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", size_t{2048}), EVP_PKEY_free};
};

TEST(Jwt, OthersRunWhileManyKeysAreTried) {
  const Signer signer, other;
  std::vector keys(2 * kKeysPerSlice, other.Jwk());
  keys.push_back(signer.Jwk());
  const std::string token = signer.Sign(R"({"alg":"RS256"})");
  int yields = 0;
  absl::Status status;
  const state::Pace pace(1, [&] {
    ++yields;
    return status;
  });
  EXPECT_TRUE(VerifySignature(token, keys, {"RS256"}, pace).ok());
  EXPECT_EQ(yields, 2);
  status = absl::CancelledError("");
  EXPECT_EQ(VerifySignature(token, keys, {"RS256"}, pace).status(), status);
}

TEST(Jwt, AcceptsOnlyIntactTokensOfAKnownKeyAndAlgorithm) {
  const Signer signer, other;
  const auto verify = [&](const std::string& token) {
    return VerifySignature(token, {"no JWK", other.Jwk(), signer.Jwk()},
                           {"RS256", "PS256", "HS256", "none"});
  };
  const std::string token = signer.Sign(R"({"alg":"RS256"})");
  EXPECT_EQ(verify(token).value().at("a"), 1);
  EXPECT_TRUE(absl::IsNotFound(VerifySignature(token, {other.Jwk()}, {"RS256"}).status()));
  EXPECT_TRUE(absl::IsInvalidArgument(VerifySignature(token, {signer.Jwk()}, {"ES256"}).status()));

  const std::string changed = signer.Sign(R"({"alg":"RS256"})", R"({"a":2})");
  EXPECT_FALSE(verify(changed.substr(0, changed.rfind('.')) + token.substr(token.rfind('.'))).ok());
  EXPECT_FALSE(verify(token.substr(0, token.rfind('.') + 1)).ok());
  EXPECT_FALSE(verify(signer.Sign(R"({"alg":"RS256"})", "[]")).ok());
  EXPECT_FALSE(verify("").ok());
  // Misplaced padding makes cjose abort.
  EXPECT_FALSE(verify(token.substr(0, token.rfind('.')) + ".A=AA").ok());
  EXPECT_FALSE(VerifySignature(token, {R"({"kty":"RSA","n":"A=AA","e":"AQAB"})"}, {"RS256"}).ok());
  for (const char* header : {R"({"alg":"none"})", R"({"alg":"HS256"})", R"({"alg":"PS256"})", "{}",
                             R"({"alg":null})", R"({"alg":"RS256","crit":["x"]})"}) {
    EXPECT_FALSE(verify(signer.Sign(header)).ok()) << header;
  }
}

TEST(Jwt, ChecksIssuerAudienceAndTimes) {
  const auto error = [](const char* claims, const Expectations& expected = {}) {
    return std::string(
        CheckClaims(boost::json::parse(claims), expected, WallTime{1000'000'000'000}).message());
  };
  EXPECT_EQ(error(R"({"exp":941})"), "");
  EXPECT_THAT(error(R"({"exp":939})"), HasSubstr("expired"));
  EXPECT_THAT(error(R"({"iat":789})"), HasSubstr("expired"));
  EXPECT_THAT(error(R"({"nbf":1061,"exp":2000})"), HasSubstr("not valid yet"));
  EXPECT_THAT(error(R"({"exp":"2000"})"), HasSubstr("not a number"));
  EXPECT_THAT(error("{}"), HasSubstr("none of"));
  EXPECT_THAT(error(R"({"iat":1000,"aud":"x"})"), HasSubstr("audience"));
  const Expectations bound{.issuer = "i", .audiences = {"x", "y"}};
  EXPECT_EQ(error(R"({"iat":1000,"iss":"i","aud":["z","y"]})", bound), "");
  EXPECT_THAT(error(R"({"iat":1000,"iss":"i"})", bound), HasSubstr("audience"));
  EXPECT_THAT(error(R"({"iat":1000,"aud":"x"})", bound), HasSubstr("issuer"));
}

}  // namespace
}  // namespace konsul::acl
