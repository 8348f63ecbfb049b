// OpenSSL contexts from a node's TLS settings.
#ifndef KONSUL_NET_TLS_CONTEXT_H_
#define KONSUL_NET_TLS_CONTEXT_H_

#include <openssl/ssl.h>

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "core/base/time.h"
#include "net/tls/stream.h"

namespace konsul::tls {

// Of one port. Paths may be empty.
struct PortSettings {
  std::string ca_file = {}, ca_path = {}, cert_file = {}, key_file = {};
  bool verify_incoming = false;
  bool tls13_only = false;
  std::vector<std::string> cipher_suites = {};  // IANA names, for TLS 1.2
};

// The contents of its files, in PEM.
struct Material {
  std::string authorities, certificate, key;
};

// Blocks. InvalidArgument names the file that cannot be read or holds no certificate.
absl::StatusOr<Material> ReadMaterial(const PortSettings& settings);

// For either side. Verification is left to each session. InvalidArgument says why the certificate,
// key or cipher suites cannot be used.
absl::StatusOr<Context> MakeContext(const PortSettings& settings, const Material& material);
// The part of it that adds the CAs, the certificate and the key.
absl::Status UseMaterial(SSL_CTX& context, const PortSettings& settings, const Material& material);

std::vector<std::string> DnsNamesOf(const X509& certificate);
WallTime ExpiryOf(const X509& certificate);
// Its subject and serial number, for messages.
std::string Describe(const X509& certificate);

}  // namespace konsul::tls

#endif  // KONSUL_NET_TLS_CONTEXT_H_
