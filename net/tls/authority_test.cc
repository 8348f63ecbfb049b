#include "net/tls/authority.h"

#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <memory>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "net/tls/stream.h"

namespace konsul::tls {
namespace {

using ::testing::HasSubstr;

constexpr time_t kNow = 1'700'000'000;
constexpr WallTime kWallNow{kNow * 1'000'000'000};

template <auto kRead, auto kFree>
auto Read(const std::string& pem) {
  const std::unique_ptr<BIO, Free<BIO_free>> bio(BIO_new_mem_buf(pem.c_str(), -1));
  auto* const object = kRead(bio.get(), nullptr, nullptr, nullptr);
  return std::unique_ptr<std::remove_pointer_t<decltype(object)>, Free<kFree>>(object);
}
auto CertificateOf(const std::string& pem) { return Read<PEM_read_bio_X509, X509_free>(pem); }

// OpenSSL's verdict, X509_V_..., in its strict mode.
int Verify(const KeyPair& authority, const std::string& leaf, time_t at = kNow,
           int purpose = X509_PURPOSE_SSL_SERVER) {
  const std::unique_ptr<X509_STORE, Free<X509_STORE_free>> store(X509_STORE_new());
  X509_STORE_add_cert(store.get(), CertificateOf(authority.certificate).get());
  const auto certificate = CertificateOf(leaf);
  const std::unique_ptr<X509_STORE_CTX, Free<X509_STORE_CTX_free>> context(X509_STORE_CTX_new());
  X509_STORE_CTX_init(context.get(), store.get(), certificate.get(), nullptr);
  X509_STORE_CTX_set_time(context.get(), 0, at);
  X509_STORE_CTX_set_flags(context.get(), X509_V_FLAG_X509_STRICT);
  X509_STORE_CTX_set_purpose(context.get(), purpose);
  X509_verify_cert(context.get());
  return X509_STORE_CTX_get_error(context.get());
}

bool Match(const std::string& certificate, const std::string& key) {
  return X509_check_private_key(CertificateOf(certificate).get(),
                                Read<PEM_read_bio_PrivateKey, EVP_PKEY_free>(key).get()) == 1;
}

class AuthorityTest : public ::testing::Test {
 protected:
  std::string LeafError(const KeyPair& authority) const {
    return std::string(CreateLeaf(authority, options).status().message());
  }

  const KeyPair ca = CreateAuthority({"CA", kWallNow, 24h}).value();
  LeafOptions options = {
      "server.dc1.consul", {"server.dc1.consul"}, {"10.0.0.1", "::1"}, kWallNow, 1h};
};

TEST_F(AuthorityTest, LeafIsValidForItsNamesBothPurposesAndItsLifetime) {
  const KeyPair leaf = CreateLeaf(ca, options).value();
  EXPECT_TRUE(Match(leaf.certificate, leaf.key));
  EXPECT_EQ(Verify(ca, leaf.certificate, kNow - 59), X509_V_OK);
  EXPECT_EQ(Verify(ca, leaf.certificate, kNow + 3599, X509_PURPOSE_SSL_CLIENT), X509_V_OK);
  EXPECT_EQ(Verify(ca, leaf.certificate, kNow - 61), X509_V_ERR_CERT_NOT_YET_VALID);
  EXPECT_EQ(Verify(ca, leaf.certificate, kNow + 3601), X509_V_ERR_CERT_HAS_EXPIRED);
  EXPECT_NE(Verify(CreateAuthority({"CA", kWallNow, 24h}).value(), leaf.certificate), X509_V_OK);
  const auto x509 = CertificateOf(leaf.certificate);
  EXPECT_EQ(X509_check_host(x509.get(), "server.dc1.consul", 0, 0, nullptr), 1);
  EXPECT_EQ(X509_check_ip_asc(x509.get(), "::1", 0), 1);
  EXPECT_EQ(X509_check_ip_asc(x509.get(), "10.0.0.2", 0), 0);
  EXPECT_EQ(X509_check_ca(x509.get()), 0);
  EXPECT_NE(X509_get0_authority_key_id(x509.get()), nullptr);
}

TEST_F(AuthorityTest, LeafNeverOutlivesItsAuthority) {
  options.lifetime = 1000h;
  const auto leaf = CertificateOf(CreateLeaf(ca, options)->certificate);
  EXPECT_EQ(ASN1_TIME_cmp_time_t(X509_get0_notAfter(leaf.get()), kNow + 24h / 1s), 0);
  options.now.ns += Duration(25h).count();
  EXPECT_EQ(LeafError(ca), "the CA certificate has expired");
}

TEST_F(AuthorityTest, NameConstraintsLimitLeaves) {
  const KeyPair limited = CreateAuthority({"CA", kWallNow, 24h, {"consul", "localhost"}}).value();
  EXPECT_EQ(Verify(limited, CreateLeaf(limited, options)->certificate), X509_V_OK);
  options.dns_names.push_back("example.com");
  EXPECT_EQ(Verify(limited, CreateLeaf(limited, options)->certificate),
            X509_V_ERR_PERMITTED_VIOLATION);
}

TEST_F(AuthorityTest, SignsOnlyIntactRequests) {
  SigningRequest request = CreateSigningRequest().value();
  const std::string certificate = SignRequest(ca, request.request, options).value();
  EXPECT_EQ(Verify(ca, certificate), X509_V_OK);
  EXPECT_TRUE(Match(certificate, request.key));
  // A base64 digit of the signature, which comes last.
  size_t at = request.request.find("-----END") - 12;
  if (request.request[at] == '\n') --at;
  request.request[at] = request.request[at] == 'A' ? 'B' : 'A';
  EXPECT_EQ(SignRequest(ca, request.request, options).status().message(),
            "the signing request has an invalid signature");
  EXPECT_TRUE(absl::IsInvalidArgument(SignRequest(ca, "", options).status()));
}

TEST_F(AuthorityTest, RefusesBadAuthoritiesAndNames) {
  const KeyPair leaf = CreateLeaf(ca, options).value();
  EXPECT_THAT(LeafError(leaf), HasSubstr("not that of a CA"));
  EXPECT_THAT(LeafError({ca.certificate, leaf.key}), HasSubstr("does not match"));
  EXPECT_THAT(LeafError({ca.key, ca.key}), HasSubstr("not a PEM certificate"));
  EXPECT_THAT(LeafError({ca.certificate, "x"}), HasSubstr("private key"));
  options.ip_addresses = {"10.0.0"};
  EXPECT_EQ(LeafError(ca), "\"10.0.0\" is not a valid IP address");
  options.dns_names = {"a,DNS:server.dc1.consul"};
  EXPECT_THAT(LeafError(ca), HasSubstr("is not a valid DNS name"));
  EXPECT_FALSE(CreateAuthority({"CA", kWallNow, 0s}).ok());
  EXPECT_FALSE(CreateAuthority({"", kWallNow, 1h}).ok());
  EXPECT_TRUE(CreateAuthority({std::string(100, 'a'), kWallNow, 1h}).ok());
}

}  // namespace
}  // namespace konsul::tls
