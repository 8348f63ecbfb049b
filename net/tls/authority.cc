#include "net/tls/authority.h"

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
#include "absl/strings/str_join.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "net/tls/stream.h"

namespace konsul::tls {
namespace {

using Bio = std::unique_ptr<BIO, Free<BIO_free>>;
using Key = std::unique_ptr<EVP_PKEY, Free<EVP_PKEY_free>>;
using Certificate = std::unique_ptr<X509, Free<X509_free>>;
using Request = std::unique_ptr<X509_REQ, Free<X509_REQ_free>>;

constexpr time_t kBackdateSeconds = 60;
constexpr int kSerialBits = 128;
constexpr int kSecurityBitsMin = 112;  // RSA 2048
constexpr size_t kNameBytesMax = 253;
constexpr size_t kPemBytesMax = 16 << 20;

time_t Seconds(WallTime time) { return time.ns / 1'000'000'000; }

absl::Status Invalid(absl::string_view message) {
  ERR_clear_error();
  return absl::InvalidArgumentError(message);
}

absl::Status InvalidName(absl::string_view name, absl::string_view kind) {
  return Invalid(absl::StrCat("\"", absl::CHexEscape(name), "\" is not a valid ", kind));
}

// The empty passphrase keeps OpenSSL from prompting on the terminal for an encrypted key.
template <typename Owner, auto kRead>
Owner FromPem(absl::string_view pem) {
  if (pem.empty() || pem.size() > kPemBytesMax) return nullptr;
  const Bio bio(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
  char passphrase[] = "";
  return Owner(kRead(bio.get(), nullptr, nullptr, passphrase));
}

template <auto kWrite, typename... Arguments>
std::string ToPem(Arguments... arguments) {
  const Bio bio(BIO_new(BIO_s_mem()));
  KONSUL_CHECK(bio != nullptr && kWrite(bio.get(), arguments...) == 1);
  std::string pem(BIO_ctrl_pending(bio.get()), '\0');
  BIO_read(bio.get(), pem.data(), static_cast<int>(pem.size()));
  return pem;
}

// "EC PRIVATE KEY", the form that Consul writes.
std::string KeyToPem(const Key& key) {
  return ToPem<PEM_write_bio_PrivateKey_traditional>(key.get(), nullptr, nullptr, 0, nullptr,
                                                     nullptr);
}

absl::StatusOr<Key> NewKey() {
  Key key(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"));
  if (key != nullptr) return key;
  return absl::InternalError(absl::StrCat("cannot generate a key: ", LastError()));
}

// Appends "PREFIXname" for each name. The check keeps separators of OpenSSL's extension syntax out
// of the list, so that one name cannot add another.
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

// A certificate without issuer, extensions and signature.
absl::StatusOr<Certificate> Draft(const std::string& common_name, EVP_PKEY* key, WallTime now,
                                  Duration lifetime) {
  if (lifetime < 1s) return Invalid("a certificate's lifetime must be at least one second");
  if (common_name.empty() || common_name.size() > kNameBytesMax ||
      !absl::c_all_of(common_name, absl::ascii_isprint)) {
    return InvalidName(common_name, "common name");
  }
  Certificate certificate(X509_new());
  X509* const x509 = certificate.get();
  const std::unique_ptr<BIGNUM, Free<BN_free>> serial(BN_new());
  const time_t start = Seconds(now);
  // An explicit string type lifts OpenSSL's limit of 64 bytes, which host names can exceed.
  const bool done =
      X509_set_version(x509, X509_VERSION_3) == 1 &&
      BN_rand(serial.get(), kSerialBits, BN_RAND_TOP_ANY, BN_RAND_BOTTOM_ANY) == 1 &&
      BN_to_ASN1_INTEGER(serial.get(), X509_get_serialNumber(x509)) != nullptr &&
      ASN1_TIME_set(X509_getm_notBefore(x509), start - kBackdateSeconds) != nullptr &&
      ASN1_TIME_set(X509_getm_notAfter(x509), start + lifetime / 1s) != nullptr &&
      X509_NAME_add_entry_by_NID(X509_get_subject_name(x509), NID_commonName, V_ASN1_UTF8STRING,
                                 reinterpret_cast<const unsigned char*>(common_name.c_str()), -1,
                                 -1, 0) == 1 &&
      X509_set_pubkey(x509, key) == 1;
  if (done) return certificate;
  return absl::InternalError(absl::StrCat("cannot create a certificate: ", LastError()));
}

// By NID, in the syntax of x509v3_config(5). Those with an empty value are skipped.
using Extensions = std::vector<std::pair<int, std::string>>;

absl::StatusOr<std::string> Sign(X509* subject, const Extensions& extensions, X509* issuer,
                                 EVP_PKEY* key) {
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

absl::StatusOr<std::string> AlternativeNames(const LeafOptions& options) {
  std::vector<std::string> names;
  KONSUL_RETURN_IF_ERROR(AddDnsNames(options.dns_names, "DNS:", names));
  for (const std::string& address : options.ip_addresses) {
    const std::unique_ptr<ASN1_OCTET_STRING, Free<ASN1_OCTET_STRING_free>> bytes(
        a2i_IPADDRESS(address.c_str()));
    // OpenSSL ignores some trailing text.
    if (bytes == nullptr || address.find_first_not_of("0123456789abcdefABCDEF.:") != address.npos) {
      return InvalidName(address, "IP address");
    }
    names.push_back(absl::StrCat("IP:", address));
  }
  return absl::StrJoin(names, ",");
}

absl::StatusOr<std::string> Issue(const KeyPair& authority, EVP_PKEY* key,
                                  const LeafOptions& options) {
  const auto issuer = FromPem<Certificate, PEM_read_bio_X509>(authority.certificate);
  if (issuer == nullptr) return Invalid("the CA certificate is not a PEM certificate");
  const auto issuer_key = FromPem<Key, PEM_read_bio_PrivateKey>(authority.key);
  if (issuer_key == nullptr) return Invalid("the CA key is not an unencrypted PEM private key");
  if (X509_check_ca(issuer.get()) == 0) return Invalid("the CA certificate is not that of a CA");
  if (X509_check_private_key(issuer.get(), issuer_key.get()) != 1) {
    return Invalid("the CA key does not match the CA certificate");
  }
  const ASN1_TIME* const end = X509_get0_notAfter(issuer.get());
  if (ASN1_TIME_cmp_time_t(end, Seconds(options.now)) <= 0) {
    return absl::FailedPreconditionError("the CA certificate has expired");
  }
  KONSUL_ASSIGN_OR_RETURN(const std::string names, AlternativeNames(options));
  KONSUL_ASSIGN_OR_RETURN(const Certificate leaf,
                          Draft(options.common_name, key, options.now, options.lifetime));
  if (ASN1_TIME_compare(X509_get0_notAfter(leaf.get()), end) > 0) {
    KONSUL_CHECK(X509_set1_notAfter(leaf.get(), end) == 1);
  }
  return Sign(leaf.get(),
              {{NID_basic_constraints, "critical,CA:FALSE"},
               {NID_key_usage, "critical,digitalSignature,keyEncipherment"},
               {NID_ext_key_usage, "serverAuth,clientAuth"},
               {NID_subject_key_identifier, "hash"},
               {NID_authority_key_identifier, "keyid,issuer"},
               {NID_subject_alt_name, names}},
              issuer.get(), issuer_key.get());
}

}  // namespace

absl::StatusOr<KeyPair> CreateAuthority(const AuthorityOptions& options) {
  std::vector<std::string> constraints = {"critical"};
  KONSUL_RETURN_IF_ERROR(AddDnsNames(options.permitted_domains, "permitted;DNS:", constraints));
  if (options.permitted_domains.empty()) constraints.clear();
  KONSUL_ASSIGN_OR_RETURN(const Key key, NewKey());
  KONSUL_ASSIGN_OR_RETURN(const Certificate draft,
                          Draft(options.common_name, key.get(), options.now, options.lifetime));
  KONSUL_ASSIGN_OR_RETURN(std::string certificate,
                          Sign(draft.get(),
                               {{NID_basic_constraints, "critical,CA:TRUE"},
                                {NID_key_usage, "critical,digitalSignature,keyCertSign,cRLSign"},
                                {NID_subject_key_identifier, "hash"},
                                {NID_authority_key_identifier, "keyid:always"},
                                {NID_name_constraints, absl::StrJoin(constraints, ",")}},
                               draft.get(), key.get()));
  return KeyPair{std::move(certificate), KeyToPem(key)};
}

absl::StatusOr<KeyPair> CreateLeaf(const KeyPair& authority, const LeafOptions& options) {
  KONSUL_ASSIGN_OR_RETURN(const Key key, NewKey());
  KONSUL_ASSIGN_OR_RETURN(std::string certificate, Issue(authority, key.get(), options));
  return KeyPair{std::move(certificate), KeyToPem(key)};
}

absl::StatusOr<SigningRequest> CreateSigningRequest() {
  KONSUL_ASSIGN_OR_RETURN(const Key key, NewKey());
  const Request request(X509_REQ_new());
  if (X509_REQ_set_pubkey(request.get(), key.get()) != 1 ||
      X509_REQ_sign(request.get(), key.get(), EVP_sha256()) <= 0) {
    return absl::InternalError(absl::StrCat("cannot create a signing request: ", LastError()));
  }
  return SigningRequest{ToPem<PEM_write_bio_X509_REQ>(request.get()), KeyToPem(key)};
}

absl::StatusOr<std::string> SignRequest(const KeyPair& authority, absl::string_view request,
                                        const LeafOptions& options) {
  const auto parsed = FromPem<Request, PEM_read_bio_X509_REQ>(request);
  if (parsed == nullptr) return Invalid("the signing request is not a PEM certificate request");
  EVP_PKEY* const key = X509_REQ_get0_pubkey(parsed.get());
  if (key == nullptr || X509_REQ_verify(parsed.get(), key) != 1) {
    return Invalid("the signing request has an invalid signature");
  }
  if (EVP_PKEY_get_security_bits(key) < kSecurityBitsMin) {
    return Invalid("the key of the signing request is weaker than RSA 2048");
  }
  return Issue(authority, key, options);
}

}  // namespace konsul::tls
