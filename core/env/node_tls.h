// A node's own TLS: its certificate and the CAs that it trusts for RPC, HTTPS and gRPC. net/tls
// implements it with OpenSSL, and the simulator without ciphers. Fibers of the node's scheduler
// only.
#ifndef KONSUL_CORE_ENV_NODE_TLS_H_
#define KONSUL_CORE_ENV_NODE_TLS_H_

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "core/base/time.h"
#include "core/env/network.h"

namespace konsul::env {

// The first byte that a TLS client sends.
inline constexpr char kTlsFirstByte = 0x16;

// Read and Write complete the handshake first.
class SecureStream : public Stream {
 public:
  // Suspends. PermissionDenied names the peer's certificate and why it is rejected; Unavailable
  // when the peer rejects ours or does not speak TLS.
  virtual absl::Status Handshake(Instant deadline) = 0;
  // After it: the DNS names of the peer's verified certificate. Nothing when it showed none.
  virtual const std::optional<std::vector<std::string>>& peer_names() const = 0;
  virtual std::string PeerCommonName() const { return ""; }  // likewise
  // Of an RPC connection: whether the CA that verified it has lost its trust since.
  virtual bool IsDistrusted() const = 0;
};

// In PEM.
struct KeyPair {
  std::string certificate, key;
};

struct Subject {
  std::string name;
  std::vector<std::string> dns_names = {}, ip_addresses = {};
  Duration lifetime{};
};

// Owned by the composition root; outlives its streams. Changes apply to new connections.
class NodeTls {
 public:
  enum class Port { kRpc, kHttps, kGrpc };
  // What is configured for RPC now.
  struct RpcPolicy {
    bool has_ca = false, has_certificate = false;
    bool verify_incoming = false, verify_outgoing = false, verify_server_hostname = false;
    std::vector<std::string> own_names = {};
  };

  virtual ~NodeTls() = default;

  virtual const RpcPolicy& rpc() const = 0;
  // Neither suspends. On the RPC port a client may show no certificate; the caller decides.
  virtual std::unique_ptr<SecureStream> Accept(Port port, std::unique_ptr<Stream> stream) = 0;
  // To a server's RPC port. Verifies the chain against the configured CAs, but no name. `sni`
  // is for a gateway on the way; empty: none is sent.
  virtual std::unique_ptr<SecureStream> Connect(std::unique_ptr<Stream> stream,
                                                bool with_certificate, const std::string& sni) = 0;

  // For auto_encrypt. None suspends; errors are InvalidArgument.
  virtual absl::StatusOr<KeyPair> CreateAuthority(const std::string& name, Duration lifetime) = 0;
  // A new key, with its signing request in the place of the certificate.
  virtual absl::StatusOr<KeyPair> CreateRequest() = 0;
  virtual absl::StatusOr<std::string> Sign(const KeyPair& authority, const std::string& request,
                                           const Subject& subject) = 0;
  // Trusts these CAs for incoming RPC connections only.
  virtual absl::Status TrustForAgents(const std::string& certificate) = 0;
  // For each port that has no certificate file.
  virtual absl::Status UseCertificate(const KeyPair& pair) = 0;
};

}  // namespace konsul::env

#endif  // KONSUL_CORE_ENV_NODE_TLS_H_
