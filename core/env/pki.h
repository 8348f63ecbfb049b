// X.509 operations for the mesh CA (docs/reference/api/ca.md). net/tls implements them with
// OpenSSL, and the simulator without cryptography.
//
// Keys, requests and certificates are PEM text that ends with a newline. A *bundle* is a
// concatenation of certificates. Times are passed in and rounded down to seconds; no function reads
// a clock. Errors are InvalidArgument unless stated otherwise, and never contain key material.
#ifndef KONSUL_CORE_ENV_PKI_H_
#define KONSUL_CORE_ENV_PKI_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"

namespace konsul::env {

// Owned by the composition root; outlives the node. Only CreateKey and ReadFile suspend.
class Pki {
 public:
  struct KeyType {
    std::string type = "ec";  // or "rsa"
    int bits = 256;           // ec: 224, 256, 384 or 521; rsa: 2048 or 4096
    friend bool operator==(const KeyType&, const KeyType&) = default;
  };
  // The contents of a new certificate.
  struct Profile {
    std::string common_name;
    std::string uri;  // its only alternative name, besides `dns_names`
    std::vector<std::string> dns_names = {};
    WallTime not_before, not_after;
    bool authority = false;  // otherwise a leaf for server and client authentication
  };
  struct Info {
    // Lowercase hex bytes, separated by colons. `id` is the SHA-1 fingerprint.
    std::string id, serial, key_id, issuer_key_id;
    std::string common_name;
    std::vector<std::string> uris, dns_names;
    WallTime not_before, not_after;
    KeyType key;
    bool authority = false;
  };

  virtual ~Pki() = default;

  // May suspend for RSA keys.
  virtual absl::StatusOr<std::string> CreateKey(const KeyType& type) = 0;
  // A PKCS #10 request without names.
  virtual absl::StatusOr<std::string> CreateRequest(absl::string_view key) = 0;
  virtual absl::StatusOr<std::string> SelfSign(absl::string_view key, const Profile& profile) = 0;
  // Takes only the public key from `request`. The result expires no later than `issuer`.
  virtual absl::StatusOr<std::string> Sign(absl::string_view issuer, absl::string_view issuer_key,
                                           absl::string_view request, const Profile& profile) = 0;
  // A copy of the CA certificate `subject` that `issuer` has signed. It expires no later than
  // either of them.
  virtual absl::StatusOr<std::string> CrossSign(absl::string_view issuer,
                                                absl::string_view issuer_key,
                                                absl::string_view subject) = 0;
  // Whether `key` is the private key of the first certificate in `bundle`.
  virtual absl::Status CheckKey(absl::string_view bundle, absl::string_view key) = 0;
  // Of the first certificate in `bundle`.
  virtual absl::StatusOr<Info> Inspect(absl::string_view bundle) = 0;
  // Whether the first certificate in `chain` leads, through any of the others, to one in `roots`,
  // with each certificate on the way valid at `now`. FailedPrecondition gives the reason if not.
  virtual absl::Status Verify(absl::string_view chain, absl::string_view roots, WallTime now) = 0;

  // A provider's CA file or credential. Suspends.
  virtual absl::StatusOr<std::string> ReadFile(const std::string& path) = 0;
};

}  // namespace konsul::env

#endif  // KONSUL_CORE_ENV_PKI_H_
