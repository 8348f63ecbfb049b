// Issues X.509 certificates (RFC 5280): a self-signed CA, and leaves for new keys or for signing
// requests. Input and output are PEM text that the caller owns. The functions read no files and no
// clock, never suspend, and may run on any thread.
//
// New keys are ECDSA P-256. Every certificate has a random 128-bit serial number and both key
// identifiers, and is valid from one minute before `now` to allow for clock skew.
//
// Errors: InvalidArgument for unreadable PEM and bad options, FailedPrecondition for an expired CA.
// No message contains key material.
#ifndef KONSUL_NET_TLS_AUTHORITY_H_
#define KONSUL_NET_TLS_AUTHORITY_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"

namespace konsul::tls {

struct KeyPair {
  std::string certificate, key;
};

struct AuthorityOptions {
  std::string common_name;
  WallTime now;
  Duration lifetime{};
  std::vector<std::string> permitted_domains;  // DNS name constraints; none when empty
};
absl::StatusOr<KeyPair> CreateAuthority(const AuthorityOptions& options);

struct LeafOptions {
  std::string common_name;
  std::vector<std::string> dns_names, ip_addresses;
  WallTime now;
  Duration lifetime{};  // shortened so that the leaf does not outlive its CA
};
// A new key and its certificate, for both server and client authentication.
absl::StatusOr<KeyPair> CreateLeaf(const KeyPair& authority, const LeafOptions& options);

struct SigningRequest {
  std::string request, key;
};
// A new key and its PKCS #10 request, which has no names.
absl::StatusOr<SigningRequest> CreateSigningRequest();

// A leaf certificate for the public key of `request`. Verifies the request's signature and refuses
// keys weaker than RSA 2048. The request's names and extensions are ignored.
absl::StatusOr<std::string> SignRequest(const KeyPair& authority, absl::string_view request,
                                        const LeafOptions& options);

}  // namespace konsul::tls

#endif  // KONSUL_NET_TLS_AUTHORITY_H_
