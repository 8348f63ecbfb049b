#include "net/tls/context.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "net/tls/go_rules.h"

namespace konsul::tls {
namespace {

using Certificate = std::unique_ptr<X509, Free<X509_free>>;
using Text = std::unique_ptr<BIO, Free<BIO_free_all>>;

constexpr size_t kFileBytesMax = 4 << 20;

int NoPassword(char*, int, int, void*) { return -1; }

Text TextOf(const std::string& pem) {
  return Text(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
}

std::vector<Certificate> CertificatesIn(const std::string& pem) {
  const Text text = TextOf(pem);
  std::vector<Certificate> all;
  while (X509* next = PEM_read_bio_X509(text.get(), nullptr, NoPassword, nullptr))
    all.emplace_back(next);
  ERR_clear_error();
  return all;
}

// OpenSSL takes a blank line for the end of a block's headers.
std::string WithoutBlankLines(absl::string_view pem) {
  std::string out;
  for (const absl::string_view line : absl::StrSplit(pem, '\n', absl::SkipWhitespace())) {
    absl::StrAppend(&out, absl::StripTrailingAsciiWhitespace(line), "\n");
  }
  return out;
}

// As in Go, the encoding is detected: the label of a block may name another.
EVP_PKEY* PrivateKeyIn(const std::string& pem) {
  const Text text = TextOf(pem);
  unsigned char* bytes = nullptr;
  long size = 0;  // NOLINT(google-runtime-int)
  EVP_PKEY* key = PEM_read_bio_PrivateKey(TextOf(pem).get(), nullptr, NoPassword, nullptr);
  if (key == nullptr && PEM_bytes_read_bio(&bytes, &size, nullptr, PEM_STRING_EVP_PKEY, text.get(),
                                           NoPassword, nullptr) == 1) {
    const unsigned char* next = bytes;
    key = d2i_AutoPrivateKey(nullptr, &next, size);
    OPENSSL_clear_free(bytes, static_cast<size_t>(size));
  }
  return key;
}

absl::StatusOr<std::string> ReadPem(const char* key, const std::string& path,
                                    bool has_certificates) {
  if (path.empty()) return "";
  const auto unusable = [&](absl::string_view why) {
    return absl::InvalidArgumentError(absl::StrCat(key, " \"", path, "\" ", why));
  };
  std::ifstream file(path, std::ios::binary);
  std::string pem(kFileBytesMax, '\0');
  file.read(pem.data(), static_cast<std::streamsize>(pem.size()));
  if (!file.is_open() || file.bad())
    return unusable(absl::StrCat("cannot be read: ", std::strerror(errno)));
  if (!file.eof()) return unusable("is larger than 4 MiB");
  pem = WithoutBlankLines({pem.data(), static_cast<size_t>(file.gcount())});
  if (!has_certificates) return pem;
  if (absl::StrContains(pem, '\0'))
    return unusable("is binary or UTF-16, at least in part: convert it to PEM");
  const std::vector<absl::string_view> parts = absl::StrSplit(pem, "-----BEGIN CERTIFICATE-----");
  const size_t readable = CertificatesIn(pem).size();
  if (readable + 1 < parts.size()) {
    return unusable(
        absl::StrCat("has a damaged certificate (", readable, " of ", parts.size() - 1,
                     " are readable): check that each is complete and ends in a line break"));
  }
  if (readable == 0) return unusable("has no certificate in PEM");
  return pem;
}

absl::Status UseCertificate(SSL_CTX& context, const PortSettings& settings,
                            const Material& material) {
  const std::vector<Certificate> chain = CertificatesIn(material.certificate);
  const std::unique_ptr<EVP_PKEY, Free<EVP_PKEY_free>> key(PrivateKeyIn(material.key));
  ERR_clear_error();
  if (key == nullptr) {
    return absl::InvalidArgumentError(
        absl::StrCat("key_file \"", settings.key_file, "\" has no unencrypted private key in PEM"));
  }
  if (chain.empty() || X509_check_private_key(chain[0].get(), key.get()) != 1) {
    return absl::InvalidArgumentError(absl::StrCat("key_file \"", settings.key_file,
                                                   "\" is not the key of cert_file \"",
                                                   settings.cert_file, "\""));
  }
  bool good = SSL_CTX_use_certificate(&context, chain[0].get()) == 1 &&
              SSL_CTX_use_PrivateKey(&context, key.get()) == 1;
  for (size_t i = 1; i < chain.size(); ++i)
    good = good && SSL_CTX_add1_chain_cert(&context, chain[i].get()) == 1;
  if (good) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrCat("cert_file \"", settings.cert_file, "\" cannot be used: ", LastError()));
}

absl::Status UseCiphers(SSL_CTX& context, const std::vector<std::string>& suites) {
  std::string list = suites.empty() ? "ECDHE+AESGCM:ECDHE+CHACHA20" : "";
  for (const std::string& suite : suites) {
    // Go has two names for the ChaCha20 suites.
    const absl::string_view name =
        OPENSSL_cipher_name((suite.ends_with("POLY1305") ? suite + "_SHA256" : suite).c_str());
    if (name == "(NONE)")
      return absl::InvalidArgumentError(
          absl::StrCat("tls_cipher_suites: \"", suite, "\" is not a known cipher suite"));
    absl::StrAppend(&list, name, ":");
  }
  if (SSL_CTX_set_cipher_list(&context, list.c_str()) == 1) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrCat("tls_cipher_suites has no usable suite for TLS 1.2: ", LastError()));
}

}  // namespace

