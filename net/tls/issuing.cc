#include "net/tls/issuing.h"

#include <openssl/bn.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <ctime>
#include <memory>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "net/tls/stream.h"

namespace konsul::tls::issuing {
namespace {

constexpr int kSerialBits = 128;
constexpr int kSecurityBitsMin = 112;  // RSA 2048
constexpr size_t kNameBytesMax = 253;

}  // namespace

absl::Status InvalidName(absl::string_view name, absl::string_view kind) {
  return Invalid(absl::StrCat("\"", absl::CHexEscape(name), "\" is not a valid ", kind));
}

absl::Status Invalid(absl::string_view message) {
  ERR_clear_error();
  return absl::InvalidArgumentError(message);
}

// "EC PRIVATE KEY", the form that Consul writes.
std::string KeyToPem(const Key& key) {
  return ToPem<PEM_write_bio_PrivateKey_traditional>(key.get(), nullptr, nullptr, 0, nullptr,
                                                     nullptr);
}

absl::Status AddDnsNames(const std::vector<std::string>& names, absl::string_view prefix,
                         std::vector<std::string>& list) {
  const auto allowed = [](char c) {
    return absl::ascii_isalnum(c) || absl::StrContains("-._*", c);
  };
  for (const std::string& name : names) {
    if (name.empty() || name.size() > kNameBytesMax || !absl::c_all_of(name, allowed)) {
      return InvalidName(name, "DNS name");
    }
    list.push_back(absl::StrCat(prefix, name));
  }
  return absl::OkStatus();
}

absl::StatusOr<Certificate> Draft(const std::string& common_name, EVP_PKEY* key,
                                  WallTime not_before, WallTime not_after) {
  if (common_name.empty() || common_name.size() > kNameBytesMax ||
      !absl::c_all_of(common_name, absl::ascii_isprint)) {
    return InvalidName(common_name, "common name");
  }
  Certificate certificate(X509_new());
  X509* const x509 = certificate.get();
  const std::unique_ptr<BIGNUM, Free<BN_free>> serial(BN_new());
  // An explicit string type lifts OpenSSL's limit of 64 bytes, which host names can exceed.
  const bool done =
      X509_set_version(x509, X509_VERSION_3) == 1 &&
      BN_rand(serial.get(), kSerialBits, BN_RAND_TOP_ANY, BN_RAND_BOTTOM_ANY) == 1 &&
      BN_to_ASN1_INTEGER(serial.get(), X509_get_serialNumber(x509)) != nullptr &&
      ASN1_TIME_set(X509_getm_notBefore(x509), Seconds(not_before)) != nullptr &&
      ASN1_TIME_set(X509_getm_notAfter(x509), Seconds(not_after)) != nullptr &&
      X509_NAME_add_entry_by_NID(X509_get_subject_name(x509), NID_commonName, V_ASN1_UTF8STRING,
                                 reinterpret_cast<const unsigned char*>(common_name.c_str()), -1,
                                 -1, 0) == 1 &&
      X509_set_pubkey(x509, key) == 1;
  if (done) return certificate;
  return absl::InternalError(absl::StrCat("cannot create a certificate: ", LastError()));
}

absl::StatusOr<std::string> Sign(X509* subject, const Extensions& extensions, X509* issuer,
                                 EVP_PKEY* key) {
  const ASN1_TIME* const end = X509_get0_notAfter(issuer);
  if (ASN1_TIME_compare(X509_get0_notAfter(subject), end) > 0) {
    KONSUL_CHECK(X509_set1_notAfter(subject, end) == 1);
  }
  X509V3_CTX context = {};
  X509V3_set_ctx(&context, issuer, subject, nullptr, nullptr, 0);
  bool done = X509_set_issuer_name(subject, X509_get_subject_name(issuer)) == 1;
  for (const auto& [nid, value] : extensions) {
    if (value.empty()) continue;
    const std::unique_ptr<X509_EXTENSION, Free<X509_EXTENSION_free>> extension(
        X509V3_EXT_nconf_nid(nullptr, &context, nid, value.c_str()));
    done = done && extension != nullptr && X509_add_ext(subject, extension.get(), -1) == 1;
  }
  // Without a digest, OpenSSL takes the key's default: SHA-256, or none for EdDSA.
  if (done && X509_sign(subject, key, nullptr) > 0) return ToPem<PEM_write_bio_X509>(subject);
  return absl::InternalError(absl::StrCat("cannot sign the certificate: ", LastError()));
}

Extensions ExtensionsOf(bool authority) {
  return {{NID_basic_constraints, authority ? "critical,CA:TRUE" : "critical,CA:FALSE"},
          {NID_key_usage, authority ? "critical,digitalSignature,keyCertSign,cRLSign"
                                    : "critical,digitalSignature,keyEncipherment"},
          {NID_ext_key_usage, authority ? "" : "serverAuth,clientAuth"},
          {NID_subject_key_identifier, "hash"}};
}

absl::StatusOr<Issuer> ReadIssuer(absl::string_view certificate, absl::string_view key) {
  auto issuer = FromPem<Certificate, PEM_read_bio_X509>(certificate);
  if (issuer == nullptr) return Invalid("the CA certificate is not a PEM certificate");
  auto issuer_key = FromPem<Key, PEM_read_bio_PrivateKey>(key);
  if (issuer_key == nullptr) return Invalid("the CA key is not an unencrypted PEM private key");
  if (X509_check_ca(issuer.get()) == 0) return Invalid("the CA certificate is not that of a CA");
  if (X509_check_private_key(issuer.get(), issuer_key.get()) != 1) {
    return Invalid("the CA key does not match the CA certificate");
  }
  return Issuer{std::move(issuer), std::move(issuer_key)};
}

absl::StatusOr<std::string> RequestFor(const Key& key) {
  const Request request(X509_REQ_new());
  if (X509_REQ_set_pubkey(request.get(), key.get()) != 1 ||
      X509_REQ_sign(request.get(), key.get(), nullptr) <= 0) {
    return absl::InternalError(absl::StrCat("cannot create a signing request: ", LastError()));
  }
  return ToPem<PEM_write_bio_X509_REQ>(request.get());
}

absl::StatusOr<Key> ReadRequest(absl::string_view request) {
  const auto parsed = FromPem<Request, PEM_read_bio_X509_REQ>(request);
  if (parsed == nullptr) return Invalid("the signing request is not a PEM certificate request");
  EVP_PKEY* const key = X509_REQ_get0_pubkey(parsed.get());
  if (key == nullptr || X509_REQ_verify(parsed.get(), key) != 1) {
    return Invalid("the signing request has an invalid signature");
  }
  if (EVP_PKEY_get_security_bits(key) < kSecurityBitsMin) {
    return Invalid("the key of the signing request is weaker than RSA 2048");
  }
  return Key(X509_REQ_get_pubkey(parsed.get()));
}

}  // namespace konsul::tls::issuing
