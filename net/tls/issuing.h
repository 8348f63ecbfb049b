// The OpenSSL steps that authority.h and pki.h share. Errors are as in
// authority.h. Nothing suspends.
#ifndef KONSUL_NET_TLS_ISSUING_H_
#define KONSUL_NET_TLS_ISSUING_H_

#include <openssl/bio.h>
#include <openssl/evp.h>
#include <openssl/x509.h>

#include <cstddef>
#include <ctime>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/check.h"
#include "core/base/time.h"
#include "net/tls/stream.h"

namespace konsul::tls::issuing {

using Bio = std::unique_ptr<BIO, Free<BIO_free>>;
using Key = std::unique_ptr<EVP_PKEY, Free<EVP_PKEY_free>>;
using Certificate = std::unique_ptr<X509, Free<X509_free>>;
using Request = std::unique_ptr<X509_REQ, Free<X509_REQ_free>>;

inline constexpr size_t kPemBytesMax = 16 << 20;

inline time_t Seconds(WallTime time) { return time.ns / 1'000'000'000; }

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

// Also clears OpenSSL's error queue.
absl::Status Invalid(absl::string_view message);
absl::Status InvalidName(absl::string_view name, absl::string_view kind);
std::string KeyToPem(const Key& key);

// Appends "PREFIXname" for each name. The check keeps separators of OpenSSL's extension syntax out
// of the list, so that one name cannot add another.
absl::Status AddDnsNames(const std::vector<std::string>& names, absl::string_view prefix,
                         std::vector<std::string>& list);

// A certificate without issuer, extensions and signature.
absl::StatusOr<Certificate> Draft(const std::string& common_name, EVP_PKEY* key,
                                  WallTime not_before, WallTime not_after);

// By NID, in the syntax of x509v3_config(5). Those with an empty value are skipped.
using Extensions = std::vector<std::pair<int, std::string>>;

// Constraints, usages and subject key identifier of a CA or a leaf.
Extensions ExtensionsOf(bool authority);

// Shortens `subject` so that it does not outlive `issuer`.
absl::StatusOr<std::string> Sign(X509* subject, const Extensions& extensions, X509* issuer,
                                 EVP_PKEY* key);

struct Issuer {
  Certificate certificate;
  Key key;
};
// Checks that the certificate is that of a CA, and that the key matches it.
absl::StatusOr<Issuer> ReadIssuer(absl::string_view certificate, absl::string_view key);

absl::StatusOr<std::string> RequestFor(const Key& key);
// The public key of a correctly signed request, unless it is weaker than RSA 2048.
absl::StatusOr<Key> ReadRequest(absl::string_view request);

}  // namespace konsul::tls::issuing

#endif  // KONSUL_NET_TLS_ISSUING_H_