absl::StatusOr<Material> ReadMaterial(const PortSettings& settings) {
  if (settings.cert_file.empty() != settings.key_file.empty()) {
    return absl::InvalidArgumentError("cert_file and key_file must be set together");
  }
  Material material;
  KONSUL_ASSIGN_OR_RETURN(material.authorities, ReadPem("ca_file", settings.ca_file, true));
  KONSUL_ASSIGN_OR_RETURN(material.certificate, ReadPem("cert_file", settings.cert_file, true));
  KONSUL_ASSIGN_OR_RETURN(material.key, ReadPem("key_file", settings.key_file, false));
  if (settings.ca_path.empty()) return material;
  std::error_code error, ignored;
  std::string found;
  for (std::filesystem::recursive_directory_iterator
           it(settings.ca_path, std::filesystem::directory_options::skip_permission_denied, error),
       end;
       !error && it != end; it.increment(error)) {
    if (!it->is_regular_file(ignored)) continue;
    KONSUL_ASSIGN_OR_RETURN(const std::string pem, ReadPem("ca_path", it->path(), false));
    found += pem;
  }
  if (error || CertificatesIn(found).empty()) {
    return absl::InvalidArgumentError(
        absl::StrCat("ca_path \"", settings.ca_path,
                     "\": ", error ? error.message() : "no file has a certificate in PEM"));
  }
  material.authorities += found;
  return material;
}

absl::StatusOr<Context> MakeContext(const PortSettings& settings, const Material& material) {
  Context context(SSL_CTX_new(TLS_method()));
  KONSUL_CHECK(context != nullptr);
  KONSUL_CHECK(SSL_CTX_set_min_proto_version(
                   context.get(), settings.tls13_only ? TLS1_3_VERSION : TLS1_2_VERSION) == 1);
  // A resumed session would skip verification after a reload.
  SSL_CTX_set_options(context.get(),
                      SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_TICKET | SSL_OP_CIPHER_SERVER_PREFERENCE);
  SSL_CTX_set_session_cache_mode(context.get(), SSL_SESS_CACHE_OFF);
  SSL_CTX_set_num_tickets(context.get(), 0);
  SSL_CTX_set_read_ahead(context.get(), 1);
  SSL_CTX_set_mode(context.get(), SSL_MODE_RELEASE_BUFFERS | SSL_MODE_NO_AUTO_CHAIN);
  SSL_CTX_set_ciphersuites(
      context.get(), "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256");
  KONSUL_RETURN_IF_ERROR(UseCiphers(*context, settings.cipher_suites));
  ChooseIssuersAsGo(*SSL_CTX_get_cert_store(context.get()));
  KONSUL_RETURN_IF_ERROR(UseMaterial(*context, settings, material));
  return context;
}

absl::Status UseMaterial(SSL_CTX& context, const PortSettings& settings, const Material& material) {
  for (const Certificate& authority : CertificatesIn(material.authorities)) {
    // This fills OpenSSL's cache of the extensions. Handshakes on two threads would otherwise share
    // it through an atomic flag that ThreadSanitizer cannot see.
    X509_check_purpose(authority.get(), -1, 0);
    ERR_clear_error();
    KONSUL_CHECK(X509_STORE_add_cert(SSL_CTX_get_cert_store(&context), authority.get()) == 1);
  }
  return material.certificate.empty() ? absl::OkStatus()
                                      : UseCertificate(context, settings, material);
}

std::vector<std::string> DnsNamesOf(const X509& certificate) {
  const std::unique_ptr<GENERAL_NAMES, Free<GENERAL_NAMES_free>> names(static_cast<GENERAL_NAMES*>(
      X509_get_ext_d2i(&certificate, NID_subject_alt_name, nullptr, nullptr)));
  std::vector<std::string> all;
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    const GENERAL_NAME* name = sk_GENERAL_NAME_value(names.get(), i);
    if (name->type != GEN_DNS) continue;
    all.push_back(absl::AsciiStrToLower(
        {reinterpret_cast<const char*>(ASN1_STRING_get0_data(name->d.dNSName)),
         static_cast<size_t>(ASN1_STRING_length(name->d.dNSName))}));
  }
  return all;
}

WallTime ExpiryOf(const X509& certificate) {
  const std::unique_ptr<ASN1_TIME, Free<ASN1_TIME_free>> epoch(ASN1_TIME_set(nullptr, 0));
  int days = 0, seconds = 0;
  ASN1_TIME_diff(&days, &seconds, epoch.get(), X509_get0_notAfter(&certificate));
  constexpr int kDaysMax = 100'000;  // that fit into nanoseconds
  return {(std::clamp(days, 0, kDaysMax) * 24h + seconds * 1s + 0ns).count()};
}

std::string Describe(const X509& certificate) {
  char subject[256] = "";
  X509_NAME_oneline(X509_get_subject_name(&certificate), subject, sizeof(subject));
  const ASN1_INTEGER* serial = X509_get0_serialNumber(&certificate);
  const absl::string_view digits(reinterpret_cast<const char*>(ASN1_STRING_get0_data(serial)),
                                 static_cast<size_t>(ASN1_STRING_length(serial)));
  return absl::StrCat("certificate \"", absl::CEscape(subject), "\" (serial ",
                      absl::BytesToHexString(digits.substr(0, 20)), ")");
}

}  // namespace konsul::tls
