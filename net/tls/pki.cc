#include "net/tls/pki.h"

#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>
#include <string>
#include <system_error>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "net/tls/go_rules.h"
#include "net/tls/issuing.h"
#include "net/tls/stream.h"

namespace konsul::tls {
namespace {

using namespace issuing;  // NOLINT(google-build-using-namespace)

using Names = std::unique_ptr<GENERAL_NAMES, Free<GENERAL_NAMES_free>>;
struct FreeCertificates {
  void operator()(STACK_OF(X509) * stack) const { sk_X509_pop_free(stack, X509_free); }
};
using Certificates = std::unique_ptr<STACK_OF(X509), FreeCertificates>;

constexpr size_t kFileBytesMax = 1 << 20;
constexpr int64_t kSecondsMax = 7'258'118'400;  // the year 2200; WallTime ends in 2262

absl::StatusOr<Key> ReadKey(absl::string_view pem) {
  Key key = FromPem<Key, PEM_read_bio_PrivateKey>(pem);
  if (key == nullptr) return Invalid("the key is not an unencrypted PEM private key");
  return key;
}

absl::StatusOr<Certificate> ReadFirst(absl::string_view pem) {
  Certificate certificate = FromPem<Certificate, PEM_read_bio_X509>(pem);
  if (certificate == nullptr) return Invalid("not a PEM certificate");
  return certificate;
}

absl::StatusOr<Certificates> ReadAll(absl::string_view pem) {
  KONSUL_RETURN_IF_ERROR(ReadFirst(pem).status());
  const Bio bio(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
  Certificates all(sk_X509_new_null());
  char passphrase[] = "";
  while (X509* each = PEM_read_bio_X509(bio.get(), nullptr, nullptr, passphrase)) {
    sk_X509_push(all.get(), each);
  }
  if (ERR_GET_REASON(ERR_peek_last_error()) != PEM_R_NO_START_LINE) {
    return Invalid("a certificate of the bundle is damaged");
  }
  ERR_clear_error();
  return all;
}

// The names bypass OpenSSL's extension syntax, in which a comma would start another name.
absl::StatusOr<Certificate> DraftOf(const env::Pki::Profile& profile, EVP_PKEY* key) {
  std::vector<std::string> dns_names;
  KONSUL_RETURN_IF_ERROR(AddDnsNames(profile.dns_names, "", dns_names));
  if (profile.uri.empty() || !absl::c_all_of(profile.uri, absl::ascii_isgraph)) {
    return InvalidName(profile.uri, "URI");
  }
  KONSUL_ASSIGN_OR_RETURN(Certificate draft,
                          Draft(profile.common_name, key, profile.not_before, profile.not_after));
  const Names names(GENERAL_NAMES_new());
  const auto add = [&](int type, const std::string& text) {
    GENERAL_NAME* name = a2i_GENERAL_NAME(nullptr, nullptr, nullptr, type, text.c_str(), 0);
    KONSUL_CHECK(name != nullptr && sk_GENERAL_NAME_push(names.get(), name) > 0);
  };
  add(GEN_URI, profile.uri);
  for (const std::string& name : dns_names) add(GEN_DNS, name);
  KONSUL_CHECK(X509_add1_ext_i2d(draft.get(), NID_subject_alt_name, names.get(), 0, 0) == 1);
  return draft;
}

// Names the issuer by key only. Its serial number would not match a cross-signed copy of it.
absl::StatusOr<std::string> SignBy(const Issuer& issuer, X509* subject, Extensions extensions) {
  if (X509_get0_subject_key_id(issuer.certificate.get()) != nullptr) {
    extensions.emplace_back(NID_authority_key_identifier, "keyid:always");
  }
  return Sign(subject, extensions, issuer.certificate.get(), issuer.key.get());
}

std::string TextOf(const ASN1_STRING* text) {
  if (text == nullptr) return "";
  return {reinterpret_cast<const char*>(ASN1_STRING_get0_data(text)),
          static_cast<size_t>(ASN1_STRING_length(text))};
}

std::string Hex(absl::string_view bytes) {
  std::string hex;
  for (const char c : bytes) {
    absl::StrAppendFormat(&hex, "%s%02x", hex.empty() ? "" : ":", static_cast<unsigned char>(c));
  }
  return hex;
}

WallTime TimeOf(const ASN1_TIME* time) {
  tm parts = {};
  if (ASN1_TIME_to_tm(time, &parts) != 1) return {};
  return {std::clamp<int64_t>(timegm(&parts), 0, kSecondsMax) * 1'000'000'000};
}

}  // namespace

absl::StatusOr<std::string> Pki::CreateKey(const KeyType& type) {
  Key key;
  if (type.type == "ec") {
    std::string curve = absl::StrCat("P-", type.bits);
    key.reset(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", curve.data()));
  } else if (type.type == "rsa" && (type.bits == 2048 || type.bits == 4096)) {
    run_aside_([&] {
      key.reset(EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", static_cast<size_t>(type.bits)));
    });
  }
  if (key != nullptr) return KeyToPem(key);
  return Invalid(absl::StrCat("cannot generate an ", type.type, " key of ", type.bits, " bits"));
}

absl::StatusOr<std::string> Pki::CreateRequest(absl::string_view key) {
  KONSUL_ASSIGN_OR_RETURN(const Key parsed, ReadKey(key));
  return RequestFor(parsed);
}

absl::StatusOr<std::string> Pki::SelfSign(absl::string_view key, const Profile& profile) {
  KONSUL_ASSIGN_OR_RETURN(const Key parsed, ReadKey(key));
  KONSUL_ASSIGN_OR_RETURN(const Certificate draft, DraftOf(profile, parsed.get()));
  Extensions extensions = ExtensionsOf(profile.authority);
  extensions.emplace_back(NID_authority_key_identifier, "keyid:always");
  return issuing::Sign(draft.get(), extensions, draft.get(), parsed.get());
}

absl::StatusOr<std::string> Pki::Sign(absl::string_view issuer, absl::string_view issuer_key,
                                      absl::string_view request, const Profile& profile) {
  KONSUL_ASSIGN_OR_RETURN(const Key key, ReadRequest(request));
  KONSUL_ASSIGN_OR_RETURN(const Issuer signer, ReadIssuer(issuer, issuer_key));
  KONSUL_ASSIGN_OR_RETURN(const Certificate draft, DraftOf(profile, key.get()));
  return SignBy(signer, draft.get(), ExtensionsOf(profile.authority));
}

absl::StatusOr<std::string> Pki::CrossSign(absl::string_view issuer, absl::string_view issuer_key,
                                           absl::string_view subject) {
  KONSUL_ASSIGN_OR_RETURN(const Issuer signer, ReadIssuer(issuer, issuer_key));
  KONSUL_ASSIGN_OR_RETURN(const Certificate original, ReadFirst(subject));
  X509* const from = original.get();
  if (X509_check_ca(from) == 0) return Invalid("only a CA certificate can be cross-signed");
  KONSUL_ASSIGN_OR_RETURN(const Certificate copy,
                          Draft("-", X509_get0_pubkey(from), TimeOf(X509_get0_notBefore(from)),
                                TimeOf(X509_get0_notAfter(from))));
  KONSUL_CHECK(X509_set_subject_name(copy.get(), X509_get_subject_name(from)) == 1);
  // Includes the subject key identifier, which other tools compute differently.
  for (int i = 0; i < X509_get_ext_count(from); ++i) {
    X509_EXTENSION* const extension = X509_get_ext(from, i);
    if (OBJ_obj2nid(X509_EXTENSION_get_object(extension)) != NID_authority_key_identifier) {
      KONSUL_CHECK(X509_add_ext(copy.get(), extension, -1) == 1);
    }
  }
  return SignBy(signer, copy.get(), {});
}

absl::Status Pki::CheckKey(absl::string_view bundle, absl::string_view key) {
  KONSUL_ASSIGN_OR_RETURN(const Certificates all, ReadAll(bundle));
  KONSUL_ASSIGN_OR_RETURN(const Key parsed, ReadKey(key));
  X509* const leaf = sk_X509_value(all.get(), 0);
  if (X509_get_ext_by_NID(leaf, NID_tlsfeature, -1) >= 0)
    return Invalid("proxies do not staple OCSP responses: use a certificate without must-staple");
  if (EVP_PKEY_is_a(parsed.get(), "EC") == 1) {
    char curve[64] = "";
    int spelled_out = 0;
    EVP_PKEY_get_group_name(parsed.get(), curve, sizeof curve, nullptr);
    EVP_PKEY_get_int_param(parsed.get(), "decoded-from-explicit", &spelled_out);
    const int id = OBJ_sn2nid(curve);
    if (spelled_out != 0 ||
        (id != NID_X9_62_prime256v1 && id != NID_secp384r1 && id != NID_secp521r1))
      return Invalid("use one of the named curves P-256, P-384 and P-521");
  }
  if (X509_check_private_key(leaf, parsed.get()) == 1) return absl::OkStatus();
  return Invalid("the key does not match the certificate");
}

absl::StatusOr<Pki::Info> Pki::Inspect(absl::string_view bundle) {
  KONSUL_ASSIGN_OR_RETURN(const Certificate certificate, ReadFirst(bundle));
  X509* const x509 = certificate.get();
  const EVP_PKEY* const key = X509_get0_pubkey(x509);
  unsigned char digest[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  if (key == nullptr || X509_digest(x509, EVP_sha1(), digest, &size) != 1) {
    return Invalid("the certificate has an unsupported key");
  }
  Info info;
  info.id = Hex({reinterpret_cast<const char*>(digest), size});
  info.serial = Hex(TextOf(X509_get0_serialNumber(x509)));
  info.key_id = Hex(TextOf(X509_get0_subject_key_id(x509)));
  info.issuer_key_id = Hex(TextOf(X509_get0_authority_key_id(x509)));
  const X509_NAME* const subject = X509_get_subject_name(x509);
  if (const int at = X509_NAME_get_index_by_NID(subject, NID_commonName, -1); at >= 0) {
    info.common_name = TextOf(X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, at)));
  }
  const Names names(
      static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(x509, NID_subject_alt_name, nullptr, nullptr)));
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    const GENERAL_NAME* const name = sk_GENERAL_NAME_value(names.get(), i);
    if (name->type == GEN_URI) info.uris.push_back(TextOf(name->d.ia5));
    if (name->type == GEN_DNS) info.dns_names.push_back(TextOf(name->d.ia5));
  }
  info.not_before = TimeOf(X509_get0_notBefore(x509));
  info.not_after = TimeOf(X509_get0_notAfter(x509));
  const char* const type = EVP_PKEY_get0_type_name(key);
  info.key = {absl::AsciiStrToLower(type == nullptr ? "" : type), EVP_PKEY_get_bits(key)};
  info.authority = X509_check_ca(x509) != 0;
  ERR_clear_error();
  return info;
}

absl::Status Pki::Verify(absl::string_view chain, absl::string_view roots, WallTime now) {
  KONSUL_ASSIGN_OR_RETURN(const Certificates sent, ReadAll(chain));
  KONSUL_ASSIGN_OR_RETURN(const Certificates trusted, ReadAll(roots));
  const std::unique_ptr<X509_STORE, Free<X509_STORE_free>> store(X509_STORE_new());
  ChooseIssuersAsGo(*store);
  const std::unique_ptr<X509_STORE_CTX, Free<X509_STORE_CTX_free>> context(X509_STORE_CTX_new());
  KONSUL_CHECK(X509_STORE_CTX_init(context.get(), store.get(), sk_X509_value(sent.get(), 0),
                                   sent.get()) == 1);
  X509_STORE_CTX_set0_trusted_stack(context.get(), trusted.get());
  X509_STORE_CTX_set_time(context.get(), 0, Seconds(now));
  const bool valid = X509_verify_cert(context.get()) == 1;
  ERR_clear_error();
  if (valid) return absl::OkStatus();
  return absl::FailedPreconditionError(
      X509_verify_cert_error_string(X509_STORE_CTX_get_error(context.get())));
}

absl::StatusOr<std::string> Pki::ReadFile(const std::string& path) {
  std::string text;
  run_aside_([&] {
    std::error_code error;  // also for devices and pipes, whose size is then the largest
    if (std::filesystem::file_size(path, error) > kFileBytesMax) return;
    std::ifstream file(path, std::ios::binary);
    text.assign(std::istreambuf_iterator<char>(file), {});
  });
  if (!text.empty()) return text;
  return absl::InvalidArgumentError(
      absl::StrCat(path, " is missing, unreadable, empty, or larger than 1 MiB"));
}

}  // namespace konsul::tls
